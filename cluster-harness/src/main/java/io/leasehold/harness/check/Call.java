package io.leasehold.harness.check;

import io.leasehold.harness.check.history.Handle;
import io.leasehold.harness.check.history.HistoryEvent.Invoke;
import io.leasehold.harness.check.history.HistoryEvent.Operation;
import io.leasehold.harness.check.history.HistoryEvent.Outcome;
import io.leasehold.harness.check.history.HistoryEvent.Return;
import org.jspecify.annotations.Nullable;

/**
 * A client's call, which takes effect between its invocation and its return, if at all. A call that
 * never returned has the return time {@link #NEVER}.
 */
public record Call(Invoke invoke, @Nullable Return end) {

  /** The timestamp of an event that did not happen; greater than all others. */
  public static final long NEVER = Long.MAX_VALUE;

  /** The call's unique ID in the history. */
  public long id() {
    return invoke.call();
  }

  public Handle handle() {
    return invoke.handle();
  }

  public String lease() {
    return invoke.handle().lease();
  }

  public long invokedAt() {
    return invoke.at();
  }

  public long returnedAt() {
    return end == null ? NEVER : end.at();
  }

  /** The time by which the call had been queued for sending; the return time if not recorded. */
  public long handedAt() {
    return end == null || end.handedAt() == 0 ? returnedAt() : end.handedAt();
  }

  /** The granted hold's token; 0 when none or not known. */
  public long token() {
    return end == null ? 0 : end.token();
  }

  public boolean isAcquire() {
    return invoke.op() == Operation.ACQUIRE;
  }

  public boolean isRelease() {
    return invoke.op() == Operation.RELEASE;
  }

  public boolean isRevoke() {
    return invoke.op() == Operation.REVOKE;
  }

  /** Whether this is a revocation that succeeded or has an unknown outcome. */
  public boolean mayHaveRevoked() {
    return isRevoke() && (isUnknown() || (isOk() && isYes()));
  }

  public boolean isGrant() {
    return isAcquire() && isOk() && isYes();
  }

  public boolean isRefusal() {
    return isAcquire() && isOk() && !isYes();
  }

  /** Whether this acquire was rejected after waiting in the queue. */
  boolean isTimedOutWait() {
    return isRefusal() && invoke.waitNanos() > 0;
  }

  /** Whether a release ended this wait, which the store has confirmed. */
  boolean wasWithdrawn() {
    return end != null && Return.WITHDRAWN.equals(end.error());
  }

  private boolean isYes() {
    return end != null && end.yes();
  }

  /** Whether it is unknown if the call took effect. */
  public boolean isUnknown() {
    return end == null || end.outcome() == Outcome.INFO;
  }

  public boolean isOk() {
    return end != null && end.outcome() == Outcome.OK;
  }

  public boolean isFailed() {
    return end != null && end.outcome() == Outcome.FAIL;
  }

  /** Whether this acquire may have been granted a token that the history does not record. */
  public boolean mayHideAGrant() {
    return isAcquire() && (isUnknown() || (isGrant() && token() == 0));
  }

  @Override
  public String toString() {
    return CallText.of(this);
  }
}
