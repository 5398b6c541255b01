package io.leasehold.internal.provider;

import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/** Queues user callbacks under a lock, to be dispatched after unlocking. Thread-safe. */
public final class Callbacks {

  private static final Duration RETRY_DELAY = Duration.ofMillis(50);

  private final Executor executor;

  /** Has one entry for each undelivered result, loss or event. */
  private final Deque<Runnable> due = new ConcurrentLinkedDeque<>();

  /** Also counts a callback that a thread has taken from the queue, and may put back. */
  private final AtomicInteger undispatched = new AtomicInteger();

  private final AtomicBoolean retrying = new AtomicBoolean();
  private volatile boolean timerClosed;

  /** Creates a queue that dispatches to the given executor. */
  public Callbacks(Executor executor) {
    this.executor = executor;
  }

  /** Queues a callback for the next {@link #start()}. */
  public void add(Runnable callback) {
    due.add(callback);
    undispatched.incrementAndGet();
  }

  /**
   * Dispatches the queued callbacks. Reentrant: with a direct executor, completions caused by a
   * callback's own calls run before those calls return, so the callback can wait for them.
   */
  public void start() {
    for (Runnable next = due.poll(); next != null; next = due.poll()) {
      boolean refused = false;
      try {
        executor.execute(next);
      } catch (OutOfMemoryError noThread) {
        due.addFirst(next);
        refused = true;
        throw noThread;
      } finally {
        if (!refused) {
          undispatched.decrementAndGet();
        }
      }
    }
  }

  /** As {@link #start()}, but retries on the timer for as long as no thread can start. */
  public void start(Timer timer) {
    try {
      start();
    } catch (OutOfMemoryError noThread) {
      if (timerClosed) {
        throw noThread;
      }
      scheduleRetry(timer);
    }
  }

  private void scheduleRetry(Timer timer) {
    if (retrying.compareAndSet(false, true)) {
      try {
        var _ =
            timer.schedule(
                RETRY_DELAY,
                () -> {
                  retrying.set(false);
                  start(timer);
                });
      } catch (Error notScheduled) {
        retrying.set(false);
        throw notScheduled;
      }
    }
  }

  /** Closes the timer of {@link #start(Timer)} once no callback needs it for a retry. */
  public void closeTimer(Timer timer, Runnable close) {
    if (undispatched.get() > 0) {
      var _ =
          timer.schedule(
              RETRY_DELAY,
              () -> {
                start(timer);
                closeTimer(timer, close);
              });
    } else {
      timerClosed = true;
      close.run();
    }
  }
}
