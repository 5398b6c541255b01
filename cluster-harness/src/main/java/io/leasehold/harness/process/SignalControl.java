package io.leasehold.harness.process;

import java.util.List;

/** Controls a JVM with SIGSTOP, SIGCONT and SIGTERM. */
final class SignalControl implements ProcessControl {

  @Override
  public List<String> jvmOptions() {
    return List.of();
  }

  @Override
  public Runnable pause(Process process) {
    PauseGuard guard = PauseGuard.stop(process.pid());
    var _ = process.onExit().thenRun(guard::forget);
    return guard::goOn;
  }

  @Override
  public void terminate(Process process) {
    process.toHandle().destroy(); // Process.destroy would also close its streams.
  }
}
