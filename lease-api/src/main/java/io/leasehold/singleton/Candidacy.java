package io.leasehold.singleton;

import static java.util.Objects.requireNonNull;

import io.leasehold.Lease;
import io.leasehold.LeaseDeniedException;
import io.leasehold.LeaseLost;
import io.leasehold.Subscription;
import io.leasehold.internal.concurrent.EventQueue;
import io.leasehold.internal.concurrent.Futures;
import io.leasehold.internal.concurrent.RunningRecipe;
import io.leasehold.internal.concurrent.RunningWork;
import io.leasehold.internal.concurrent.Stop;
import io.leasehold.internal.concurrent.Stop.Outcome;
import io.leasehold.internal.job.JobHost;
import io.leasehold.internal.job.JobPlan;
import io.leasehold.internal.job.JobRecord;
import io.leasehold.internal.provider.Lockable;
import io.leasehold.internal.singleton.SingletonListener;
import io.leasehold.internal.text.DurationText;
import io.leasehold.internal.time.Periodic;
import io.leasehold.internal.time.TimerUse;
import io.leasehold.singleton.Singleton.State;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * One start of a singleton. It acquires the lease, asks its {@link Work} to start, finish or abort,
 * releases the lease and rests. Events from the lease, the work, the timer and the user are handled
 * one at a time on an {@link EventQueue}. Private methods run on that queue, except for {@link
 * #onLost} and {@link #record}; the others are thread-safe.
 *
 * <p>An {@link Error} can drop any event, so {@link #reconcile} periodically compares the state
 * with the lease, the work and the requested stop.
 */
final class Candidacy implements RunningRecipe {

  /** The maximum wait of each acquire, after which the singleton queues again. */
  private static final Duration QUEUE_WAIT = Duration.ofHours(1);

  /** Prevents overflow, since timers count in nanoseconds. */
  private static final Duration COOLDOWN_MAX = Duration.ofDays(36_500);

  /** A pending acquire is repeated after this many TTLs, in case its failure was dropped. */
  private static final int ACQUIRE_TTLS = 10;

  /** The singleton stops waiting for a release after this many TTLs; the provider retries it. */
  private static final int RELEASE_TTLS = 2;

  private final SingletonParts parts;
  private final Optional<Handle> handle;
  private final SingletonListener listener;
  private final Lease lease;
  private final StartedSingletons.Registration registration;
  private final Timer timer;
  private final @Nullable ScheduledJob job;
  private final FailureStreak streak;
  private final EventQueue events = new EventQueue();
  private final List<Subscription> untilClosed = new ArrayList<>(3);
  private final List<CompletableFuture<Void>> steppedDown = new ArrayList<>();
  private final CompletableFuture<Void> workEnded = new CompletableFuture<>();
  private final CompletableFuture<Void> leaseKept = new CompletableFuture<>();
  private final CompletableFuture<Void> closed = new CompletableFuture<>();

  /** Stays {@code RUNNING} during a grace, and until the event of a loss. */
  private volatile State state = State.COMPETING;

  /** The sum of the stops so far, including those that are still in the queue. */
  private volatile Stop stop = Stop.NONE;

  /** Whether this node is competing, or resting only because an acquire failed. */
  private volatile boolean waiting = true;

  private volatile @Nullable Held held;
  private volatile @Nullable LeaseLost latestLoss;
  private volatile @Nullable Future<?> acquiring;
  private Subscription losses = () -> {};

  /** Marks the end of the rest or of the grace. */
  private Timer.Cancellable alarm = () -> {};

  private Duration rest = Duration.ZERO;

  /** The time in the current state, rounded up to a multiple of the check interval. */
  private Duration inState = Duration.ZERO;

  private String abortReason = "";
  private boolean grantSeen;
  private boolean inGrace;
  private boolean withholdsRelease;
  private long attempts;
  private long lostToken = -1;

  private record Held(Tenure tenure, Work work) {}

  Candidacy(SingletonParts parts, Optional<Handle> handle) {
    this.parts = parts;
    this.handle = handle;
    this.listener = parts.listener();
    JobPlan plan = parts.job();
    boolean marked = plan != null && parts.settings().value().isEmpty();
    this.lease =
        parts
            .provider()
            .lease(marked ? parts.settings().withValue(JobRecord.LEASE_VALUE) : parts.settings());
    if (plan != null) {
      var _ = lease.checkpoint(0); // rejects a wrapper that does not forward it
    }
    Optional<RunningWork> own =
        Lockable.workBehind(lease).or(() -> RunningWork.of(parts.provider()));
    Duration wait = parts.grace().blockingWait(parts.settings().ttl()).limit();
    if (own.isEmpty() && wait.compareTo(parts.settings().ttl()) > 0) {
      // A third-party provider's close waits for the longest TTL of its handles, even unused ones.
      var _ = parts.provider().lease(parts.settings().withTtl(wait));
    }
    RunningWork all = own.orElseGet(RunningWork::new);
    all.allow(wait);
    TimerUse use = parts.timers().get();
    untilClosed.add(use.close()::run);
    this.timer = use.timer();
    this.job =
        plan == null ? null : new ScheduledJob(parts, plan, lease, timer, JobHost.of(all), this);
    this.streak = new FailureStreak(timer);
    this.registration = StartedSingletons.register(parts.provider(), lease);
  }

  void begin() {
    events.execute(() -> {
      if (registration.isFirstDuplicate) {
        listener.sharesGrant();
      }
      Duration interval = lease.settings().renewalInterval();
      Timer.Cancellable checks =
          job == null
              ? new Periodic(timer, interval, this::check).start()
              : job.startChecks(interval);
      untilClosed.add(checks::cancel);
      subscribeToLosses();
      untilClosed.add(RunningWork.add(parts.provider(), this));
      compete();
    });
  }

  State state() {
    Held current = held;
    State seen = state;
    return seen == State.RUNNING && current != null && isCancelled(current) ? State.STOPPING : seen;
  }

  private static boolean isCancelled(Held current) {
    return current.work.isCancelled() || current.tenure.isLost();
  }

  /** Returns the token unless the work is cancelled, or has lost its lease. */
  OptionalLong fencingToken() {
    Held current = held;
    return current != null && !isCancelled(current) && current.tenure.isHeld()
        ? OptionalLong.of(current.tenure.token)
        : OptionalLong.empty();
  }

  boolean isWaiting() {
    return waiting;
  }

  /** Returns whether this node only waits in the lease's queue, so that it needs no check. */
  boolean isQueued() {
    Future<?> pending = acquiring;
    return state == State.COMPETING
        && !stop.ends()
        && pending != null
        && !pending.isDone()
        && !lease.checkAlive();
  }

  /** Returns whether the work has its lease and no reason to stop, so that it needs no check. */
  boolean isHolding() {
    return !stop.ends() && !isFinishing() && fencingToken().isPresent();
  }

  boolean isFinishing() {
    Held current = held;
    return current != null && current.tenure.finishing;
  }

  boolean isFailing() {
    return streak.isFailing();
  }

  void check() {
    events.execute(this::reconcile);
  }

  @Override
  public Optional<Handle> handle() {
    return handle;
  }

  @Override
  public Optional<TaskRun> task() {
    Held current = held;
    return current == null ? Optional.empty() : current.tenure.latestRun();
  }

  @Override
  public boolean isCaller() {
    return events.isCaller() || task().filter(TaskRun::isCaller).isPresent();
  }

  @Override
  public boolean runsTask() {
    return task().filter(TaskRun::isRunning).isPresent();
  }

  @Override
  public boolean isInRealTime() {
    return !parts.grace().isOnVirtualTime();
  }

  @Override
  public boolean stopsAtExit() {
    return parts.stopsAtExit();
  }

  @Override
  public Duration neededGrace() {
    Held current = held;
    boolean aborted =
        state == State.STOPPING
            || (current != null && current.tenure.isLost())
            || task().filter(TaskRun::isAborted).isPresent();
    return aborted || workEnded.isDone() || leaseKept.isDone()
        ? Duration.ZERO
        : parts.grace().length();
  }

  @Override
  public boolean isAbandoned() {
    return stop.lease() == Outcome.EXPIRES;
  }

  @Override
  public CompletableFuture<Void> workEnded() {
    return workEnded.copy();
  }

  @Override
  public CompletionStage<?> readyForExit() {
    return CompletableFuture.anyOf(closed, leaseKept);
  }

  @Override
  public CompletionStage<Void> closed() {
    return closed.minimalCompletionStage();
  }

  @Override
  public CompletionStage<Void> stop(Stop request) {
    if (request.deadline() == Stop.Deadline.AFTER_REAL_GRACE) {
      parts.grace().withoutVirtualGrace().ifPresent(this::stop);
    }
    record(request);
    CompletableFuture<Void> done =
        request.lease() == Outcome.PASSED_ON ? new CompletableFuture<>() : closed;
    events.execute(() -> obey(request, done));
    // Outside the queue, which the task may have blocked.
    if (request.lease() == Outcome.EXPIRES) {
      workEnded.complete(null);
    }
    if (request.deadline() == Stop.Deadline.NOW_WITHOUT_WAITING) {
      closed.complete(null);
    }
    return done.minimalCompletionStage();
  }

  /** Outside the queue, so that no queued grant starts the work, and a replacement can start. */
  private synchronized void record(Stop request) {
    stop = stop.and(request);
    if (stop.ends()) {
      registration.stopRequested();
    }
  }

  private void obey(Stop request, CompletableFuture<Void> done) {
    if (request.lease() == Outcome.PASSED_ON) {
      steppedDown.add(done);
    }
    if (stop.lease() == Outcome.KEPT && !keepsLease()) {
      record(Stop.CLOSE);
    }
    if (stop.ends()) {
      close(request.cause());
    } else if (request.lease() == Outcome.PASSED_ON) {
      stepDown(request);
    } else if (request.lease() == Outcome.KEPT || isFinishing()) {
      leave(request.cause());
    }
  }

  /** Only a singleton's own task can have made this process a leader outside the task. */
  private boolean keepsLease() {
    return stop.lease() == Outcome.KEPT
        && (held != null || withholdsRelease)
        && job == null
        && handle.isPresent()
        && steppedDown.isEmpty();
  }

  private void stepDown(Stop request) {
    Duration cooldown = Collections.min(List.of(request.cooldown(), COOLDOWN_MAX));
    Duration longer = Collections.max(List.of(cooldown, rest));
    if (state == State.RESTING) {
      rest(longer);
      completeStepDowns();
    } else {
      leave(request.cause());
      rest = longer;
    }
  }

  private void close(String cause) {
    streak.reset();
    switch (state) {
      case CLOSED -> completeStepDowns();
      case RESTING -> afterRelease();
      case COMPETING -> {
        // No lease is held, so withdraw the acquire without waiting for the store.
        var _ = registration.release(lease);
        afterRelease();
      }
      case RELEASING -> {
        if (withholdsRelease) {
          release();
        }
        signalWorkEnded();
      }
      case RUNNING, STOPPING -> leave(cause);
    }
  }

  private void leave(String cause) {
    Held current = held;
    Duration grace = stop.allowsGrace() ? parts.grace().length() : Duration.ZERO;
    if (state == State.COMPETING) {
      release();
    } else if (current == null || state != State.RUNNING) {
      return;
    } else if (inGrace) {
      if (grace.isZero()) {
        endGrace(current, cause);
      }
    } else if (!current.tenure.isHeld()) {
      abort(current, current.tenure.explainLoss(), "");
    } else if (stop.deadline() == Stop.Deadline.NEVER) {
      current.tenure.finishing = true;
      current.work.finish();
    } else if (grace.isZero()) {
      abort(
          current, cause, isAbandoned() ? "" : "; set shutdownGrace to let a running tick finish");
    } else {
      beginGrace(current, cause, grace);
    }
  }

  private void beginGrace(Held current, String cause, Duration grace) {
    inState = Duration.ZERO;
    inGrace = true;
    current.tenure.finishing = true;
    try {
      listener.cancelled(
          job == null
              ? cause
              : cause + "; a running tick has " + DurationText.of(grace) + " to finish");
    } finally {
      current.work.finish();
    }
    alarm = timer.schedule(grace, () -> events.execute(() -> graceElapsed(current)));
  }

  private void graceElapsed(Held current) {
    String advice =
        "; wait with the context's sleep(Duration), end other idle waits in onCancel, or raise shutdownGrace";
    String length = DurationText.of(parts.grace().length());
    endGrace(current, "it outlasted its shutdownGrace of " + length + (job == null ? advice : ""));
  }

  private void endGrace(Held current, String cause) {
    pollWork(); // Work that has ended in time is not reported.
    abort(current, cause, "");
  }

  /** The advice appears only in a tick's warning. */
  private void abort(Held current, String cause, String advice) {
    if (state == State.RUNNING && current.equals(held)) {
      abortReason = cause + advice;
      enter(State.STOPPING);
      try {
        if (!current.tenure.finishing) {
          listener.cancelled(cause);
        } else if (current.work instanceof TaskRun run && !isAbandoned()) { // A tick logs its own.
          listener.graceEnded(cause, run.isInterruptible());
        }
      } finally {
        current.work.abort(abortReason);
      }
    }
  }

  private void enter(State next) {
    state = next;
    waiting = next == State.COMPETING;
    inState = Duration.ZERO;
    grantSeen = false;
    inGrace = false;
    acquiring = null;
    alarm.cancel();
  }

  private void reconcile() {
    if (stop.ends()) {
      close(stop.cause());
    }
    Duration elapsed = inState;
    Duration ttl = lease.settings().ttl();
    inState = inState.plus(lease.settings().renewalInterval());
    Held current = held;
    if (current != null) {
      pollWork();
      if (state == State.STOPPING) {
        current.work.abort(abortReason);
      } else if (!current.tenure.isHeld()) {
        // No loss is reported if another handle has released the lease, or a closing provider.
        abort(current, current.tenure.explainLoss(), "");
      } else if (inGrace && elapsed.compareTo(parts.grace().length()) > 0) {
        graceElapsed(current);
      }
    } else if (state == State.COMPETING
        && lease.checkAlive()
        && !registration.awaitsOtherRelease()
        && !registration.awaitsOtherTask()) {
      if (grantSeen) {
        granted();
      } else {
        // Wait for one more check, since the acquire's callback may still arrive.
        grantSeen = true;
      }
    } else if (state == State.COMPETING && elapsed.compareTo(ttl.multipliedBy(ACQUIRE_TTLS)) > 0) {
      // Repeat the acquire. If the earlier one is still pending, it keeps its place in the queue.
      compete();
    } else if (state == State.RELEASING
        && !withholdsRelease
        && elapsed.compareTo(ttl.multipliedBy(RELEASE_TTLS)) > 0) {
      var _ = registration.release(lease);
      afterRelease();
    } else if (state == State.RESTING && elapsed.compareTo(rest) > 0) {
      compete();
    }
  }

  private void compete() {
    rest = Duration.ZERO;
    enter(State.COMPETING);
    long attempt = ++attempts;
    if (!registration.mayAcquire(acquireAgain(attempt))) {
      return;
    }
    acquiring =
        lease
            .acquire(QUEUE_WAIT)
            .whenComplete((granted, failure) ->
                events.execute(() -> onAcquireResult(attempt, granted, failure)))
            .toCompletableFuture();
    if (attempt > 1) {
      subscribeToLosses();
    }
  }

  private Runnable acquireAgain(long attempt) {
    return () -> events.execute(() -> onAcquireResult(attempt, false, null));
  }

  /**
   * Replaces the loss handler for each attempt, because a lease passes a handler one loss at a
   * time. For example, the call for the first grant's loss may complete a stage on which the
   * application has chained a blocking action. The same handler would not learn of the second
   * grant's loss until that action returns.
   */
  private void subscribeToLosses() {
    Subscription previous = losses;
    losses = lease.onLost(this::onLost);
    previous.close();
  }

  private void onAcquireResult(
      long attempt, @Nullable Boolean granted, @Nullable Throwable failure) {
    if (state != State.COMPETING || attempt != attempts) {
      return; // The acquire was superseded, or withdrawn by a release that also undoes any grant.
    }
    if (granted == null) {
      Throwable cause = Futures.unwrap(requireNonNull(failure));
      RetryDelay delay = parts.retryDelay();
      rest(cause instanceof LeaseDeniedException ? delay.afterDenial() : delay.next());
      waiting = true;
      listener.acquireFailed(cause);
    } else if (granted) {
      granted();
    } else {
      compete();
    }
  }

  private void granted() {
    if (stop.ends() || stop.lease() == Outcome.KEPT) {
      obey(stop, closed);
      return;
    }
    Tenure tenure = new Tenure(lease, lease.fencingToken().orElse(lostToken));
    if (tenure.token <= lostToken) {
      compete(); // The lease was lost before the work could start.
    } else if (registration.retain(tenure, acquireAgain(attempts))) {
      start(tenure);
    } else if (state == State.COMPETING && registration.awaitsOtherTask()) {
      release(); // If the other task has lost its grant, this one would keep other nodes waiting.
    }
  }

  private void start(Tenure tenure) {
    TaskEvents observer = new TaskEvents();
    Work work =
        job == null
            ? new TaskRun(parts.task(), tenure, null, timer, observer)
            : job.newLoop(tenure, observer::wake);
    held = new Held(tenure, work);
    enter(State.RUNNING);
    try {
      listener.granted(tenure.token);
      if (work instanceof TaskRun run) {
        tenure.add(run);
        parts.counts().started();
        listener.started(run);
      }
      tenure.lose(latestLoss); // in case its handler ran before this grant was known
    } finally {
      work.start();
    }
    pollWork();
  }

  private final class TaskEvents implements TaskRun.Observer {
    @Override
    public void wake() {
      events.execute(Candidacy.this::pollWork);
    }

    @Override
    public void aborted(String reason) {
      abort(requireNonNull(held), reason, "");
    }

    @Override
    public void stuck() {
      listener.stuck(lease.settings().ttl());
    }
  }

  /** Cancels the task before entering the queue, where any event may block. */
  private void onLost(LeaseLost lost) {
    latestLoss = lost;
    Held before = held;
    if (before != null) {
      before.tenure.lose(lost);
    }
    events.execute(() -> {
      lostToken = Math.max(lostToken, lost.fencingToken());
      Held current = held;
      if (current != null && current.tenure.token == lost.fencingToken()) {
        current.tenure.lose(lost);
        abort(current, current.tenure.explainLoss(), "");
      }
    });
    if (before != null) {
      before.tenure.latestRun().ifPresent(TaskRun::reportIfStopped);
    }
  }

  private void pollWork() {
    Held current = held;
    Work.End end = current == null ? null : current.work.poll();
    if (current == null || end == null) {
      return;
    }
    boolean cancelled = state != State.RUNNING || current.tenure.finishing;
    if (!cancelled && !end.moves()) {
      rest = parts.retryDelay().next();
    }
    try {
      if (!end.moves() || end.failure() != null) { // A job has logged why it moves.
        listener.ended(cancelled, end.failure());
      }
      if (!cancelled) {
        countOutcome(end.failure());
      }
    } finally {
      current.work.close();
      withholdsRelease = keepsLease();
      held = null;
      if (withholdsRelease) {
        enter(State.RELEASING);
        leaseKept.complete(null);
      } else {
        release();
      }
    }
  }

  private void countOutcome(@Nullable Throwable failure) {
    if (failure == null) {
      streak.reset();
    } else {
      parts.counts().failed();
      streak.failed(rest);
    }
  }

  /** Releases the lease or withdraws the acquire. No work is running at this point. */
  private void release() {
    withholdsRelease = false;
    enter(State.RELEASING);
    long attempt = ++attempts;
    try {
      registration
          .release(lease)
          .whenComplete((_, failure) -> events.execute(() -> onReleaseResult(attempt, failure)));
    } finally {
      // Last, because another thread can deliver the signal, and the provider then closes.
      signalWorkEnded();
    }
  }

  private void onReleaseResult(long attempt, @Nullable Throwable failure) {
    if (failure != null) {
      listener.releaseFailed(Futures.unwrap(failure));
    }
    if (state == State.RELEASING && attempt == attempts) {
      afterRelease();
    }
  }

  private void signalWorkEnded() {
    if (stop.ends()) {
      events.defer(() -> workEnded.complete(null));
    }
  }

  private void afterRelease() {
    if (stop.ends()) {
      signalWorkEnded();
      losses.close();
      streak.reset();
      enter(State.CLOSED);
      untilClosed.reversed().forEach(Subscription::close);
      events.defer(() -> closed.complete(null));
    } else if (rest.isZero()) {
      compete();
    } else {
      rest(rest);
    }
    completeStepDowns();
  }

  private void completeStepDowns() {
    steppedDown.forEach(done -> events.defer(() -> done.complete(null)));
    steppedDown.clear();
  }

  private void rest(Duration pause) {
    rest = pause;
    enter(State.RESTING);
    long attempt = ++attempts;
    Runnable resume =
        () -> {
          if (state == State.RESTING && attempt == attempts) {
            compete();
          }
        };
    alarm = timer.schedule(pause, () -> events.execute(resume));
  }
}
