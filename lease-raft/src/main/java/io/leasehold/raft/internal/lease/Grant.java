package io.leasehold.raft.internal.lease;

import io.leasehold.LeaseLost;
import io.leasehold.raft.internal.session.LiveSession;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;

/**
 * A grant with its local deadline. The end is latched: once seen invalid, a grant never becomes
 * valid again. {@link #isAliveAt} and {@link #end} are thread-safe and neither lock nor allocate.
 */
final class Grant {

  private static final int LIVE = 0;

  /** A thread has seen the deadline pass, but the loss has not been reported yet. */
  private static final int OVERDUE = 1;

  private static final int ENDED = 2;

  private static final VarHandle STATE;

  static {
    try {
      STATE = MethodHandles.lookup().findVarHandle(Grant.class, "state", int.class);
    } catch (ReflectiveOperationException e) {
      throw new ExceptionInInitializerError(e);
    }
  }

  private final Holder holder;
  private final LiveSession session;
  private final long token;
  private final long grantedIndex;
  private final long validityNanos;
  private final long renewalIntervalNanos;
  private volatile int state = LIVE;

  /** The calls that received this grant or may still receive it. Confined to the strand. */
  private int recipients;

  /** The position within its group of the {@link GrantTable}, or -1. Confined to the strand. */
  int slot = -1;

  /** Whether the gauge of held leases includes this grant. Confined to the strand. */
  boolean counted;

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

  /** Time from {@code nowNanos} to the deadline; not positive once it has passed. */
  long remainingNanos(long nowNanos) {
    return validityNanos - (nowNanos - session.renewedNanos());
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
      STATE.compareAndSet(this, LIVE, OVERDUE);
      return false;
    }
    return state == LIVE;
  }

  /** Ends the grant; returns true for the first call only. */
  boolean end() {
    return (int) STATE.getAndSet(this, ENDED) != ENDED;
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

    boolean expiresOnClose();

    boolean endForClose(Grant ending);

    void lostByClose(Grant ended);
  }
}
