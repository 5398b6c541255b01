package io.leasehold.internal.job;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.leasehold.internal.concurrent.Threads;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.LinkedTransferQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TransferQueue;
import java.util.function.Predicate;

/**
 * Starts threads shortly before many ticks are due together, because a thread's start costs more
 * than the rest of a tick. This is no pool: a thread ends after one run, so no thread-local passes
 * between runs. Thread-safe.
 */
public final class SpareThreads {

  /** How long before a tick to call {@link #expect}. */
  public static final Duration LEAD = Duration.ofSeconds(1);

  /** So many ticks of one time start soon enough without spare threads. */
  static final int TICKS_WITHOUT = 32;

  private final TransferQueue<Runnable> runs = new LinkedTransferQueue<>();
  private final Semaphore room;
  private final Duration life;
  private final Predicate<Thread> starter;
  private Instant latestTick = Instant.MIN;
  private int expected;

  /**
   * @param limit the maximum number of waiting threads
   */
  SpareThreads(int limit) {
    this(limit, LEAD.multipliedBy(3), Threads::tryStart);
  }

  /**
   * @param life after this time, an unused thread ends
   * @param starter returns false if the process is at its limit of threads
   */
  SpareThreads(int limit, Duration life, Predicate<Thread> starter) {
    this.room = new Semaphore(limit);
    this.life = life;
    this.starter = starter;
  }

  /** Announces one job's tick, and may start a thread for it. */
  public void expect(Instant tick) {
    if (count(tick) <= TICKS_WITHOUT || !room.tryAcquire()) {
      return;
    }
    if (!starter.test(Threads.sharedDaemon("lease-spare", this::awaitRun))) {
      room.release();
      giveUp();
    }
  }

  /** The shared timer announces the ticks of one time in a row. */
  private synchronized int count(Instant tick) {
    expected = tick.equals(latestTick) ? expected + 1 : 1;
    latestTick = tick;
    return expected;
  }

  /** Returns the threads to a process that is short of them, and starts no more for this tick. */
  private synchronized void giveUp() {
    expected = Integer.MIN_VALUE;
    while (tryRun(() -> {})) {}
  }

  private void awaitRun() {
    Runnable run;
    try {
      run = runs.poll(life.toNanos(), NANOSECONDS);
    } catch (InterruptedException _) {
      return;
    } finally {
      room.release();
    }
    if (run != null) {
      run.run();
    }
  }

  /** Passes a run to a waiting thread, or returns false if there is none. Does not block. */
  public boolean tryRun(Runnable run) {
    return runs.tryTransfer(run);
  }
}
