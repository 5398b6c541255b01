package io.leasehold.raft.internal.runtime;

import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Runs tasks on the application's executor, or on a fallback if that rejects them or is blocked. An
 * unreported loss or a call that never completes would be worse than an unexpected thread.
 * Thread-safe.
 */
public final class FallbackExecutor implements Executor {

  /** The longest that a loss handler waits for the application's executor. */
  public static final Duration LOSS_WAIT = Duration.ofMillis(250);

  /**
   * Tasks other than loss handlers move to the fallback only after the application's executor has
   * started none of them for this long, or has passed them over for this long.
   */
  static final Duration STALL = Duration.ofSeconds(5);

  /** Waits are counted in ticks, so that a pause of the whole process counts as only one. */
  private static final int TICKS_PER_WAIT = 5;

  private static final QueuedLogger LOG = QueuedLogger.of(FallbackExecutor.class);

  private final Executor primary;
  private final Executor fallback;
  private final Timer timer;
  private final boolean forLosses;
  private final Duration tick;

  /** The tasks in the primary executor's queue, and those that it started since the last tick. */
  private final Queue<Once> submitted = new ConcurrentLinkedQueue<>();

  private final AtomicBoolean ticking = new AtomicBoolean();
  private final AtomicBoolean warned = new AtomicBoolean();
  private final AtomicLong ticks = new AtomicLong();
  private final AtomicLong submissions = new AtomicLong();
  private final AtomicLong newestStarted = new AtomicLong();
  private volatile long lastStartTick;

  private FallbackExecutor(Executor primary, Executor fallback, Timer timer, boolean forLosses) {
    this.primary = primary;
    this.fallback = fallback;
    this.timer = timer;
    this.forLosses = forLosses;
    this.tick = (forLosses ? LOSS_WAIT : STALL).dividedBy(TICKS_PER_WAIT);
  }

  /**
   * Returns an executor whose tasks stay queued on {@code primary} for as long as it keeps starting
   * earlier ones.
   */
  public static FallbackExecutor forCallbacks(Executor primary, Executor fallback, Timer timer) {
    return new FallbackExecutor(primary, fallback, timer, false);
  }

  /** Returns an executor whose tasks wait for at most {@link #LOSS_WAIT}. */
  public static FallbackExecutor forLosses(Executor primary, Executor fallback, Timer timer) {
    return new FallbackExecutor(primary, fallback, timer, true);
  }

  @Override
  public void execute(Runnable task) {
    Once once = new Once(task);
    submitted.add(once); // first, because the application's executor may block in execute
    scheduleTick();
    try {
      primary.execute(once::runOnPrimary);
    } catch (RuntimeException | Error e) {
      warn("is rejecting tasks", e);
      fallback.execute(once);
    }
  }

  private void scheduleTick() {
    if (!submitted.isEmpty() && ticking.compareAndSet(false, true)) {
      try {
        Timer.Cancellable _ = timer.schedule(tick, this::onTimer);
      } catch (Error e) {
        ticking.set(false);
        throw e;
      }
    }
  }

  private void onTimer() {
    try {
      moveOverdue();
    } finally {
      ticking.set(false);
      scheduleTick();
    }
  }

  private void moveOverdue() {
    long now = ticks.incrementAndGet();
    submitted.removeIf(Once::hasBegun);
    for (Once once = submitted.peek(); once != null; once = submitted.peek()) {
      // A busy executor may have discarded a task silently, if it has started a later one.
      boolean passedOver = once.number < newestStarted.get();
      long since =
          forLosses || passedOver ? once.submitTick : Math.max(once.submitTick, lastStartTick);
      if (now - since < TICKS_PER_WAIT) {
        return;
      }
      warn("is blocked or discards tasks", null);
      try {
        fallback.execute(once);
      } catch (RejectedExecutionException e) {
        LOG.debug("The provider is closed; leaving a task to the callback executor", e);
      }
      submitted.remove(once);
    }
  }

  /**
   * Blocks until every task has started or has moved to the fallback. For the shutdown, when the
   * timer no longer moves overdue tasks.
   */
  public void awaitStarts() {
    for (int i = 0; i < TICKS_PER_WAIT && !submitted.stream().allMatch(Once::hasBegun); i++) {
      LockSupport.parkNanos(tick.toNanos());
      moveOverdue();
    }
  }

  private void warn(String problem, @Nullable Throwable cause) {
    if (warned.compareAndSet(false, true)) {
      LOG.warn(
          "The callback executor {}; running tasks on the node's own threads."
              + " Size it for one task per pending call and handler",
          problem,
          cause);
    }
  }

  /** Runs a task once, although both executors may have accepted it. */
  private final class Once implements Runnable {
    final long submitTick = ticks.get();
    final long number = submissions.incrementAndGet();
    private final Runnable task;
    private final AtomicBoolean begun = new AtomicBoolean();

    Once(Runnable task) {
      this.task = task;
    }

    boolean hasBegun() {
      return begun.get();
    }

    void runOnPrimary() {
      lastStartTick = ticks.get();
      newestStarted.accumulateAndGet(number, Math::max);
      if (!hasBegun()) {
        warned.set(false);
        run();
      }
    }

    @Override
    public void run() {
      if (begun.compareAndSet(false, true)) {
        CallbackExecutor.run(task);
      }
    }
  }
}
