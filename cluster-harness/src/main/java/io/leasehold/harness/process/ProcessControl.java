package io.leasehold.harness.process;

import io.leasehold.internal.platform.OperatingSystem;
import java.util.List;

/**
 * Pauses and stops one child JVM, which must exit at the end of its stdin. These are the only
 * operations on a process that differ between systems. Thread-safe.
 */
interface ProcessControl {

  /** Returns the control for a JVM that is about to start. */
  static ProcessControl create() {
    return OperatingSystem.current() == OperatingSystem.WINDOWS
        ? new WindowsControl()
        : new SignalControl();
  }

  /** Returns the options with which the JVM must start. */
  List<String> jvmOptions();

  /**
   * Pauses a JVM that is not paused. Its threads may still run briefly after this call. The JVM
   * does not stay paused after this process exits.
   *
   * @return the action that resumes the JVM, to be run at most once
   * @throws IllegalStateException if the JVM cannot be paused
   */
  Runnable pause(Process process);

  /** Requests an exit that runs the JVM's shutdown hooks, without waiting for it. */
  void terminate(Process process);
}
