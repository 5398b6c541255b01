package io.leasehold.raft.internal.runtime;

import io.leasehold.internal.concurrent.FullHeap;
import io.leasehold.internal.concurrent.Threads;
import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.time.Ticker;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * The timer that loss notifications depend on. Unlike the JDK's, it has no lock that a failed
 * caller could keep, and it repeats a task that ran out of memory. Tasks must not block or call
 * application code. Thread-safe.
 */
final class DeadlineThread implements Timer {

  private static final QueuedLogger LOG = QueuedLogger.of(DeadlineThread.class);

  private final ConcurrentSkipListMap<Due, Runnable> tasks = new ConcurrentSkipListMap<>();
  private final AtomicLong scheduled = new AtomicLong();
  private final Ticker ticker;
  private final Thread thread;
  private volatile boolean stopped;

  private record Due(long nanos, long number) implements Comparable<Due> {
    @Override
    public int compareTo(Due other) {
      return Long.signum(nanos == other.nanos ? number - other.number : nanos - other.nanos);
    }
  }

  private DeadlineThread(Ticker ticker) {
    this.ticker = ticker;
    this.thread = Threads.sharedDaemon("lease-deadlines", FullHeap.retrying(this::runTasks));
  }

  /** Starts the thread immediately, so that a later lack of threads cannot affect it. */
  static SharedTimer.Running start(Ticker ticker) {
    DeadlineThread timer = new DeadlineThread(ticker);
    timer.thread.start();
    return new SharedTimer.Running(timer, timer::stop);
  }

  @Override
  public Cancellable schedule(Duration delay, Runnable task) {
    Due due = new Due(ticker.nanos() + Math.max(0, delay.toNanos()), scheduled.getAndIncrement());
    tasks.put(due, task);
    LockSupport.unpark(thread);
    return () -> tasks.remove(due);
  }

  private void runTasks() {
    while (!stopped) {
      var _ = Thread.interrupted(); // an interrupted thread cannot park
      LockSupport.parkNanos(runFirstIfDue());
    }
  }

  /** Returns the time to wait. */
  private long runFirstIfDue() {
    Map.Entry<Due, Runnable> first = tasks.firstEntry();
    long waitNanos = first == null ? Long.MAX_VALUE : first.getKey().nanos() - ticker.nanos();
    if (first != null && waitNanos <= 0) {
      try {
        first.getValue().run();
      } catch (OutOfMemoryError repeated) {
        throw repeated;
      } catch (RuntimeException | Error e) {
        LOG.error("A task of the deadline thread failed", e);
      }
      tasks.remove(first.getKey());
    }
    return waitNanos;
  }

  private void stop() {
    stopped = true;
    LockSupport.unpark(thread);
  }
}
