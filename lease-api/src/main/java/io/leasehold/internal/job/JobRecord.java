package io.leasehold.internal.job;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * All that a job remembers, which it keeps in its lease's checkpoint. {@link JobRules} changes it.
 * Reading it needs no schedule. Times are whole milliseconds on the clock of the holder that saved
 * them.
 *
 * @param settled no tick until this time, inclusive, is owed, except for the open one
 * @param next the first tick after that, {@link Timetable#NEVER} or {@link Timetable#UNKNOWN}
 * @param latest the latest tick of the schedule that was opened or missed
 * @param open the tick before {@code next} that is running, or awaits an attempt
 * @param rerun the run that an operator has requested, until it has ended
 * @param running the attempt whose end has not been saved. Its holder may have died since
 * @param backoff the unsuccessful attempts since the last success
 * @param last the latest end of an attempt, or the latest missed tick
 * @param lastSuccess when an attempt last succeeded
 * @param failedTick the latest tick that went wrong, until it or a later one succeeds
 * @param abandonedAt when a tick was last abandoned
 * @param refused the time that the latest request asked to run, if that is no tick
 * @param missed the ticks that were closed without a success since {@code failedTick} was null
 * @param skipped the number of skipped ticks, without those that an operator skipped
 * @param abandoned the number of abandoned ticks
 * @param acknowledged the token of the latest {@link JobRequest} that was acted on, or 0
 * @param pause the confirmed pause
 */
public record JobRecord(
    Instant settled,
    Instant next,
    @Nullable Instant latest,
    @Nullable Open open,
    @Nullable Open rerun,
    @Nullable Attempt running,
    @Nullable Backoff backoff,
    @Nullable Result last,
    @Nullable Instant lastSuccess,
    @Nullable Instant failedTick,
    @Nullable Instant abandonedAt,
    @Nullable Instant refused,
    long missed,
    long skipped,
    long abandoned,
    long acknowledged,
    @Nullable Pause pause) {

  /** Begins the text of a record in every version. */
  public static final String TAG = "leasehold-job ";

  /** The value of a job's lease, unless it has the application's own. Release 16 reads it. */
  public static final String LEASE_VALUE = "job";

  /** Long enough for the alert to fire, even if the next tick succeeds immediately. */
  public static final Duration FAILING_AFTER_ABANDONMENT = Duration.ofMinutes(10);

  /** Allows each wall clock an error of 30 s in either direction. */
  private static final Duration CLOCK_ALLOWANCE = Duration.ofMinutes(1);

  public JobRecord {
    if (pause != null && last != null) {
      String error = RecordText.firstLine(last.error(), RecordText.PAUSED_ERROR_BYTES_MAX);
      last = new Result(last.tick(), last.outcome(), last.at(), last.owner(), error);
    }
  }

  /** An unfinished tick, and the number of its attempts that have started. */
  public record Open(Instant tick, int attempts) {}

  /**
   * An attempt of the open tick, or of the rerun if it is {@code requested}.
   *
   * @param repeatable whether its holder has {@code atLeastOnce()}
   * @param owner shortened to 128 bytes
   */
  public record Attempt(Instant since, boolean requested, boolean repeatable, String owner) {
    public Attempt {
      owner = RecordText.firstLine(owner, RecordText.OWNER_BYTES_MAX);
    }
  }

  /** The open tick's next attempt waits for the delay, which is counted from {@code since}. */
  public record Backoff(int failures, int crashes, Instant since, Duration delay) {
    public Instant until() {
      return since.plus(delay);
    }
  }

  /**
   * The outcome of a tick or an attempt.
   *
   * @param at when it ended, or when a holder noticed the outcome
   * @param owner that of the attempt, or else of the holder that noticed; shortened to 128 bytes
   * @param error empty for a success; the first line, shortened to 256 bytes
   */
  public record Result(Instant tick, Outcome outcome, Instant at, String owner, String error) {
    public Result {
      owner = RecordText.firstLine(owner, RecordText.OWNER_BYTES_MAX);
      error = RecordText.firstLine(error, RecordText.ERROR_BYTES_MAX);
    }
  }

  /**
   * A confirmed pause.
   *
   * @param token that of the {@link PauseSwitch} which it confirms
   * @param since on the operator's clock
   */
  public record Pause(long token, Instant since, State state) {

    /** The names are part of the stored format. */
    public enum State {
      /** No attempt starts. */
      HELD,
      /** The rerun was requested during the pause, and may start one attempt. */
      RUN,
      /** Like {@link #HELD}. Replaces the store's mark of a restore, which a save has cleared. */
      RESTORED
    }

    Pause in(State next) {
      return new Pause(token, since, next);
    }
  }

  /** The names are part of the stored format. */
  public enum Outcome {
    SUCCEEDED,
    /** The task threw or timed out. */
    FAILED,
    /** A stop or a lost lease cancelled the task. */
    CANCELLED,
    /** The holder died or lost the lease before it saved the end. The task may have finished. */
    UNKNOWN,
    /** A job without {@code atLeastOnce()} did not start the tick. */
    SKIPPED,
    /** A job with {@code atLeastOnce()} gave up the tick. */
    ABANDONED,
    /** An operator skipped the tick, or it fell into a pause. */
    DISMISSED
  }

  /** Returns empty for any other text, including a record of a later version. */
  public static Optional<JobRecord> parse(String text) {
    return RecordText.parse(text);
  }

  /** Returns the text, which always fits a checkpoint. */
  public String text() {
    return RecordText.format(this);
  }

  JobRecord withPause(@Nullable Pause changed) {
    return new JobRecord(
        settled,
        next,
        latest,
        open,
        rerun,
        running,
        backoff,
        last,
        lastSuccess,
        failedTick,
        abandonedAt,
        refused,
        missed,
        skipped,
        abandoned,
        acknowledged,
        changed);
  }

  boolean isPausedIn(Pause.State state) {
    return pause != null && pause.state() == state;
  }

  /** Returns the tick of a requested run that waits for the end of the pause. */
  public Optional<Instant> heldRun() {
    return Optional.ofNullable(rerun)
        .filter(_ -> isPausedIn(Pause.State.HELD) && (running == null || !running.requested()))
        .map(Open::tick);
  }

  /** Returns the tick of the {@link #running} attempt. */
  public Optional<Instant> runningTick() {
    return Optional.ofNullable(running).map(it -> it.requested() ? rerun : open).map(Open::tick);
  }

  /**
   * Returns the earliest tick that still needs an attempt, or that is being retried. It is empty if
   * the schedule has ended, or its next tick is unknown.
   */
  public Optional<Instant> owedTick() {
    if (open != null && (running == null || running.requested() || open.attempts() > 1)) {
      return Optional.of(open.tick());
    }
    return Optional.of(next).filter(Timetable.END::isAfter);
  }

  /** Returns for how long the {@link #owedTick} has been due. */
  public Duration behind(Instant now) {
    return owedTick()
        .filter(now::isAfter)
        .map(tick -> Duration.between(tick, now))
        .orElse(Duration.ZERO);
  }

  /** Returns for how long the earliest tick without any attempt has been due; zero if paused. */
  public Duration overdue(Instant now) {
    Instant tick = open != null && open.attempts() == 0 ? open.tick() : next;
    return pause == null && now.isAfter(tick) ? Duration.between(tick, now) : Duration.ZERO;
  }

  /**
   * Returns the tick that is being tried, or else the one that has gone wrong. Only without either
   * is it the earliest due tick, which may well succeed.
   */
  public Optional<Instant> skippableTick(Instant now) {
    if (open != null && (open.attempts() > 0 || failedTick == null)) {
      return Optional.of(open.tick());
    }
    return failedTick != null || next.isAfter(now)
        ? Optional.ofNullable(failedTick)
        : Optional.of(next);
  }

  /** Returns the condition for a requested run of a tick, so that it has the intended effect. */
  public JobRequest.Condition conditionToRun(Instant tick) {
    if (open != null && owedTick().equals(Optional.of(tick))) {
      return JobRequest.Condition.UNLESS_SUCCEEDED;
    }
    boolean named =
        tick.equals(latest)
            || tick.equals(failedTick)
            || (last != null && tick.equals(last.tick()))
            || runningTick().equals(Optional.of(tick));
    return named ? JobRequest.Condition.NONE : JobRequest.Condition.IF_SCHEDULED;
  }

  /** Returns whether a wrong clock, then or now, keeps ticks from running. */
  public boolean isInFuture(Instant now) {
    return settled.isAfter(now.plus(CLOCK_ALLOWANCE));
  }

  /** A paused job has an alert of its own instead. */
  public boolean isFailing(Instant now) {
    return pause == null && (failedTick != null || hasAbandonedRecently(now) || isInFuture(now));
  }

  /** An abandonment in the future does not count, or a wrong clock could prolong the alert. */
  private boolean hasAbandonedRecently(Instant now) {
    return abandonedAt != null
        && now.isBefore(abandonedAt.plus(FAILING_AFTER_ABANDONMENT))
        && !abandonedAt.isAfter(now.plus(CLOCK_ALLOWANCE));
  }
}
