package io.leasehold.singleton.simulation;

import io.leasehold.singleton.JobInfo;
import java.time.Instant;

/** An entry of a simulated job's history. An owner names one process. */
sealed interface Event {

  /** Returns the true time. */
  Instant at();

  record Booted(Instant at, String owner, Schedule schedule) implements Event {}

  record Exited(Instant at, String owner) implements Event {}

  /**
   * A crash, pause, partition or failed request, which can keep a process from saving or logging.
   */
  record Disturbed(Instant at, String owner, Instant until) implements Event {}

  /** A wall clock is wrong until a true time, at which it shows {@code reaches}. */
  record Skewed(Instant at, Instant until, Instant reaches) implements Event {}

  /**
   * The task was called. It {@code overlaps} a run on the same process, or one that has the lease.
   */
  record Started(Instant at, String owner, Instant tick, boolean overlaps) implements Event {}

  /** The task has returned or thrown, and is {@code alive} unless it was cancelled before. */
  record Ended(Instant at, String owner, Instant tick, boolean alive, boolean threw)
      implements Event {}

  /** The log calls ticks skipped or abandoned. */
  record Logged(Instant at, Instant first, Instant last) implements Event {}

  /** The store has applied a save, after which an operator sees a new last result. */
  record Shown(Instant at, String saver, JobInfo.Result last, boolean failing) implements Event {}

  /** An accepted request to run a tick, at the place of its call. */
  record RunRequested(Instant at, Instant tick) implements Event {}

  /** An operator sees that the holder has refused to run this time. */
  record Refused(Instant at, Instant time) implements Event {}

  record SkipRequested(Instant at, Instant tick) implements Event {}

  /** An operator calls for a pause. */
  record Pausing(Instant at) implements Event {}

  /** That call has succeeded. */
  record Paused(Instant at) implements Event {}

  /** An operator calls for a resume. */
  record Resuming(Instant at) implements Event {}

  /**
   * An attempt's first read has returned. Attempts are numbered, and their saves are their number
   * times ten, plus a count.
   *
   * @param before the stored position at the call
   */
  record PositionRead(Instant at, long attempt, long before, long value) implements Event {}

  /** An operator sees this position. */
  record PositionShown(Instant at, long value) implements Event {}

  /** A request that was not accepted, or has no response yet. */
  record Rejected(Instant at) implements Event {}

  /** A removal, at the place of its call. The job has a new record by {@code until}. */
  record Removed(Instant at, Instant until) implements Event {}
}
