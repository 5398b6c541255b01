package io.leasehold.server.run;

import java.util.List;

/** A command and the processes that it started. */
interface Job {

  /** Whether the command itself has exited. Its children may still run. */
  boolean hasExited();

  /** Whether every process has exited. */
  boolean isGone();

  /** Whether a process is running in the command's session. A daemon has left that session. */
  boolean hasBackgroundJobs();

  /** Returns the name and id of each process that counts for {@link #hasBackgroundJobs}. */
  List<String> describeBackgroundJobs();

  /** Whether a process that was asked to shut down is still running and may be cleaning up. */
  boolean isShuttingDown();

  /** Sends SIGTERM to every process, unless the job has already received one. */
  void terminate();

  /** Sends SIGKILL to every process. */
  void kill();
}
