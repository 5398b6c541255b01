package io.leasehold.singleton;

import io.leasehold.LeaseStatus;
import io.leasehold.SavedCheckpoint;
import io.leasehold.internal.job.JobRecord;
import io.leasehold.internal.job.JobRequest;
import io.leasehold.internal.job.PauseSwitch;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The stored state of a job, as {@link Jobs#list} read it. Immutable. */
public final class JobInfo {

  /** The first of these that applies to a job. */
  public enum State {
    /** This release cannot read the record. */
    UNKNOWN,
    /** See {@link JobInfo#pause}. An attempt may still be running. */
    PAUSED,
    /** See {@link JobInfo#failing}. */
    FAILING,
    /** No instance holds the job. */
    UNOWNED,
    /** The holder is running a tick. */
    RUNNING,
    /** The holder waits for a tick. */
    IDLE
  }

  /**
   * A confirmed pause.
   *
   * @param since when it was requested
   * @param by who requested it; empty once a later pause or resume is pending
   */
  public record Pause(Instant since, String by) {}

  /** The outcome of a tick, or of one attempt. */
  public enum Outcome {
    /** The task returned. */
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

  /**
   * The end of an attempt, or a missed tick.
   *
   * @param tick the scheduled time
   * @param outcome its outcome
   * @param time when it ended or a holder noticed the outcome; its start if no holder has yet
   * @param owner the owner that ran it, or else the one that noticed
   * @param error the classes of the failure and its root cause, or why the tick was cancelled or
   *     missed; empty for a success. Only an instance's log has an exception's message
   */
  public record Result(Instant tick, Outcome outcome, Instant time, String owner, String error) {}

  /**
   * An operator's request.
   *
   * @param action the requested change
   * @param tick the tick to run or skip
   */
  public record Request(Action action, Optional<Instant> tick) {

    /** The kind of a request. */
    public enum Action {
      /** See {@link Jobs#run(String)}. */
      RUN,
      /** See {@link Jobs#skip}. */
      SKIP,
      /** See {@link Jobs#remove}. */
      REMOVE,
      /** A later release wrote the request. */
      UNKNOWN
    }

    /** Returns a phrase such as {@code request to run the tick of 2027-01-08T03:00:00Z}. */
    @Override
    public String toString() {
      String time = tick.map(Instant::toString).orElse("");
      return switch (action) {
        case RUN -> "request to run the tick of " + time;
        case SKIP -> "request to skip the tick of " + time;
        case REMOVE -> "request to remove the record";
        case UNKNOWN -> "request from a later release";
      };
    }
  }

  private final SavedCheckpoint saved;
  private final Optional<JobRecord> record;
  private final Optional<SavedCheckpoint> request;
  private final Optional<PauseSwitch> wanted;
  private final Optional<LeaseStatus> holder;
  private final Instant now;

  JobInfo(
      SavedCheckpoint saved,
      @Nullable SavedCheckpoint request,
      @Nullable SavedCheckpoint pause,
      @Nullable LeaseStatus holder,
      Instant now) {
    this.saved = saved;
    this.record = JobRecord.parse(saved.text());
    this.request = Optional.ofNullable(request);
    this.wanted = Optional.ofNullable(pause).flatMap(PauseSwitch::parse);
    this.holder = Optional.ofNullable(holder);
    this.now = now;
  }

  /** Returns the name of the job's lease. */
  public String name() {
    return saved.name();
  }

  /** Returns the job's lease, or empty if no instance holds it. */
  public Optional<LeaseStatus> holder() {
    return holder;
  }

  /**
   * Returns whether this release can read the record. Otherwise only the name, the holder and the
   * request are known.
   */
  public boolean known() {
    return record.isPresent();
  }

  /** Returns the state that {@code leasehold jobs} shows. */
  public State state() {
    if (!known()) {
      return State.UNKNOWN;
    } else if (pause().isPresent()) {
      return State.PAUSED;
    } else if (failing()) {
      return State.FAILING;
    } else if (holder.isEmpty()) {
      return State.UNOWNED;
    }
    return runningTick().isPresent() ? State.RUNNING : State.IDLE;
  }

  /** Returns the {@linkplain Jobs#pause pause}, once it is confirmed. */
  public Optional<Pause> pause() {
    return record
        .map(JobRecord::pause)
        .map(pause ->
            new Pause(
                pause.since(),
                wanted.filter(it -> it.token() == pause.token()).map(PauseSwitch::by).orElse("")));
  }

  /** Returns whether a pause is stored that no holder has confirmed yet. */
  public boolean pausePending() {
    return unconfirmed().filter(PauseSwitch::paused).isPresent();
  }

  /** Returns whether a resume is stored that no holder has confirmed yet. */
  public boolean resumePending() {
    return unconfirmed().filter(it -> !it.paused()).isPresent();
  }

  private Optional<PauseSwitch> unconfirmed() {
    return record.flatMap(stored -> wanted.filter(it -> !it.isConfirmedBy(stored)));
  }

  /** Returns the latest attempt that has ended, or the latest missed tick. */
  public Optional<Result> last() {
    return withoutEnd()
        .or(() ->
            record
                .map(JobRecord::last)
                .map(it ->
                    new Result(
                        it.tick(),
                        Outcome.valueOf(it.outcome().name()),
                        it.at(),
                        it.owner(),
                        it.error())));
  }

  /** Returns an attempt whose grant has ended, before a successor has recorded that. */
  Optional<Result> withoutEnd() {
    return record
        .filter(_ -> !isSavedByHolder())
        .map(JobRecord::running)
        .map(attempt ->
            new Result(
                record.flatMap(JobRecord::runningTick).orElseThrow(),
                Outcome.UNKNOWN,
                attempt.since(),
                attempt.owner(),
                attempt.owner() + " died or lost the lease before it recorded the end"));
  }

  private boolean isSavedByHolder() {
    return holder.filter(it -> it.fencingToken() == saved.fencingToken()).isPresent();
  }

  /** Returns when a run last succeeded, on any instance. */
  public Optional<Instant> lastSuccess() {
    return record.map(JobRecord::lastSuccess);
  }

  /** Returns the tick that the holder is running. */
  public Optional<Instant> runningTick() {
    return record.filter(_ -> isSavedByHolder()).flatMap(JobRecord::runningTick);
  }

  /**
   * Returns the earliest tick that has not started or is being retried, which may be in the past.
   * It is empty if the schedule has ended, or its calendar has failed to compute that tick.
   */
  public Optional<Instant> nextTick() {
    return record.flatMap(JobRecord::owedTick);
  }

  /** Returns for how long the {@link #nextTick} has been due. */
  public Duration behind() {
    return record.map(it -> it.behind(now)).orElse(Duration.ZERO);
  }

  /**
   * Returns whether there is a {@link #failedTick}, a tick was abandoned in the last ten minutes,
   * or the record is {@linkplain #inFuture in the future}. A paused job is not failing.
   */
  public boolean failing() {
    return record.filter(it -> it.isFailing(now)).isPresent();
  }

  /**
   * Returns the latest tick that failed or was missed, until it or a later one succeeds, or an
   * operator skips it.
   */
  public Optional<Instant> failedTick() {
    return record.map(JobRecord::failedTick);
  }

  /** Returns whether a wrong clock, then or now, keeps ticks from running. */
  public boolean inFuture() {
    return record.filter(it -> it.isInFuture(now)).isPresent();
  }

  /** Returns a request that no holder has acted on yet, or a requested run that has not started. */
  public Optional<Request> request() {
    return request
        .flatMap(it -> pending(it, record))
        .or(() ->
            record
                .filter(it -> it.running() == null || !it.running().requested())
                .map(JobRecord::rerun)
                .map(rerun -> new Request(Request.Action.RUN, Optional.of(rerun.tick()))));
  }

  /**
   * Returns the time of a {@linkplain Jobs#run(String, Instant) requested run} that the holder has
   * refused because it is no tick, until the holder acts on another request.
   */
  public Optional<Instant> refusedTick() {
    return record.map(JobRecord::refused);
  }

  /** Returns a stored request unless a restore has dropped it or the record acknowledges it. */
  static Optional<Request> pending(SavedCheckpoint request, Optional<JobRecord> record) {
    if (!request.text().startsWith(JobRequest.TAG)
        || request.restored()
        || request.fencingToken() <= record.map(JobRecord::acknowledged).orElse(0L)) {
      return Optional.empty();
    }
    return Optional.of(
        switch (JobRequest.parse(request.text()).orElse(null)) {
          case JobRequest.Run(Instant tick, _) ->
              new Request(Request.Action.RUN, Optional.of(tick));
          case JobRequest.Skip(Instant tick) -> new Request(Request.Action.SKIP, Optional.of(tick));
          case JobRequest.Remove _ -> new Request(Request.Action.REMOVE, Optional.empty());
          case null -> new Request(Request.Action.UNKNOWN, Optional.empty());
        });
  }

  @Override
  public String toString() {
    return "JobInfo[name=%s, known=%s, failing=%s, pause=%s, last=%s, nextTick=%s, request=%s]"
        .formatted(
            name(),
            known(),
            failing(),
            pause().orElse(null),
            last().orElse(null),
            nextTick().orElse(null),
            request().orElse(null));
  }
}
