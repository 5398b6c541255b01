package io.leasehold.singleton;

import static java.util.Objects.requireNonNull;

import io.leasehold.Lease;
import io.leasehold.LeaseLost;
import io.leasehold.LeaseProvider;
import io.leasehold.Subscription;
import io.leasehold.concurrent.EventQueue;
import io.leasehold.concurrent.Futures;
import io.leasehold.singleton.Singleton.State;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * A singleton's lifecycle. Events from the lease, the task, the timer and the user are handled one
 * at a time on an {@link EventQueue}. Private methods run on that queue, except for {@link
 * #stopWork}; the others are thread-safe.
 */
final class SingletonStateMachine {

  /** The singleton rejoins the lease's queue after this time; long enough to cost little. */
  private static final Duration QUEUE_WAIT = Duration.ofHours(1);

  /** Prevents overflow, since timers count in nanoseconds. */
  private static final Duration COOLDOWN_MAX = Duration.ofDays(36_500);

  private final Lease lease;
  private final SingletonListener listener;
  private final AsyncSingletonTask task;
  private final Timer timer;
  private final RetryDelay retryDelay;
  private final Runnable atEnd;
  private final EventQueue events = new EventQueue();
  private final List<Subscription> subscriptions = new ArrayList<>();
  private final List<CompletableFuture<Void>> steppedDown = new ArrayList<>();
  private final CompletableFuture<Void> workEnded = new CompletableFuture<>();
  private final CompletableFuture<Void> closed = new CompletableFuture<>();

  private volatile State state = State.COMPETING;
  private volatile @Nullable TaskRun taskRun;
  private Timer.Cancellable alarm = () -> {};
  private Duration rest = Duration.ZERO;
  private long attempts;
  private long lostToken = -1;
  private boolean closing;

  /**
   * @param timer schedules retries and lease checks
   * @param atEnd runs once, on close
   */
  SingletonStateMachine(
      Lease lease,
      AsyncSingletonTask task,
      SingletonListener listener,
      Timer timer,
      RetryDelay retryDelay,
      Runnable atEnd) {
    this.lease = lease;
    this.listener = listener;
    this.task = task;
    this.timer = timer;
    this.retryDelay = retryDelay;
    this.atEnd = atEnd;
  }

  State state() {
    return state;
  }

  /** Returns the current run, or null if no task is running. */
  @Nullable TaskRun taskRun() {
    return taskRun;
  }

  void begin(LeaseProvider provider) {
    events.execute(
        () -> {
          subscriptions.add(lease.onLost(lost -> events.execute(() -> lost(lost))));
          subscriptions.add(provider.beforeClose(this::stopWork));
          compete();
        });
  }

  CompletionStage<Void> stepDown(Duration cooldown) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    Duration bounded = cooldown.compareTo(COOLDOWN_MAX) > 0 ? COOLDOWN_MAX : cooldown;
    events.execute(() -> stepDown(bounded, done));
    return done.minimalCompletionStage();
  }

  CompletionStage<Void> shutdown() {
    events.execute(this::close);
    return closed.minimalCompletionStage();
  }

  /**
   * Shuts down, completing as soon as the task has stopped. The provider then releases the lease.
   */
  private CompletionStage<Void> stopWork() {
    events.execute(this::close);
    return workEnded.minimalCompletionStage();
  }

  /** Returns whether shutdown has begun and the task has stopped. */
  boolean hasWorkEnded() {
    return workEnded.isDone();
  }

  private void compete() {
    rest = Duration.ZERO;
    state = State.COMPETING;
    long attempt = ++attempts;
    lease
        .acquire(QUEUE_WAIT)
        .whenComplete(
            (granted, failure) -> events.execute(() -> onAcquireResult(attempt, granted, failure)));
  }

  private void onAcquireResult(
      long attempt, @Nullable Boolean granted, @Nullable Throwable failure) {
    if (state != State.COMPETING || attempt != attempts) {
      return; // withdrawn by a release, which also undoes any grant
    }
    if (granted == null) {
      listener.acquireFailed(Futures.unwrap(requireNonNull(failure)));
      rest(retryDelay.next());
    } else if (granted) {
      granted();
    } else {
      compete();
    }
  }

  private void granted() {
    long token = lease.fencingToken().orElse(lostToken);
    if (token <= lostToken) {
      compete(); // lost before the task could start
      return;
    }
    TaskRun begun = new TaskRun(lease, token);
    taskRun = begun;
    state = State.RUNNING;
    listener.started(begun);
    CompletionStage<?> run;
    try {
      run = task.start(begun);
    } catch (Exception | Error failure) {
      run = CompletableFuture.failedFuture(failure);
    }
    if (run == null) {
      run = CompletableFuture.failedFuture(new NullPointerException("The task returned no stage"));
    }
    run.whenComplete((done, failure) -> events.execute(() -> ended(begun, failure)));
    scheduleLeaseCheck(begun);
  }

  private void lost(LeaseLost lost) {
    lostToken = Math.max(lostToken, lost.fencingToken());
    TaskRun current = taskRun;
    if (current != null && current.fencingToken() == lost.fencingToken()) {
      cancel(current, lost.message());
    }
  }

  /**
   * Polls the lease, because no loss is reported if it is released through another handle, or by a
   * provider that does not wait for the task.
   */
  private void scheduleLeaseCheck(TaskRun running) {
    alarm =
        timer.schedule(
            lease.settings().renewalInterval(),
            () ->
                events.execute(
                    () -> {
                      if (taskRun == running && state == State.RUNNING) {
                        if (running.isHeld()) {
                          scheduleLeaseCheck(running);
                        } else {
                          cancel(running, "the lease is no longer held");
                        }
                      }
                    }));
  }

  private void cancel(TaskRun current, String why) {
    if (state == State.RUNNING) {
      alarm.cancel();
      state = State.STOPPING;
      listener.cancelled(why);
      current.cancel();
    }
  }

  private void ended(TaskRun over, @Nullable Throwable failure) {
    alarm.cancel();
    if (state == State.RUNNING) {
      rest = retryDelay.next();
    }
    listener.ended(state != State.RUNNING, failure == null ? null : Futures.unwrap(failure));
    over.cancel();
    taskRun = null;
    release();
  }

  /** Releases the lease or withdraws the acquire. No task is running at this point. */
  private void release() {
    state = State.RELEASING;
    signalWorkEnded();
    lease
        .release()
        .whenComplete(
            (done, failure) ->
                events.execute(
                    () -> {
                      if (failure != null) {
                        listener.releaseFailed(Futures.unwrap(failure));
                      }
                      afterRelease();
                    }));
  }

  private void signalWorkEnded() {
    if (closing) {
      events.defer(() -> workEnded.complete(null));
    }
  }

  private void afterRelease() {
    if (closing) {
      signalWorkEnded();
      state = State.CLOSED;
      subscriptions.forEach(Subscription::close);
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
    state = State.RESTING;
    long attempt = ++attempts;
    alarm =
        timer.schedule(
            pause,
            () ->
                events.execute(
                    () -> {
                      if (state == State.RESTING && attempt == attempts) {
                        compete();
                      }
                    }));
  }

  private void stepDown(Duration cooldown, CompletableFuture<Void> done) {
    steppedDown.add(done);
    Duration longer = cooldown.compareTo(rest) > 0 ? cooldown : rest;
    switch (state) {
      case CLOSED -> completeStepDowns();
      case RESTING -> {
        alarm.cancel();
        rest(longer);
        completeStepDowns();
      }
      default -> {
        leave("stepping down for " + cooldown);
        rest = longer;
      }
    }
  }

  private void close() {
    if (closing) {
      return;
    }
    closing = true;
    switch (state) {
      case RESTING -> {
        alarm.cancel();
        afterRelease();
      }
      case COMPETING -> {
        // No lease is held, so withdraw the acquire without waiting for the store.
        CompletionStage<Void> unusedRelease = lease.release();
        afterRelease();
      }
      case RELEASING -> signalWorkEnded();
      default -> leave("shutting down");
    }
  }

  private void leave(String why) {
    TaskRun current = taskRun;
    if (state == State.COMPETING) {
      release();
    } else if (current != null) {
      cancel(current, why);
    }
  }
}
