package io.leasehold.internal.time;

import io.leasehold.internal.concurrent.FullHeap;
import io.leasehold.internal.concurrent.ShutdownSafeLogger;
import io.leasehold.internal.concurrent.Strand;
import io.leasehold.internal.concurrent.ThreadContext;
import io.leasehold.time.ExecutorTimer;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * One recipe's real-time timer, which has no thread of its own. All recipes share one worker. Their
 * tasks can run application code, such as a calendar or the start of an asynchronous task, so a
 * second thread, which runs none, adds workers while tasks are blocked. Both threads end when the
 * last timer closes. Thread-safe.
 */
public final class RecipeTimer implements Timer, AutoCloseable {

  private static final System.Logger LOGGER = ShutdownSafeLogger.of(RecipeTimer.class);

  /** A task that spans a whole round is blocked. Unlike time, rounds do not pass in a pause. */
  private static final Duration ROUND = Duration.ofMillis(50);

  private static final int FREE_WORKERS_MAX = 32;

  private static @Nullable Pool shared;
  private static int users;

  private final Pool pool;
  private final ThreadContext context;
  private final Strand strand =
      new Strand(
          failure -> LOGGER.log(System.Logger.Level.ERROR, "A scheduled task failed", failure));
  private volatile long startRound;
  private volatile boolean closed;

  private RecipeTimer(Pool pool, ThreadContext context) {
    this.pool = pool;
    this.context = context;
  }

  /** Returns a timer whose tasks run with the context's class loader. */
  public static synchronized RecipeTimer open(ThreadContext context) {
    if (shared == null) {
      shared = new Pool();
    }
    RecipeTimer timer = new RecipeTimer(shared, context);
    users++;
    return timer;
  }

  @Override
  public Cancellable schedule(Duration delay, Runnable task) {
    if (closed) {
      return () -> {};
    }
    Due due = new Due(task);
    due.queued = pool.workers.schedule(delay, due::enter);
    return due;
  }

  /** Drops the pending tasks. Idempotent. */
  @Override
  public void close() {
    synchronized (RecipeTimer.class) {
      if (!closed && --users == 0) {
        shared = null;
        pool.close();
      }
      closed = true;
    }
  }

  /** A task that can also be cancelled while it waits for an earlier one of its recipe. */
  private final class Due implements Cancellable, Runnable {
    private final Runnable task;
    private final Runnable add = FullHeap.retrying(() -> strand.add(this));
    private volatile Cancellable queued = () -> {};
    private volatile boolean cancelled;

    Due(Runnable task) {
      this.task = task;
    }

    void enter() {
      add.run();
      strand.runOne();
    }

    @Override
    public void run() {
      if (cancelled || closed) {
        return;
      }
      startRound = pool.round;
      try {
        try {
          pool.busy.add(RecipeTimer.this);
        } finally {
          context.run(task); // even if the heap is full
        }
      } finally {
        pool.busy.remove(RecipeTimer.this);
      }
    }

    @Override
    public void cancel() {
      cancelled = true;
      queued.cancel();
    }
  }

  private static final class Pool {
    private final ExecutorTimer workers = ExecutorTimer.shared("lease-recipes");
    private final ExecutorTimer monitor = ExecutorTimer.shared("lease-recipes-monitor");
    private final Set<RecipeTimer> busy = ConcurrentHashMap.newKeySet();
    private volatile long round;

    Pool() {
      new Periodic(monitor, ROUND, () -> resize(round + 1)).start();
    }

    /** Doubles the workers while all of them block, so that many blocked tasks delay little. */
    private void resize(long next) {
      round = next;
      int blocked = (int) busy.stream().filter(timer -> next - timer.startRound > 1).count();
      workers.resize(blocked + Math.clamp(blocked, 1, FREE_WORKERS_MAX));
    }

    void close() {
      monitor.close();
      workers.close();
    }
  }
}
