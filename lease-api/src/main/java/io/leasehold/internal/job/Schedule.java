package io.leasehold.internal.job;

import java.time.Instant;
import java.util.Optional;

/** The ticks of a job. Thread-safe. */
public interface Schedule extends Timetable {

  /** Returns the next scheduled time, without calling application code. */
  Optional<Instant> nextAfter(Instant now);

  /** Returns whether the latest attempt to compute a tick has failed. */
  default boolean isFailing() {
    return false;
  }

  /**
   * Keeps {@link #nextAfter} up to date. May call application code.
   *
   * @return when to call this again, or {@link #NEVER}
   */
  default Instant follow(Instant now) {
    return NEVER;
  }
}
