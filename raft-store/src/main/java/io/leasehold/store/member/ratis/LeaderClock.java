package io.leasehold.store.member.ratis;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.leasehold.time.Ticker;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.function.LongSupplier;

/**
 * The leader's source of lease time. Thread-safe.
 *
 * <p>In each term, the clock starts from the table's lease time once all earlier entries are
 * applied, and adds only local monotonic time. Time without a leader does not count, and clocks are
 * never compared (correctness.md, P1 and lemma 1). Readings of an earlier term are discarded,
 * because they may exceed those of intervening leaders.
 *
 * <p>Each reading advances by at most {@link #STEP_MAX}, so a leader that resumes after a stall
 * does not expire sessions ahead of their queued renewals. Running slow is always safe. To keep
 * pace, the leader must read the clock at least that often.
 */
public final class LeaderClock {

  /** The largest advance between two readings. */
  static final Duration STEP_MAX = Duration.ofMillis(500);

  private final Leadership leadership;
  private final LongSupplier appliedLeaseTime;
  private final Ticker ticker;
  private final Object lock = new Object();

  @GuardedBy("lock")
  private long anchoredTerm = -1;

  @GuardedBy("lock")
  private long leaseTimeNanos;

  @GuardedBy("lock")
  private long readAtNanos;

  /**
   * @param appliedLeaseTime the lease time of the last applied entry
   */
  public LeaderClock(Leadership leadership, LongSupplier appliedLeaseTime, Ticker ticker) {
    this.leadership = leadership;
    this.appliedLeaseTime = appliedLeaseTime;
    this.ticker = ticker;
  }

  public interface Leadership {

    /** Returns the current term, which never decreases. */
    long term();

    /** Whether this node is the leader and has applied all entries of earlier terms. */
    boolean isReady();
  }

  /** A lease time, valid only in the given term. */
  public record Reading(long nanos, long term) {}

  /** Reads the clock; throws unless this node leads. */
  public Reading read() {
    synchronized (lock) {
      long term = leadership.term();
      if (term == anchoredTerm) {
        advance();
      } else {
        anchor(term);
      }
      return new Reading(leaseTimeNanos, anchoredTerm);
    }
  }

  /** Advances and reads the clock; empty unless this node is a ready leader. */
  public OptionalLong tick() {
    if (!leadership.isReady()) {
      return OptionalLong.empty();
    }
    try {
      return OptionalLong.of(read().nanos());
    } catch (NotLeadingException _) {
      return OptionalLong.empty();
    }
  }

  @GuardedBy("lock")
  private void advance() {
    long nanos = ticker.nanos();
    leaseTimeNanos += Math.clamp(nanos - readAtNanos, 0, STEP_MAX.toNanos());
    readAtNanos = nanos;
  }

  /**
   * Reads the term before and after the lease time. If it is unchanged, the time reflects all
   * earlier terms and no later one.
   */
  @GuardedBy("lock")
  private void anchor(long term) {
    if (!leadership.isReady()) {
      throw new NotLeadingException("this node is not the leader, or is not ready yet");
    }
    long leaseTime = appliedLeaseTime.getAsLong();
    long nanos = ticker.nanos();
    if (leadership.term() != term) {
      throw new NotLeadingException("leadership has just changed");
    }
    anchoredTerm = term;
    leaseTimeNanos = leaseTime;
    readAtNanos = nanos;
  }

  public static final class NotLeadingException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    NotLeadingException(String message) {
      super(message);
    }
  }
}
