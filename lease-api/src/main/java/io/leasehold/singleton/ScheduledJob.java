package io.leasehold.singleton;

import io.leasehold.Lease;
import io.leasehold.LeaseProvider;
import io.leasehold.internal.job.JobRecord;
import io.leasehold.singleton.SingletonAssembly.TimerUse;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One start of a scheduled singleton, which runs a {@link JobLoop} under each grant. */
final class ScheduledJob implements Candidacy.Work {

  /** A job that seems idle still gets one in this many periodic checks. */
  private static final int IDLE_ROUNDS = 100;

  final LeaseProvider provider;
  final Lease lease;
  final JobPlan plan;
  final Candidacy.Work task;
  final JobHost host;
  final Timer timer;
  final TaskCounts counts;
  final JobStatus status;
  private final Instant startedAt;

  private final Supplier<TimerUse> timers;

  /** Advances a calendar, also without the lease. */
  private final Alarm calendar;

  private volatile @Nullable Candidacy machine;
  private volatile @Nullable JobLoop loop;
  private volatile boolean recordSeen;
  private volatile boolean lookupPending;
  private volatile boolean checkQueued;
  private volatile boolean announced;
  private int rounds;

  ScheduledJob(
      SingletonAssembly parts,
      JobPlan plan,
      Lease lease,
      Instant startedAt,
      Timer timer,
      TaskCounts counts,
      JobStatus status) {
    this.provider = parts.provider();
    this.task = parts.task();
    this.timers = parts.timers();
    this.plan = plan;
    this.host = plan.host();
    this.lease = lease;
    this.startedAt = startedAt;
    this.timer = timer;
    this.counts = counts;
    this.status = status;
    this.calendar = new Alarm(timer, this::followCalendar);
  }

  Instant now() {
    return plan.clock().instant();
  }

  double jitter() {
    return plan.random().nextDouble();
  }

  /**
   * Returns the time after which the ticks are owed if a grant finds no record. A record that this
   * start has seen was removed, and with it the ticks since the start.
   */
  Instant owedAfter(Instant now) {
    return recordSeen ? now : startedAt.minusMillis(1);
  }

  void sawRecord() {
    recordSeen = true;
  }

  /** Lets an instance that waits for the lease learn of the record too. */
  private void lookForRecord() {
    if (!recordSeen && !lookupPending) {
      lookupPending = true;
      var _ =
          CompletableFuture.completedFuture(lease)
              .thenCompose(it -> it.checkpoint(0).readAsync())
              .thenAccept(saved ->
                  saved
                      .filter(it -> it.text().startsWith(JobRecord.TAG))
                      .ifPresent(_ -> sawRecord()))
              .whenComplete((_, _) -> lookupPending = false);
    }
  }

  @Override
  public CompletionStage<?> start(TaskRun grant) {
    JobLoop next = new JobLoop(this, grant);
    CompletionStage<Void> ended = next.start();
    loop = next;
    return ended;
  }

  @Override
  public Timer.Cancellable startChecks(Candidacy of, Timer unused, Duration interval) {
    machine = of;
    lookForRecord();
    // On the timer, because a calendar is application code.
    calendar.set(startedAt, startedAt);
    Timer.Cancellable checks = host.add(this, interval, timers);
    return () -> {
      calendar.cancel();
      checks.cancel();
    };
  }

  private void followCalendar() {
    Instant next = plan.schedule().follow(now());
    calendar.set(next, now());
    if (!announced) {
      announced = true;
      plan.schedule().nextAfter(now()).ifPresent(plan.log()::scheduled);
    }
  }

  /**
   * The periodic check. It only reads some fields of an idle job. Anything else runs on the job's
   * own timer, so that it cannot delay the checks of other jobs.
   */
  void check() {
    rounds = (rounds + 1) % IDLE_ROUNDS;
    if (checkQueued || (rounds != 0 && isIdle())) {
      return;
    }
    checkQueued = true;
    boolean queued = false;
    try {
      var _ = timer.schedule(Duration.ZERO, this::reconcile);
      queued = true;
    } finally {
      if (!queued) {
        checkQueued = false;
      }
    }
  }

  private boolean isIdle() {
    try {
      Instant now = now();
      JobLoop current = loop;
      Candidacy states = machine;
      return states != null
          && recordSeen
          && !calendar.isDue(now)
          && plan.schedule().nextAfter(now).isPresent()
          && (states.isQueued()
              || (states.isHolding() && current != null && current.isAsleep(now)));
    } catch (RuntimeException ofApplicationCode) {
      return false; // The full check reports it.
    }
  }

  private void reconcile() {
    checkQueued = false;
    JobLoop current = loop;
    Candidacy states = machine;
    if (states != null) {
      states.check();
      if (states.isQueued()) {
        lookForRecord();
      }
    }
    if (current != null) {
      current.wake();
    }
    followCalendar();
  }
}
