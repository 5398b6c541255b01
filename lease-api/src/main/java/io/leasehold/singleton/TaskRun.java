package io.leasehold.singleton;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.leasehold.Checkpoint;
import io.leasehold.internal.concurrent.FullHeap;
import io.leasehold.internal.concurrent.JvmExit;
import io.leasehold.internal.concurrent.RunningTask;
import io.leasehold.internal.concurrent.ShutdownSafeLogger;
import io.leasehold.internal.concurrent.ThreadContext;
import io.leasehold.internal.job.JobPosition;
import io.leasehold.internal.job.SpareThreads;
import io.leasehold.internal.singleton.AbortWatch;
import io.leasehold.internal.text.DurationText;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadFactory;
import org.jspecify.annotations.Nullable;

/**
 * One call of the application's task, for a singleton, a partition or a tick, and that call's
 * context. The methods of {@link Work} are confined to the owner's event queue. The others are
 * thread-safe, so that a loss cancels the task even while that queue is blocked.
 */
final class TaskRun implements SingletonContext, RunningTask, Work {

  private static final System.Logger LOGGER = ShutdownSafeLogger.of(Singleton.class);

  /** Only moves forward. From {@link #FINISHING} on, the task is cancelled. */
  private enum Phase {
    RUNNING,
    FINISHING,
    /** The thread is interrupted, and an open transaction cannot commit. */
    ABORTED,
    /** Aborted at least a TTL ago. */
    STUCK,
    CLOSED
  }

  /** The owner of a run. */
  interface Observer {
    /** Asks for a {@link #poll}. Called on any thread. */
    void wake();

    /** Called once, and before the cancellation actions unless a loss has run them. */
    void aborted(String reason);

    void stuck();
  }

  record Tick(
      Instant time, @Nullable Duration timeout, JobPosition position, SpareThreads spares) {}

  private final Task task;
  private final Tenure tenure;
  private final @Nullable Tick tick;
  private final Timer timer;
  private final Observer observer;
  private final Object lock = new Object();
  private final List<Runnable> actions = new ArrayList<>(0);
  private final CountDownLatch cancellation = new CountDownLatch(1);
  private final Runnable report = FullHeap.retrying(this::reportIfStopped);

  private volatile Phase phase = Phase.RUNNING;
  private volatile boolean stopped;
  private volatile @Nullable Throwable failure;
  private volatile boolean timedOut;

  /** The first sleep that meets the cancellation returns immediately, so that no stop is slower. */
  private volatile boolean sleepCutShort;

  /** Null unless the lease was reported lost while the task ran. */
  private volatile @Nullable String lossReason;

  /** Whether {@link #lose} is running the cancellation actions. */
  private volatile boolean losing;

  /** Null outside the task, so that a late interrupt cannot reach other code. */
  private volatile @Nullable Thread taskThread;

  private volatile @Nullable Thread cancellingThread;
  private volatile @Nullable Thread reportingThread;

  /** Whether an abort still has to interrupt the thread. Guarded by the lock. */
  private boolean interrupts;

  /** Marks the timeout, and after an abort the time from which the run is stuck. */
  private Timer.Cancellable alarm = () -> {};

  private volatile boolean alarmFired;
  private @Nullable String abortReason;

  /** An asynchronous task's stage, until a callback is attached to it. */
  private @Nullable CompletionStage<?> unobserved;

  TaskRun(Task task, Tenure tenure, @Nullable Tick tick, Timer timer, Observer observer) {
    this.task = task;
    this.tenure = tenure;
    this.tick = tick;
    this.timer = timer;
    this.observer = observer;
    this.interrupts = isInterruptible();
  }

  boolean isInterruptible() {
    return task instanceof Task.Blocking blocking && blocking.interruptOnCancel();
  }

  @Override
  public void start() {
    try {
      if (tick != null && tick.timeout() != null) {
        setAlarm(tick.timeout());
      }
      switch (task) {
        // Last, because a failure releases the lease.
        case Task.Blocking(var body, var threads, _) -> startThread(threads, () -> call(body));
        case Task.Async(var body) -> {
          setTaskThread(Thread.currentThread());
          try {
            unobserved = requireNonNull(body.start(this), "The task returned no stage");
          } finally {
            setTaskThread(null);
          }
        }
      }
    } catch (Throwable thrown) {
      stopped(thrown);
    }
  }

  private void startThread(ThreadFactory threads, Runnable call) {
    if (tick != null
        && threads instanceof ThreadContext.Daemons ours
        && tick.spares().tryRun(ours.adopting(call))) {
      return;
    }
    Thread thread = threads.newThread(call);
    if (thread == null) {
      throw new IllegalStateException("The thread factory returned null");
    }
    thread.start();
  }

  private void call(SingletonTask body) {
    Throwable thrown = null;
    try {
      setTaskThread(Thread.currentThread());
      AbortWatch.runTask(
          this::forTransactions,
          () -> {
            body.run(this);
            return null;
          });
    } catch (Throwable any) {
      thrown = any;
    }
    setTaskThread(null);
    stopped(thrown);
    reportingThread = Thread.currentThread();
    report.run();
    reportingThread = null;
  }

  private void setTaskThread(@Nullable Thread thread) {
    synchronized (lock) {
      taskThread = thread;
      interruptIfAborted();
    }
  }

  private void interruptIfAborted() {
    Thread thread = taskThread;
    if (interrupts && thread != null && hasReached(Phase.ABORTED)) {
      interrupts = false;
      runLogged(thread::interrupt);
    }
  }

  private AbortWatch.Phase forTransactions() {
    if (!isInterruptible()) {
      // The step must finish. A rollback would lose the record of a call that has taken effect.
      return AbortWatch.Phase.RUNNING;
    }
    // The task can notice a loss, and return early, before the loss is reported.
    if (lossReason != null || !isHeld()) {
      return AbortWatch.Phase.LOST;
    }
    return hasReached(Phase.ABORTED) ? AbortWatch.Phase.OUT_OF_TIME : AbortWatch.Phase.RUNNING;
  }

  /** Does not allocate, so that a full heap cannot hide the end of the task. */
  private void stopped(@Nullable Throwable thrown) {
    failure = thrown;
    stopped = true;
  }

  /**
   * Stays false during the cancellation actions of a loss. Otherwise an action that ends the task
   * would release the lease, which may block, before the remaining actions.
   */
  private boolean hasStopped() {
    return stopped && !losing;
  }

  /** Call after {@link #lose}, which withholds this report. */
  void reportIfStopped() {
    if (hasStopped()) {
      observer.wake();
    }
  }

  @Override
  public @Nullable End poll() {
    if (unobserved != null) {
      var _ =
          unobserved.handle((_, thrown) -> {
            stopped(thrown);
            reportIfStopped();
            return null;
          });
      unobserved = null;
    }
    boolean ended = hasStopped(); // Before the loss is read, so that the end cannot overtake it.
    String loss = lossReason;
    if (loss != null) {
      abort(loss);
    }
    if (tick != null && !isHeld()) {
      closePosition(); // A run that hangs must not keep it from the successor.
    }
    if (ended) {
      return tick == null || tick.position().finish(observer::wake) ? end() : null;
    }
    if (alarmFired) {
      alarmFired = false;
      onAlarm();
    }
    return null;
  }

  private void onAlarm() {
    if (abortReason != null) {
      enter(Phase.STUCK);
      observer.stuck();
    } else if (tick != null && tick.timeout() != null) {
      timedOut = true;
      abort("it exceeded its timeout of " + DurationText.of(tick.timeout()));
    }
  }

  private End end() {
    alarm.cancel();
    Throwable thrown = failure;
    Throwable cause = thrown == null ? null : Failures.unwrap(thrown);
    if (tick != null && cause == null && !isHeld()) {
      abort(tenure.explainLoss()); // The tick may have noticed the loss, and returned early.
    }
    return new End(
        isCancelled() && cause != null && Failures.isOnlyAnInterrupt(cause) ? null : cause, false);
  }

  @Override
  public void finish() {
    enter(Phase.FINISHING);
  }

  /** Reports first, because an action may block, and the process may exit before the task ends. */
  @Override
  public void abort(String reason) {
    boolean first = abortReason == null;
    try {
      if (first) {
        abortReason = reason;
        alarm.cancel();
        alarmFired = false;
        observer.aborted(reason);
      }
    } finally {
      enter(Phase.ABORTED);
    }
    if (first && !hasStopped()) { // Last, so that a failing timer cannot keep the task running.
      setAlarm(tenure.lease.settings().ttl());
    }
  }

  /** Aborts the task on this thread, unless it has stopped. {@link #poll} reports that. */
  void lose(String reason) {
    synchronized (lock) {
      if (stopped || lossReason != null) {
        return;
      }
      losing = true;
      lossReason = reason;
    }
    try {
      enter(Phase.ABORTED);
    } finally {
      losing = false;
    }
  }

  @Override
  public void close() {
    try {
      closePosition();
    } finally {
      enter(Phase.CLOSED);
    }
  }

  private void closePosition() {
    if (tick != null) {
      tick.position().close();
    }
  }

  private void setAlarm(Duration delay) {
    alarm =
        timer.schedule(
            delay,
            () -> {
              alarmFired = true;
              observer.wake();
            });
  }

  private void enter(Phase next) {
    Runnable[] due;
    synchronized (lock) {
      if (!hasReached(next)) {
        phase = next;
      }
      interruptIfAborted();
      cancellation.countDown();
      due = actions.toArray(new Runnable[0]);
      actions.clear();
    }
    for (Runnable action : due) {
      cancellingThread = Thread.currentThread();
      runLogged(action);
      cancellingThread = null;
    }
  }

  private static void runLogged(Runnable action) {
    try {
      action.run();
    } catch (Throwable thrown) {
      LOGGER.log(System.Logger.Level.WARNING, "Cancelling a singleton's task failed", thrown);
    }
  }

  private boolean hasReached(Phase earliest) {
    return phase.compareTo(earliest) >= 0;
  }

  /** Returns null unless the run was aborted. Confined like the methods of {@link Work}. */
  @Nullable String abortReason() {
    return abortReason;
  }

  boolean isRunning() {
    return !stopped;
  }

  boolean isAborted() {
    return !stopped && hasReached(Phase.ABORTED);
  }

  boolean isStuck() {
    return !stopped && phase == Phase.STUCK;
  }

  boolean hasTimedOut() {
    return timedOut;
  }

  /**
   * Returns whether the caller runs the task, its cancellation actions or the report of its end.
   */
  boolean isCaller() {
    Thread caller = Thread.currentThread();
    return caller.equals(taskThread)
        || caller.equals(cancellingThread)
        || caller.equals(reportingThread);
  }

  @Override
  public boolean exemptCaller() {
    boolean isTask = Thread.currentThread().equals(taskThread);
    synchronized (lock) {
      interrupts &= !isTask;
    }
    return isTask;
  }

  @Override
  public boolean isInExit() {
    return JvmExit.isCalledBy(stopped ? cancellingThread : taskThread);
  }

  @Override
  public long fencingToken() {
    return tenure.token;
  }

  @Override
  public Instant tickTime() {
    return tick == null ? SingletonContext.super.tickTime() : tick.time();
  }

  @Override
  public Checkpoint checkpoint() {
    return tick == null
        ? new TaskCheckpoint(tenure.lease.checkpoint(tenure.token))
        : tick.position();
  }

  @Override
  public boolean checkAlive() {
    return !isCancelled() && isHeld();
  }

  @Override
  public boolean isHeld() {
    return tenure.isHeld();
  }

  @Override
  public Duration remaining() {
    Duration remaining = tenure.lease.remaining();
    return checkAlive() ? remaining : Duration.ZERO;
  }

  @Override
  public boolean isCancelled() {
    return phase != Phase.RUNNING;
  }

  @Override
  public void onCancel(Runnable action) {
    synchronized (lock) {
      if (!isCancelled()) {
        actions.add(action);
        return;
      }
    }
    runLogged(action);
  }

  @Override
  public void sleep(Duration duration) throws InterruptedException {
    if (sleepCutShort) {
      SingletonContext.super.sleep(duration);
    } else if (cancellation.await(NANOSECONDS.convert(duration), NANOSECONDS)) {
      sleepCutShort = true;
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
    }
  }
}
