package io.leasehold.store.member.health;

import io.leasehold.store.member.ratis.LogProgress;
import io.leasehold.time.Ticker;
import java.time.Duration;
import java.util.Arrays;

/**
 * Decides whether this member is fit: it gets CPU time when it needs it, and it flushes and applies
 * entries promptly. Only a fit member can blame its wait on the leader, or would lead any better.
 * The node's timer calls {@link #tick}; {@link #isFit} is thread-safe.
 *
 * <p>A tick is good if it is at most a quarter of the interval late, and the entries that the
 * previous tick saw have been flushed and applied. A tick that is a whole interval late makes the
 * member unfit by itself.
 */
public final class Fitness {

  /** The number of ticks that count. One of them may be slightly late, as after a short GC. */
  private static final int TICKS = 8;

  private static final int SLIGHT = 1;
  private static final int SEVERE = 2;

  private final LogProgress log;
  private final long intervalNanos;
  private final Ticker ticker;
  private final int[] faults = new int[TICKS];

  private int next;
  private long appended = -1;
  private long committed = -1;
  private volatile long tickedNanos;
  private volatile boolean fit;

  /**
   * @param interval the intended time between calls of {@link #tick}
   */
  public Fitness(LogProgress log, Duration interval, Ticker ticker) {
    this.log = log;
    this.intervalNanos = interval.toNanos();
    this.ticker = ticker;
    this.tickedNanos = ticker.nanos();
    Arrays.fill(faults, SEVERE);
  }

  public void tick() {
    long now = ticker.nanos();
    long late = now - tickedNanos - intervalNanos;
    boolean behind = log.flushedIndex() < appended || log.appliedIndex() < committed;
    faults[next] = late > intervalNanos ? SEVERE : behind || late > intervalNanos / 4 ? SLIGHT : 0;
    next = (next + 1) % TICKS;
    appended = log.lastIndex();
    committed = log.ownCommittedIndex();
    fit = Arrays.stream(faults).sum() <= SLIGHT;
    tickedNanos = now;
  }

  public boolean isFit() {
    return ticker.nanos() - tickedNanos <= 2 * intervalNanos && fit;
  }
}
