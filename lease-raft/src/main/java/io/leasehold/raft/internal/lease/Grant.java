package io.leasehold.raft.internal.lease;

import io.leasehold.LeaseLost;
import io.leasehold.holder.Recipients;
import io.leasehold.raft.internal.session.LiveSession;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;

/**
 * One grant as this node believes in it. Its end is latched: whatever comes later, a hold that was
 * once seen not alive never lives again. {@link #isAliveAt} and {@link #end} may be called from any
 * thread; neither locks nor allocates.
 */
final class Grant {

  private static final int LIVE = 0;

  /** Somebody has seen that its deadline has passed; nobody has been told of the loss yet. */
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
  private final Recipients recipients = new Recipients();

  private volatile int state = LIVE;

  /**
   * @param grantedIndex the log index by which the store had granted it
   * @param validityNanos how long it may be believed in after its session's last renewal: the ttl
   *     less the margin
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

  LiveSession session() {
    return session;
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

  /** Who is told of it. */
  Recipients recipients() {
    return recipients;
  }

  /** Time from {@code nowNanos} to the deadline; not positive once it has passed. */
  long remainingNanos(long nowNanos) {
    return validityNanos - (nowNanos - session.renewedNanos());
  }

  /**
   * Whether it may be believed in at {@code nowNanos}, read by the caller before. The latch is read
   * last: an acknowledgement latches every hold whose deadline had passed before it moves the
   * deadline, so a moved deadline is never seen without the latch. Who sees the deadline passed
   * while an acknowledgement is just about to move it leaves a mark, or another look could find the
   * hold alive again.
   */
  boolean isAliveAt(long nowNanos) {
    if (remainingNanos(nowNanos) <= 0) {
      STATE.compareAndSet(this, LIVE, OVERDUE);
      return false;
    }
    return state == LIVE;
  }

  /** Ends it; true for the one call that did. */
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
