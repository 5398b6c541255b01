package io.leasehold.internal.job;

import io.leasehold.SavedCheckpoint;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * An operator's request to a job. Its text is a format that releases share.
 *
 * <p>The operator acquires the lease {@link #leaseOf NAME/request}, saves one request as its
 * checkpoint, and releases it. The token of that grant identifies the request. The job's holder
 * acts on it without disturbing an attempt, and {@linkplain JobRecord#acknowledged acknowledges} it
 * in the same save. It then acquires that lease briefly, to delete the request.
 */
public sealed interface JobRequest {

  /** Begins the text of a request in every version. */
  String TAG = "leasehold-job-request ";

  /** Follows the job's name in the name of the lease. */
  String SUFFIX = "/request";

  /** Asks for one more run of a tick. One that is still owed runs only once, without a delay. */
  record Run(Instant tick, Condition condition) implements JobRequest {
    public Run {
      tick = checked(tick);
    }

    public Run(Instant tick) {
      this(tick, Condition.NONE);
    }
  }

  /** A check of a {@link Run} that only the holder can make. */
  enum Condition {
    NONE(""),
    /** The tick awaited a retry, which may succeed before the holder sees the request. */
    UNLESS_SUCCEEDED(" unless-succeeded"),
    /** The record did not name the time, so it must be a tick of the holder's schedule. */
    IF_SCHEDULED(" if-scheduled");

    private final String suffix;

    Condition(String suffix) {
      this.suffix = suffix;
    }
  }

  /** Gives up the {@linkplain JobRecord#skippableTick skippable tick}, if it still is this one. */
  record Skip(Instant tick) implements JobRequest {
    public Skip {
      tick = checked(tick);
    }
  }

  /**
   * Replaces the record, even an unknown one, with that of a new job.
   *
   * @param force whether the job resumes now although its record is in the future
   * @param paused whether the text is one that release 16 ignores, because it would otherwise
   *     replace a paused job's record, and run the job
   */
  record Remove(boolean force, boolean paused) implements JobRequest {
    public Remove(boolean force) {
      this(force, false);
    }
  }

  /**
   * Returns whether a save is an operator's change of a job, which needs a right and is audited.
   */
  static boolean isChange(String name, String text) {
    return text.startsWith(TAG) && (name.endsWith(SUFFIX) || name.endsWith(PauseSwitch.SUFFIX));
  }

  private static Instant checked(Instant tick) {
    if (Math.abs(tick.getEpochSecond()) >= Timetable.END.getEpochSecond()) {
      throw new IllegalArgumentException("tick: is thousands of years away: " + tick);
    }
    return tick.truncatedTo(ChronoUnit.MILLIS);
  }

  /** Returns the name of the lease whose checkpoint is the request to a job. */
  static String leaseOf(String job) {
    return job + SUFFIX;
  }

  default String text() {
    return TAG
        + switch (this) {
          case Run(Instant tick, Condition condition) -> "1 run " + tick + condition.suffix;
          case Skip(Instant tick) -> "1 skip " + tick;
          case Remove(boolean force, boolean paused) ->
              (paused ? "2 remove" : "1 remove") + (force ? " force" : "");
        };
  }

  /** Returns empty for any other text, including a request of a later version. */
  static Optional<JobRequest> parse(String text) {
    String[] words = text.split(" ", -1);
    try {
      Stream<JobRequest> candidates;
      if (words.length < 4 || words[2].equals("remove")) {
        boolean force = words.length > 3;
        candidates = Stream.of(new Remove(force, false), new Remove(force, true));
      } else {
        Instant tick = Instant.parse(words[3]);
        candidates =
            Stream.concat(
                Stream.of(new Skip(tick)),
                Stream.of(Condition.values()).map(it -> new Run(tick, it)));
      }
      return candidates.filter(it -> it.text().equals(text)).findFirst();
    } catch (DateTimeException | IllegalArgumentException malformed) {
      return Optional.empty();
    }
  }

  /**
   * Returns a stored request unless it is unknown, restored, or acknowledged.
   *
   * @param acknowledged the record's {@link JobRecord#acknowledged}, or 0 if the record is unknown
   */
  static Optional<JobRequest> pending(SavedCheckpoint saved, long acknowledged) {
    return saved.restored() || saved.fencingToken() <= acknowledged
        ? Optional.empty()
        : parse(saved.text());
  }
}
