package io.leasehold.singleton;

import io.leasehold.internal.job.GroupKey;
import io.leasehold.internal.job.JobRecord;
import io.leasehold.internal.job.JobRecord.Open;
import io.leasehold.internal.job.JobRecord.Outcome;
import io.leasehold.internal.job.JobStart;
import io.leasehold.internal.job.TickLog;
import io.leasehold.internal.text.DurationText;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Logs the end of one attempt if it is new to an operator: a tick's first failure, another class of
 * exception, the failure of a requested run, or a success after a failure. It compares with the
 * job's record, because the earlier attempt may have run on another instance.
 */
final class AttemptLog {

  /** Later attempts are logged once by each instance, because the first log may be gone by then. */
  private static final int SILENT_ATTEMPTS_MAX = 10;

  private final ScheduledJob owner;
  private final JobStart job;
  private final TickLog log;
  private final Instant tick;

  /** The record with which the attempt began. */
  private final JobRecord started;

  private final boolean requested;

  AttemptLog(ScheduledJob owner, JobRecord started) {
    this.owner = owner;
    this.job = owner.start;
    this.log = job.plan().log();
    this.tick = started.runningTick().orElseThrow();
    this.started = started;
    this.requested = started.running() != null && started.running().requested();
  }

  /** Returns whether the previous attempt of this scheduled tick has failed in the same way. */
  boolean repeats(String error) {
    JobRecord.Result last = started.last();
    return !requested
        && last != null
        && last.equals(new JobRecord.Result(tick, Outcome.FAILED, last.at(), last.owner(), error));
  }

  /**
   * @param abortReason null unless the attempt was cancelled, which has its own line
   */
  void failed(Throwable failure, @Nullable String abortReason) {
    String error = Failures.describe(failure);
    String attempt = name() + (abortReason == null ? "; " + retry(error) : ", once cancelled");
    if (repeats(abortReason == null ? error : abortReason)) {
      Open open = started.open();
      if (open == null || open.attempts() <= SILENT_ATTEMPTS_MAX || tick.equals(owner.loggedTick)) {
        log.failedAgain(tick, attempt, error);
        return;
      }
    }
    owner.loggedTick = tick;
    // Failures are alike if the same code has thrown the same classes.
    String code =
        owner
            .parts
            .key()
            .map(GroupKey::group)
            .orElse(owner.parts.task().body().getClass().getName());
    Optional<String> traceOf =
        owner.host.traces.findOrClaim(code + " " + error, log.name(), job.now());
    log.failed(tick, attempt, failure, traceOf);
  }

  void succeeded() {
    if (started.failedTick() != null) {
      log.recovered(tick, name());
    }
  }

  private String name() {
    Open open = started.open();
    return requested || open == null ? "a requested run" : "attempt " + open.attempts();
  }

  /** Jitter can only shorten the delay. */
  private String retry(String error) {
    JobRecord ended = job.plan().rules().end(started, Outcome.FAILED, error, job.now(), 0);
    return requested || ended.open() == null || ended.backoff() == null
        ? "no retry"
        : "a retry is due within " + DurationText.of(ended.backoff().delay());
  }
}
