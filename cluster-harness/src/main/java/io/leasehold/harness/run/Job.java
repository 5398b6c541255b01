package io.leasehold.harness.run;

/** A command and the processes that it started. */
interface Job {

  /** Whether the command itself has exited. Its children may still run. */
  boolean hasExited();

  /** Whether every process has exited. */
  boolean isGone();

  /** Sends SIGTERM to every process. */
  void terminate();

  /** Sends SIGKILL to every process. */
  void kill();
}
