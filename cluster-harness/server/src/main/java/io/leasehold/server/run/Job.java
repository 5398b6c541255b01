package io.leasehold.server.run;

/** A command and the processes that it started. */
interface Job {

  /** Whether the command itself has exited. Its children may still run. */
  boolean hasExited();

  /** Whether every process has exited. */
  boolean isGone();

  /** Whether a process is running in the command's session. A daemon has left that session. */
  boolean hasBackgroundJobs();

  /** Whether a process that was asked to shut down is still running and may be cleaning up. */
  boolean isShuttingDown();

  /** Sends SIGTERM to every process, unless the job has already received one. */
  void terminate();

  /** Sends SIGKILL to every process. */
  void kill();
}
