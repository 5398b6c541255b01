package io.leasehold.raft.internal.lease;

import io.leasehold.LeaseLost;
import io.leasehold.raft.internal.session.LiveSession;
import java.util.concurrent.atomic.AtomicReferenceFieldUpdater;
import org.jspecify.annotations.Nullable;

/**
 * A grant with its local deadline. The end is latched: once seen invalid, a grant never becomes
 * valid again. One compare-and-set decides whether it is released or lost, and with which reason.
 * The methods on that state are thread-safe, and neither lock nor allocate.
 */
final class Grant {

  /** The states before a {@link Loss}, and the final state without one. */
  private enum Phase {
    LIVE,
    /** No longer valid, but no thread has decided on the loss yet. */
    INVALID,
    /** Ended by a close that the store has yet to confirm. */
    CLOSING,
    RELEASED
  }

  /** Not a VarHandle, whose first use at each call site allocates. */
  private static final AtomicReferenceFieldUpdater<Grant, Object> STATE =
      AtomicReferenceFieldUpdater.newUpdater(Grant.class, Object.class, "state");

  private final Holder holder;
  private final LiveSession session;
  private final long token;
  private final long grantedIndex;
  private final long validityNanos;
  private final long renewalIntervalNanos;

  /** A {@link Phase} or the {@link Loss}. */
  private volatile Object state = Phase.LIVE;

  /** The calls that received this grant or may still receive it. Confined to the strand. */
  private int recipients;

  /** The position within its group of the {@link GrantTable}, or -1. Confined to the strand. */
  int slot = -1;

  /** Whether the gauge of held leases includes this grant. Confined to the strand. */
  boolean counted;

  /** Whether a scope, lock or permit has this grant. */
  volatile boolean locked;

  /** The thread that has locked it, if that was a blocking call. */
  volatile @Nullable Thread lockedBy;

  /**
   * @param grantedIndex a log index at or after the grant
   * @param validityNanos the time from a renewal to the deadline: the TTL minus the margin
   */
  Grant(
      Holder holder,
      LiveSession session,
      long token,
      long grantedIndex,
      long validityNanos,
      long renewalIntervalNanos) {
    this.holder = holder;
    this.session = session;
    this.token = token;
    this.grantedIndex = grantedIndex;
    this.validityNanos = validityNanos;
    this.renewalIntervalNanos = renewalIntervalNanos;
  }

  Holder holder() {
    return holder;
  }

  long token() {
    return token;
  }

  long grantedIndex() {
    return grantedIndex;
  }

  long validityNanos() {
    return validityNanos;
  }

  long renewalIntervalNanos() {
    return renewalIntervalNanos;
  }

  void addRecipient() {
    if (recipients < Integer.MAX_VALUE) {
      recipients++;
    }
  }

  /** A call was cancelled before it received this grant. */
  void removeRecipient() {
    recipients--;
  }

  boolean isAbandoned() {
    return recipients == 0;
  }

  long deadlineNanos() {
    return session.renewedNanos() + validityNanos;
  }

  /** Time from {@code nowNanos} to the deadline; not positive once it has passed. */
  long remainingNanos(long nowNanos) {
    return deadlineNanos() - nowNanos;
  }

  /**
   * Whether the grant is valid at {@code nowNanos}, which the caller has already read.
   *
   * <p>{@code state} is read after the deadline. A renewal marks overdue grants before it moves the
   * deadline, so a reader that sees the moved deadline also sees the mark. A reader that sees the
   * deadline pass marks the grant itself; otherwise a concurrent renewal could revive it.
   */
  boolean isAliveAt(long nowNanos) {
    if (remainingNanos(nowNanos) <= 0) {
      invalidate();
      return false;
    }
    return state == Phase.LIVE;
  }

  void invalidate() {
    STATE.compareAndSet(this, Phase.LIVE, Phase.INVALID);
  }

  /** Ends the grant without a loss; returns false if it is already released or lost. */
  boolean end() {
    return moveTo(Phase.RELEASED);
  }

  /** Ends the grant with a loss, unless it is already released or lost. */
  void lose(Loss loss) {
    moveTo(loss);
  }

  /** Ends the validity, and leaves it open whether the grant is released or lost. */
  void beginClose() {
    moveTo(Phase.CLOSING);
  }

  private boolean moveTo(Object next) {
    for (Object now = state; now instanceof Phase && now != Phase.RELEASED; now = state) {
      if (STATE.compareAndSet(this, now, next)) {
        return true;
      }
    }
    return false;
  }

  boolean isClosing() {
    return state == Phase.CLOSING;
  }

  /** Whether a close has ended the grant, and its deadline has not passed. */
  boolean awaitsCloseAt(long nowNanos) {
    return isClosing() && remainingNanos(nowNanos) > 0;
  }

  boolean isReleased() {
    return state == Phase.RELEASED;
  }

  @Nullable Loss loss() {
    return state instanceof Loss loss ? loss : null;
  }

  /** The owner of a grant, and the ways in which the client can end that grant. */
  interface Holder {
    String name();

    String owner();

    /** Ends a grant and reports the loss, unless it has already ended. */
    void lose(Grant lost, LeaseLost.Reason reason, String message);

    /** Like {@link #lose}, for a grant whose deadline has passed. */
    void losePastDeadline(Grant lost);

    void releaseIfAbandoned(Grant abandoned);

    boolean releasesOnClose();

    boolean endForClose(Grant ending);

    void lostByClose(Grant ended, String message);
  }
}
