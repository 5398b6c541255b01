package io.leasehold.memory;

import static java.util.Objects.requireNonNull;

import io.leasehold.internal.time.TimerDecorator;
import io.leasehold.time.Ticker;
import io.leasehold.time.Timer;
import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The application's timer on one simulated node. Its tasks run outside the store's lock. It is also
 * a ticker, by which a job measures its runs. Thread-safe.
 */
final class NodeTimer implements TimerDecorator, Ticker {

  private final Ticker ticker;
  private final Timer delegate;
  private final Queue<Runnable> due = new ConcurrentLinkedQueue<>();
  private volatile boolean paused;
  private volatile boolean crashed;

  NodeTimer(Ticker ticker, Timer delegate) {
    this.ticker = ticker;
    this.delegate = delegate;
  }

  @Override
  public long nanos() {
    return ticker.nanos();
  }

  @Override
  public Timer delegate() {
    return delegate;
  }

  @Override
  public Cancellable schedule(Duration delay, Runnable task) {
    requireNonNull(task, "task");
    AtomicBoolean cancelled = new AtomicBoolean();
    Runnable unlessCancelled =
        () -> {
          if (!cancelled.get() && !crashed) {
            task.run();
          }
        };
    Cancellable alarm =
        delegate.schedule(
            delay,
            () -> {
              due.add(unlessCancelled);
              runDue();
            });
    return () -> {
      cancelled.set(true);
      alarm.cancel();
    };
  }

  void pause() {
    paused = true;
  }

  /** Runs no task, since the caller holds the store's lock. {@link #catchUp} must follow. */
  void resume() {
    paused = false;
  }

  void crash() {
    crashed = true;
  }

  /** Runs the overdue tasks: immediately on virtual time, and otherwise on the timer's thread. */
  void catchUp() {
    if (delegate instanceof VirtualTime) {
      runDue();
    } else {
      scheduleDue();
    }
  }

  private void runDue() {
    try {
      for (Runnable task = nextDue(); task != null; task = nextDue()) {
        task.run();
      }
    } finally {
      scheduleDue(); // A task that throws must not hold up the others.
    }
  }

  private @Nullable Runnable nextDue() {
    return paused ? null : due.poll();
  }

  private void scheduleDue() {
    if (!paused && !due.isEmpty()) {
      var _ = delegate.schedule(Duration.ZERO, this::runDue);
    }
  }
}
