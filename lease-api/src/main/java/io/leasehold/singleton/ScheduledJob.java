package io.leasehold.singleton;

import io.leasehold.Lease;
import io.leasehold.SavedCheckpoint;
import io.leasehold.UpgradePendingException;
import io.leasehold.internal.concurrent.Futures;
import io.leasehold.internal.concurrent.ThreadContext;
import io.leasehold.internal.job.Alarm;
import io.leasehold.internal.job.GroupKey;
import io.leasehold.internal.job.JobHost;
import io.leasehold.internal.job.JobPlan;
import io.leasehold.internal.job.JobRecord;
import io.leasehold.internal.job.JobRules;
import io.leasehold.internal.job.JobStart;
import io.leasehold.internal.job.Timetable;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** One start of a scheduled singleton, which runs a {@link JobLoop} under each grant. */
final class ScheduledJob {

  /** A job that seems idle still gets one in this many periodic checks. */
  private static final int IDLE_ROUNDS = 100;

  final SingletonParts parts;
  final JobStart start;
  final JobHost host;
  private final Lease lease;
  private final Candidacy candidacy;
  private final Instant startedAt;

  /** Advances a calendar, also without the lease. */
  private final Alarm calendar;

  private volatile @Nullable JobLoop loop;

  /** The latest tick whose failure this start has logged with its message. */
  volatile @Nullable Instant loggedTick;

  private volatile boolean recordSeen;
  private volatile boolean lookupPending;
  private volatile boolean checkQueued;
  private final AtomicBoolean announced = new AtomicBoolean();
  private int rounds;

  /** Whether the group still lists the key; null until the current grant has asked. */
  private volatile @Nullable CompletableFuture<Boolean> listed;

  ScheduledJob(
      SingletonParts parts,
      JobPlan plan,
      Lease lease,
      Timer timer,
      JobHost host,
      Candidacy candidacy) {
    this.parts = parts;
    this.start = new JobStart(parts.provider(), parts.settings(), plan, timer, parts.status());
    this.host = host;
    this.lease = lease;
    this.candidacy = candidacy;
    this.startedAt = start.now();
    this.calendar = new Alarm(timer, this::followCalendar);
  }

  /**
   * Returns the time after which the ticks are owed if a grant finds no record. A record that this
   * start has seen was removed, and with it the ticks since the start.
   */
  Instant owedAfter(Instant now) {
    return recordSeen ? now : startedAt.minusMillis(1);
  }

  /**
   * Returns whether a grant that has found no record may create one, and otherwise wakes it later.
   * A key's record may have been retired, so only a later read of its group's source can tell.
   */
  boolean mayCreateRecord(Runnable wake) {
    GroupKey key = parts.key().orElse(null);
    if (key == null) {
      return true;
    }
    CompletableFuture<Boolean> answer = listed;
    if (answer == null) {
      answer = key.isListedByNextRead().toCompletableFuture();
      listed = answer;
      var _ = answer.thenRun(wake);
    }
    return answer.getNow(false);
  }

  /** An application's own timer may be virtual, and its own thread factory gets every run. */
  boolean usesSpareThreads() {
    return start.plan().timer() == null
        && parts.task() instanceof Task.Blocking task
        && task.threads() instanceof ThreadContext.Daemons;
  }

  void sawRecord() {
    recordSeen = true;
  }

  /** A holder of release 16 may be running the ticks without a record, so they must not be owed. */
  void sawNoCheckpoints() {
    if (!recordSeen) {
      recordSeen = true;
      start.plan().log().noCheckpoints();
    }
  }

  /** Lets an instance that waits for the lease learn of the record too. */
  private void lookForRecord() {
    if (!recordSeen && !lookupPending) {
      lookupPending = true;
      var _ =
          host.lookups
              .submit(this::lookUp)
              .whenComplete((_, failure) -> {
                lookupPending = false;
                if (failure != null && Futures.unwrap(failure) instanceof UpgradePendingException) {
                  sawNoCheckpoints();
                }
              });
    }
  }

  /** A holder's own read makes a lookup that had to wait unnecessary. */
  private CompletionStage<Void> lookUp() {
    return recordSeen
            || candidacy.state() == Singleton.State.RUNNING
            || candidacy.state() == Singleton.State.CLOSED
        ? CompletableFuture.completedStage(null)
        : lease.checkpoint(0).readAsync().thenAccept(this::found);
  }

  /** Receives the result of any read of the record. */
  void found(Optional<SavedCheckpoint> saved) {
    Optional<String> text = saved.map(SavedCheckpoint::text);
    if (text.filter(it -> it.startsWith(JobRecord.TAG)).isPresent()) {
      sawRecord();
    }
    if (parts.key().isEmpty() && !announced.getAndSet(true)) {
      // On the timer, because a calendar is application code.
      var _ = start.timer().schedule(Duration.ZERO, () -> announce(text));
    }
  }

  /** Reviews the record as its holder will, because the schedule may have changed. */
  private void announce(Optional<String> text) {
    JobRules rules = start.plan().rules();
    try {
      (text.isPresent()
              ? text.flatMap(JobRecord::parse)
              : Optional.of(rules.create(startedAt.minusMillis(1), 0)))
          .map(stored -> rules.review(stored, start.now()).record())
          .ifPresent(start.plan().log()::scheduled);
    } catch (Timetable.FailedException logged) {
      // The next tick is unknown.
    }
  }

  JobLoop newLoop(Tenure tenure, Runnable onEnd) {
    JobLoop next = new JobLoop(this, tenure, onEnd);
    loop = next;
    listed = null;
    return next;
  }

  /** Calls {@link #check} periodically, until the result is cancelled. */
  Timer.Cancellable startChecks(Duration interval) {
    lookForRecord();
    // On the timer, because a calendar is application code.
    calendar.set(startedAt, startedAt);
    Timer.Cancellable checks =
        host.add(this::check, start.plan().timer(), interval, parts.timers());
    return () -> {
      calendar.cancel();
      checks.cancel();
    };
  }

  private void followCalendar() {
    Instant next = start.plan().schedule().follow(start.now());
    calendar.set(next, start.now());
  }

  /**
   * The periodic check. It only reads some fields of an idle job. Anything else runs on the job's
   * own timer, so that it cannot delay the checks of other jobs.
   */
  private void check() {
    rounds = (rounds + 1) % IDLE_ROUNDS;
    if (checkQueued || (rounds != 0 && isIdle())) {
      return;
    }
    checkQueued = true;
    boolean queued = false;
    try {
      var _ = start.timer().schedule(Duration.ZERO, this::reconcile);
      queued = true;
    } finally {
      if (!queued) {
        checkQueued = false;
      }
    }
  }

  private boolean isIdle() {
    try {
      Instant now = start.now();
      JobLoop current = loop;
      return recordSeen
          && !calendar.isDue(now)
          && start.plan().schedule().nextAfter(now).isPresent()
          && (candidacy.isQueued()
              || (candidacy.isHolding() && current != null && current.isAsleep(now)));
    } catch (RuntimeException ofApplicationCode) {
      return false; // The full check reports it.
    }
  }

  private void reconcile() {
    checkQueued = false;
    JobLoop current = loop;
    candidacy.check();
    if (candidacy.isQueued()) {
      lookForRecord();
    }
    if (current != null) {
      current.wake();
    }
    followCalendar();
  }
}
