package io.leasehold.singleton;

import static java.util.Objects.requireNonNull;

import io.leasehold.Lease;
import io.leasehold.LeaseDeniedException;
import io.leasehold.LeaseLost;
import io.leasehold.LeaseProvider;
import io.leasehold.Subscription;
import io.leasehold.internal.concurrent.EventQueue;
import io.leasehold.internal.concurrent.Futures;
import io.leasehold.internal.concurrent.RunningRecipe;
import io.leasehold.internal.concurrent.RunningWork;
import io.leasehold.internal.singleton.ShutdownGrace;
import io.leasehold.internal.singleton.SingletonListener;
import io.leasehold.internal.text.DurationText;
import io.leasehold.internal.time.Periodic;
import io.leasehold.singleton.Singleton.State;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * A singleton's lifecycle. Events from the lease, the task, the timer and the user are handled one
 * at a time on an {@link EventQueue}. Private methods run on that queue, except for {@link
 * #onLost}, {@link #cancelDirectly} and {@link #abandon}; the others are thread-safe.
 *
 * <p>An {@link Error} can drop any event, so {@link #reconcile} periodically compares the state
 * with the lease and the task.
 */
final class Candidacy implements ShutdownGrace.Machine, RunningRecipe {

  /** The maximum wait of each acquire, after which the singleton queues again. */
  private static final Duration QUEUE_WAIT = Duration.ofHours(1);

  /** Prevents overflow, since timers count in nanoseconds. */
  private static final Duration COOLDOWN_MAX = Duration.ofDays(36_500);

  /** A pending acquire is repeated after this many TTLs, in case its failure was dropped. */
  private static final int ACQUIRE_TTLS = 10;

  /** The singleton stops waiting for a release after this many TTLs; the provider retries it. */
  private static final int RELEASE_TTLS = 2;

  private final LeaseProvider provider;
  private final Lease lease;
  private final StartedSingletons.Registration registration;

  private final SingletonListener listener;
  private final Work task;
  private final ShutdownGrace grace;
  private final Timer timer;
  private final RetryDelay retryDelay;
  private final TaskCounts counts;
  private final FailureStreak streak;
  private final Runnable atEnd;
  private final EventQueue events = new EventQueue();
  private final List<CompletableFuture<Void>> steppedDown = new ArrayList<>();
  private final CompletableFuture<Void> workEnded = new CompletableFuture<>();
  private final CompletableFuture<Void> leaseKept = new CompletableFuture<>();
  private final CompletableFuture<Void> closed = new CompletableFuture<>();

  private volatile State state = State.COMPETING;
  private volatile @Nullable TaskRun taskRun;

  /** The latest run that outlasted its cancellation by a TTL. */
  private volatile @Nullable TaskRun overdue;

  /** Whether this node is competing, or resting only because an acquire failed. */
  private volatile boolean waiting = true;

  private volatile @Nullable LeaseLost latestLoss;

  /** Keeps a grant that is ahead of {@link #stopWork} in the queue from starting the task. */
  private volatile boolean stopRequested;

  /** Whether {@link #endGrace} was called. */
  private volatile boolean graceWithdrawn;

  private volatile boolean abandoned;
  private volatile Optional<Handle> handle = Optional.empty();
  private volatile @Nullable Future<?> acquiring;
  private Timer.Cancellable checks = () -> {};
  private Subscription losses = () -> {};
  private Subscription work = () -> {};
  private Timer.Cancellable alarm = () -> {};
  private Duration rest = Duration.ZERO;

  /** The time in the current state, rounded up to a multiple of the check interval. */
  private Duration inState = Duration.ZERO;

  /** The task's stage, until a callback is attached to it. */
  private @Nullable CompletionStage<?> unobserved;

  private boolean grantSeen;
  private long attempts;
  private long lostToken = -1;
  private volatile boolean closing;

  /** Whether {@link #stopAtExit} alone stops the task, so that the release is withheld. */
  private boolean exiting;

  /** The application's task, or the loop that runs it for each tick under one grant. */
  interface Work {
    CompletionStage<?> start(TaskRun run) throws Exception;

    /** Competes for the lease. A result of false makes the singleton call this again. */
    default CompletionStage<Boolean> acquire(Lease lease, Duration maxWait) {
      return lease.acquire(maxWait);
    }

    /** Calls {@link #check} periodically, until the result is cancelled. */
    default Timer.Cancellable startChecks(Candidacy machine, Timer timer, Duration interval) {
      Periodic checks = new Periodic(timer, interval, machine::check);
      checks.start();
      return checks;
    }
  }

  /**
   * @param timer schedules retries and lease checks
   * @param atEnd runs once, on close
   */
  Candidacy(
      LeaseProvider provider,
      Lease lease,
      Work task,
      ShutdownGrace grace,
      SingletonListener listener,
      Timer timer,
      RetryDelay retryDelay,
      TaskCounts counts,
      Runnable atEnd) {
    this.provider = provider;
    this.lease = lease;
    this.listener = listener;
    this.task = task;
    this.grace = grace;
    this.timer = timer;
    this.retryDelay = retryDelay;
    this.counts = counts;
    this.streak = new FailureStreak(timer);
    this.atEnd = atEnd;

    this.registration = StartedSingletons.register(provider, lease);
  }

  State state() {
    TaskRun current = taskRun;
    State seen = state;
    // Internally, a run stays RUNNING during its grace, and until the event of its loss.
    return seen == State.RUNNING
            && current != null
            && (current.isCancelled() || current.lossReason() != null)
        ? State.STOPPING
        : seen;
  }

  /** Returns the current run, or null if no task is running. */
  @Nullable TaskRun taskRun() {
    return taskRun;
  }

  boolean isWaiting() {
    return waiting;
  }

  /** Returns whether this node only waits in the lease's queue, so that it needs no check. */
  boolean isQueued() {
    Future<?> pending = acquiring;
    return state == State.COMPETING
        && !closing
        && pending != null
        && !pending.isDone()
        && !lease.checkAlive();
  }

  /** Returns whether the work has its lease and no reason to stop, so that it needs no check. */
  boolean isHolding() {
    TaskRun current = taskRun;
    return state == State.RUNNING
        && !closing
        && current != null
        && current.checkAlive()
        && !current.isFinishing();
  }

  void check() {
    events.execute(this::reconcile);
  }

  boolean isFailing() {
    return streak.isFailing();
  }

  boolean isStuck() {
    TaskRun cancelled = overdue;
    return cancelled != null && !cancelled.hasStopped();
  }

  /** Returns whether a task that got its full grace is still running, and is not yet stuck. */
  @Override
  public boolean usesGrace() {
    TaskRun current = taskRun;
    return current != null
        && current.isFinishing()
        && !graceWithdrawn
        && !isStuck()
        && !current.hasCancelledTick();
  }

  @Override
  public Optional<Handle> handle() {
    return handle;
  }

  @Override
  public CompletionStage<Void> closed() {
    return closed.minimalCompletionStage();
  }

  @Override
  public boolean isInRealTime() {
    return !grace.isOnVirtualTime();
  }

  @Override
  public boolean runsTask() {
    TaskRun current = taskRun;
    return current != null && current.runsTask();
  }

  @Override
  public Duration neededGrace() {
    TaskRun current = taskRun;
    return hasWorkEnded() || leaseKept.isDone() || (current != null && current.isAborted())
        ? Duration.ZERO
        : grace.length();
  }

  void begin(Optional<Handle> of) {
    handle = of;
    events.execute(() -> {
      if (registration.isFirstDuplicate) {
        listener.sharesGrant();
      }
      checks = task.startChecks(this, timer, lease.settings().renewalInterval());
      subscribeToLosses();
      work = RunningWork.add(provider, this);
      compete();
    });
  }

  CompletionStage<Void> stepDown(Duration cooldown) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    Duration bounded = cooldown.compareTo(COOLDOWN_MAX) > 0 ? COOLDOWN_MAX : cooldown;
    events.execute(() -> stepDown(bounded, done));
    return done.minimalCompletionStage();
  }

  /** Ends a grace that has begun, and omits any later one. */
  @Override
  public void endGrace(String why) {
    graceWithdrawn = true;
    events.execute(() -> {
      TaskRun current = taskRun;
      if (current != null && current.isFinishing() && !current.hasStopped()) {
        cancel(current, why);
      }
    });
  }

  CompletionStage<Void> shutdown() {
    // Outside the queue, so that a replacement can start as soon as a stop is requested.
    registration.stopRequested();
    events.execute(this::close);
    return closed();
  }

  /** Shuts down, completing once the task has stopped and the release has been requested. */
  @Override
  public CompletionStage<Void> stopWork() {
    grace.beforeBlockingStop();
    stopRequested = true;
    registration.stopRequested();
    events.execute(this::close);
    return workEnded.minimalCompletionStage();
  }

  /**
   * An application's hook may still be working as the leader, outside the task. So a singleton
   * without ticks keeps its lease until it or its provider is closed, or the process ends.
   */
  @Override
  public void stopAtExit() {
    stopRequested = true;
    events.execute(() -> {
      TaskRun current = taskRun;
      if (closing || current == null || current.isJob() || handle.isEmpty()) {
        var _ = stopWork();
      } else {
        exiting = steppedDown.isEmpty();
        leave("the JVM is exiting");
      }
    });
  }

  /**
   * Such a task never stops, and the exit that it has begun must not wait for it. The lease is left
   * to expire, because the task's other threads may still be working.
   */
  @Override
  public void abandonIfTaskExits() {
    TaskRun current = taskRun;
    if (current != null && !closed.isDone() && current.isInExit()) {
      abandon(current, "it called System.exit");
      closed.complete(null);
    }
  }

  @Override
  public void abandonIfCaller() {
    TaskRun current = taskRun;
    if (current != null && current.exemptCaller()) {
      abandon(current, "it closed its provider");
    }
  }

  private void abandon(TaskRun current, String why) {
    abandoned = true;
    events.execute(() -> cancel(current, why));
    // Outside the queue, which an asynchronous task may have blocked.
    workEnded.complete(null);
  }

  @Override
  public boolean isAbandoned() {
    return abandoned;
  }

  @Override
  public boolean isCaller() {
    TaskRun current = taskRun;
    return current != null && current.isCaller();
  }

  @Override
  public boolean exemptCaller() {
    TaskRun current = taskRun;
    return current != null && current.exemptCaller();
  }

  @Override
  public CompletionStage<?> readyForExit() {
    return CompletableFuture.anyOf(closed, leaseKept);
  }

  /** Returns whether shutdown has begun, and the task has stopped or is abandoned. */
  boolean hasWorkEnded() {
    return workEnded.isDone();
  }

  private void enter(State next) {
    state = next;
    waiting = next == State.COMPETING;
    inState = Duration.ZERO;
    grantSeen = false;
    acquiring = null;
  }

  private void reconcile() {
    if (closing) {
      close();
    }
    Duration elapsed = inState;
    Duration ttl = lease.settings().ttl();
    inState = inState.plus(lease.settings().renewalInterval());
    TaskRun current = taskRun;
    if (current != null) {
      checkTask(current);
      if (current.isFinishing() && elapsed.compareTo(grace.length()) > 0) {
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
        && !exiting
        && elapsed.compareTo(ttl.multipliedBy(RELEASE_TTLS)) > 0) {
      CompletionStage<Void> unusedRelease = registration.release(lease);
      afterRelease();
    } else if (state == State.RESTING && elapsed.compareTo(rest) > 0) {
      compete();
    }
  }

  /**
   * Detects a task that has ended or no longer has its lease. This needs polling, because no loss
   * is reported if the lease is released through another handle, or by a provider that does not
   * wait for the task.
   */
  private void checkTask(TaskRun current) {
    observe(current);
    if (current.hasStopped()) {
      ended(current);
    } else if (state == State.STOPPING) {
      current.cancel();
    } else if (!current.isHeld()) {
      cancel(current, current.explainUnreportedLoss());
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
        task.acquire(lease, QUEUE_WAIT)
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
      // Ignore the result: the acquire was superseded, or withdrawn by a release that also undoes
      // any grant.
      return;
    }
    if (granted == null) {
      Throwable cause = Futures.unwrap(requireNonNull(failure));
      rest(cause instanceof LeaseDeniedException ? retryDelay.afterDenial() : retryDelay.next());
      waiting = true;
      listener.acquireFailed(cause);
    } else if (granted) {
      granted();
    } else {
      compete();
    }
  }

  private void granted() {
    if (stopRequested) {
      close();
      return;
    }
    long token = lease.fencingToken().orElse(lostToken);
    if (token <= lostToken) {
      // The lease was lost before the task could start.
      compete();
      return;
    }
    TaskRun begun = new TaskRun(lease, token, null);
    if (!registration.retain(begun, acquireAgain(attempts))) {
      if (state == State.COMPETING && registration.awaitsOtherTask()) {
        release(); // If the other task has lost its grant, this one would keep other nodes waiting.
      }
      return;
    }
    begun.onStop(() -> events.execute(() -> ended(begun)));
    taskRun = begun;
    enter(State.RUNNING);
    counts.started();
    try {
      cancelDirectly(begun, latestLoss); // in case the handler ran just before taskRun was set
      listener.started(begun);
      unobserved = requireNonNull(task.start(begun), "The task returned no stage");
    } catch (Throwable failure) {
      begun.stopped(failure);
      begun.reportIfStopped();
    }
    observe(begun);
  }

  private void observe(TaskRun current) {
    if (unobserved != null) {
      unobserved.whenComplete((_, failure) -> {
        current.stopped(failure);
        current.reportIfStopped();
      });
      unobserved = null;
    }
  }

  /** Cancels the task before entering the queue, where any event may block. */
  private void onLost(LeaseLost lost) {
    latestLoss = lost;
    TaskRun current = taskRun;
    cancelDirectly(current, lost);
    events.execute(() -> lost(lost));
    if (current != null) {
      current.reportIfStopped();
    }
  }

  private static void cancelDirectly(@Nullable TaskRun run, @Nullable LeaseLost lost) {
    if (run != null && lost != null && run.fencingToken() == lost.fencingToken()) {
      run.lose(run.explain(lost));
    }
  }

  private void lost(LeaseLost lost) {
    lostToken = Math.max(lostToken, lost.fencingToken());
    TaskRun current = taskRun;
    if (current != null && current.fencingToken() == lost.fencingToken()) {
      cancel(current, current.explain(lost));
    }
  }

  private void cancel(TaskRun current, String why) {
    cancel(current, why, "");
  }

  /** Cancels and interrupts the task. The advice appears only in a warning. */
  private void cancel(TaskRun current, String why, String advice) {
    if (state == State.RUNNING && taskRun == current) {
      enter(State.STOPPING);
      if (!current.isFinishing()) {
        listener.cancelled(why);
      } else if (!current.isJob() && !abandoned) { // A tick logs its own warning.
        listener.graceEnded(why + advice, current.isInterruptible());
      }
      current.cancel(why + advice);
      alarm.cancel();
      // Schedule this after the cancellation, so that a failing timer cannot keep the task running.
      alarm =
          timer.schedule(lease.settings().ttl(), () -> events.execute(() -> reportStuck(current)));
    }
  }

  private void reportStuck(TaskRun cancelled) {
    if (!cancelled.hasStopped()) {
      overdue = cancelled;
      listener.stuck(lease.settings().ttl());
    }
  }

  private void ended(TaskRun over) {
    if (taskRun != over) {
      return;
    }
    String loss = over.lossReason();
    if (loss != null) {
      cancel(over, loss); // The task's end can overtake the event of its loss.
    }
    alarm.cancel();
    boolean cancelled = state != State.RUNNING || over.isFinishing();
    if (!cancelled && !over.skipsRetryInterval()) {
      rest = retryDelay.next();
    }
    Throwable failure = over.failure();
    boolean expected = cancelled && failure != null && Interrupts.explain(failure);
    try {
      listener.ended(cancelled, expected ? null : failure);
      if (!cancelled) {
        countOutcome(failure);
      }
    } finally {
      over.cancel();
      taskRun = null;
      if (exiting) {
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
      counts.failed();
      streak.failed(rest);
    }
  }

  /** Releases the lease or withdraws the acquire. No task is running at this point. */
  private void release() {
    exiting = false;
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
    if (closing) {
      events.defer(() -> workEnded.complete(null));
    }
  }

  private void afterRelease() {
    if (closing) {
      signalWorkEnded();
      losses.close();
      work.close();
      enter(State.CLOSED);
      checks.cancel();
      atEnd.run();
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
    alarm =
        timer.schedule(
            pause,
            () ->
                events.execute(() -> {
                  if (state == State.RESTING && attempt == attempts) {
                    compete();
                  }
                }));
  }

  private void stepDown(Duration cooldown, CompletableFuture<Void> done) {
    steppedDown.add(done);
    endExit();
    Duration longer = cooldown.compareTo(rest) > 0 ? cooldown : rest;
    switch (state) {
      case CLOSED -> completeStepDowns();
      case RESTING -> {
        alarm.cancel();
        rest(longer);
        completeStepDowns();
      }
      default -> {
        leave("stepping down for " + DurationText.of(cooldown));
        rest = longer;
      }
    }
  }

  private void close() {
    closing = true;
    streak.reset();
    endExit();
    switch (state) {
      case RESTING -> {
        alarm.cancel();
        afterRelease();
      }
      case COMPETING -> {
        // No lease is held, so withdraw the acquire without waiting for the store.
        CompletionStage<Void> unusedRelease = registration.release(lease);
        afterRelease();
      }
      case RELEASING -> signalWorkEnded();
      default -> leave("shutting down");
    }
  }

  /** Lets an explicit stop release the lease after {@link #stopAtExit}. */
  private void endExit() {
    if (exiting && state == State.RELEASING) {
      release();
    }
    exiting = false;
  }

  private void leave(String why) {
    TaskRun current = taskRun;
    if (state == State.COMPETING) {
      release();
    } else if (current != null && state == State.RUNNING && !current.isFinishing()) {
      if (!current.isHeld()) {
        cancel(current, current.explainUnreportedLoss());
      } else if (grace.length().isZero() || graceWithdrawn) {
        cancel(current, why, "; set shutdownGrace to let a running tick finish");
      } else {
        beginGrace(current, why);
      }
    }
  }

  private void beginGrace(TaskRun current, String why) {
    inState = Duration.ZERO;
    String length = DurationText.of(grace.length());
    try {
      listener.cancelled(
          current.isJob() ? why + "; a running tick has " + length + " to finish" : why);
    } finally {
      current.requestFinish();
    }
    alarm = timer.schedule(grace.length(), () -> events.execute(() -> graceElapsed(current)));
  }

  private void graceElapsed(TaskRun current) {
    if (!current.hasStopped()) {
      cancel(
          current,
          "it outlasted its shutdownGrace of " + DurationText.of(grace.length()),
          current.isJob()
              ? ""
              : "; wait with the context's sleep(Duration), end other idle waits in onCancel, or raise shutdownGrace");
    }
  }
}
