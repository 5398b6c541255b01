package io.leasehold.singleton;

import io.leasehold.Lease;
import io.leasehold.concurrent.Futures;
import io.leasehold.concurrent.ShutdownSafeLogger;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One run of the task, under one grant. Thread-safe. */
final class TaskRun implements SingletonContext {

  private static final System.Logger LOGGER = ShutdownSafeLogger.of(Singleton.class);

  private final Object lock = new Object();
  private final Lease lease;
  private final long fencingToken;
  private final @Nullable Instant tickTime;
  private final List<Runnable> actions = new ArrayList<>();
  private volatile boolean cancelled;
  private volatile String cancelReason = "";
  private volatile boolean finishing;
  private volatile Runnable onFinishRequest = () -> {};
  private volatile boolean over;
  private volatile boolean stopped;
  private volatile @Nullable Throwable failure;

  TaskRun(Lease lease, long fencingToken, @Nullable Instant tickTime) {
    this.lease = lease;
    this.fencingToken = fencingToken;
    this.tickTime = tickTime;
  }

  @Override
  public Instant tickTime() {
    return tickTime == null ? SingletonContext.super.tickTime() : tickTime;
  }

  @Override
  public long fencingToken() {
    return fencingToken;
  }

  @Override
  public boolean checkAlive() {
    return !cancelled && isHeld();
  }

  @Override
  public boolean isHeld() {
    if (over) {
      return false;
    }
    if (lease.checkAlive() && lease.fencingToken().orElse(-1) == fencingToken) {
      return true;
    }
    over = true;
    return false;
  }

  @Override
  public Duration remaining() {
    Duration remaining = lease.remaining();
    return checkAlive() ? remaining : Duration.ZERO;
  }

  @Override
  public boolean isCancelled() {
    return cancelled;
  }

  @Override
  public void onCancel(Runnable action) {
    synchronized (lock) {
      if (!cancelled) {
        actions.add(action);
        return;
      }
    }
    runLogged(action);
  }

  /** Records the end of the task without allocating, so that a full heap cannot hide it. */
  void stopped(@Nullable Throwable cause) {
    failure = cause;
    stopped = true;
  }

  boolean hasStopped() {
    return stopped;
  }

  @Nullable Throwable failure() {
    Throwable cause = failure;
    return cause == null ? null : Futures.unwrap(cause);
  }

  /** Asks the task to start nothing new, and to end. Unlike a cancelled task, it stays alive. */
  void requestFinish() {
    finishing = true;
    onFinishRequest.run();
  }

  boolean isFinishing() {
    return finishing;
  }

  /** Sets the only action of {@link #requestFinish}. Call it while the task starts. */
  void onFinishRequest(Runnable action) {
    onFinishRequest = action;
  }

  /** Returns why the task was cancelled, for the log. */
  String cancelReason() {
    return cancelReason;
  }

  void cancel(String reason) {
    cancelReason = reason;
    cancel();
  }

  /** Cancels the task. Idempotent. */
  void cancel() {
    Runnable[] due;
    synchronized (lock) {
      cancelled = true;
      due = actions.toArray(new Runnable[0]);
      actions.clear();
    }
    for (Runnable action : due) {
      runLogged(action);
    }
  }

  private static void runLogged(Runnable action) {
    try {
      action.run();
    } catch (RuntimeException | Error failure) {
      LOGGER.log(System.Logger.Level.WARNING, "Cancelling a singleton's task failed", failure);
    }
  }
}
