package io.leasehold.raft.internal.remote;

import io.leasehold.raft.internal.transport.Transport;
import io.leasehold.time.Ticker;
import java.time.Duration;

/**
 * Derives every failover delay as a fraction of the time left until the client's nearest deadline,
 * so that their sum stays below that time. A client with nothing to lose has more time in a large
 * fleet. Confined to the strand.
 */
final class FailoverBudget {

  /**
   * The cap on the remaining time from which delays are derived. It is halved while an application
   * call is waiting, because calls time out.
   */
  static final long HORIZON_NANOS = 4_800_000_000L;

  private static final long SLOW_NANOS = HORIZON_NANOS / 8;
  private static final long LEFT_NANOS_MIN = 120_000_000L;

  private final Ticker ticker;
  private Transport.Deadline deadline = () -> Long.MAX_VALUE;
  private long lastLeftNanos = Long.MAX_VALUE;
  private long lastReadNanos;
  private boolean batchWaits;
  private boolean callWaits;
  private boolean missed;
  private long slowUntilNanos;
  private long waitStartNanos;
  private long spreadNanos;
  private int moves;

  FailoverBudget(Ticker ticker) {
    this.ticker = ticker;
    this.lastReadNanos = ticker.nanos();
    this.slowUntilNanos = lastReadNanos;
  }

  void follow(Transport.Deadline ofSession) {
    deadline = ofSession;
  }

  /** Sets the member's {@linkplain MemberStream#spreadNanos measure} of its clients. */
  void setSpread(long nanos) {
    spreadNanos = nanos;
  }

  /**
   * @param call whether the application waits for the batch
   */
  void proposed(boolean call) {
    waitStartNanos = batchWaits ? waitStartNanos : ticker.nanos();
    batchWaits = true;
    callWaits |= call;
  }

  void committed() {
    slowUntilNanos = waitsLong() ? ticker.nanos() + HORIZON_NANOS : slowUntilNanos;
    batchWaits = false;
    callWaits = false;
    missed = false;
    moves = 0;
    lastLeftNanos = Long.MAX_VALUE;
  }

  /** Notes a rejection for overload, which ends the wait but counts as slow. */
  void backedOff() {
    committed();
    slowUntilNanos = ticker.nanos() + HORIZON_NANOS;
  }

  /**
   * Notes a switch to a working member. If a batch is still pending, the batch itself may be slow,
   * so the cap on {@link #failoverTimeoutNanos} doubles, up to three times.
   */
  void moved() {
    moves = batchWaits ? Math.min(moves + 1, 3) : 0;
  }

  /**
   * Whether a batch is pending although the nearest deadline has passed, or during a long outage
   * with no deadline left to meet. Fast retries would then only add load.
   */
  boolean isSpent() {
    if (!batchWaits) {
      return false;
    }
    long now = ticker.nanos();
    missed |= now - lastReadNanos >= lastLeftNanos;
    lastReadNanos = now;
    lastLeftNanos = deadline.nanosLeft();
    boolean nothingToSave = missed || lastLeftNanos == Long.MAX_VALUE;
    return lastLeftNanos <= 0 || (nothingToSave && now - waitStartNanos > 2 * HORIZON_NANOS);
  }

  /** Whether a recent or the pending batch is so slow that optional handshakes should wait. */
  boolean isSlow() {
    return ticker.nanos() - slowUntilNanos < 0 || waitsLong();
  }

  private boolean waitsLong() {
    return batchWaits && ticker.nanos() - waitStartNanos > SLOW_NANOS;
  }

  /** Whether the client holds or awaits a lease. */
  boolean hasDeadline() {
    return deadline.nanosLeft() != Long.MAX_VALUE;
  }

  boolean isDeadlineNear() {
    return !isSpent() && nanosToDeadline() < HORIZON_NANOS;
  }

  /** Whether the time until the nearest deadline allows at most one handshake and one commit. */
  boolean isAlmostSpent() {
    return isSpent() || nanosToDeadline() < HORIZON_NANOS / 4;
  }

  /** The same, but only while a renewal can still save a grant or a queue position. */
  boolean isLastChance() {
    return deadline.claimNanosLeft() < HORIZON_NANOS / 4;
  }

  /** Returns the least budget of a client that has nothing to lose. */
  private long patienceNanos() {
    return spreadNanos == 0 || hasClaims() ? 0 : Math.min(2 * spreadNanos, 4 * HORIZON_NANOS);
  }

  private long nanosToDeadline() {
    long patience = patienceNanos();
    return patience == 0 ? deadline.nanosLeft() : Math.max(deadline.nanosLeft(), patience);
  }

  Situation situation(FailoverState state, long spreadNanos, boolean responsive) {
    return new Situation(
        state, leftNanos(), leftNanos(1), deadline.claimNanosLeft(), spreadNanos, responsive);
  }

  /** Whether the client has a grant or a queue position that a renewal can still save. */
  boolean hasClaims() {
    return deadline.claimNanosLeft() != Long.MAX_VALUE;
  }

  private long leftNanos() {
    return leftNanos(0);
  }

  private long leftNanos(int doublings) {
    long horizon =
        Math.max(patienceNanos(), (callWaits ? HORIZON_NANOS / 2 : HORIZON_NANOS) << doublings);
    long left = isSpent() ? 0 : nanosToDeadline();
    return left <= 0 ? horizon : Math.max(LEFT_NANOS_MIN, Math.min(horizon, left));
  }

  /** Returns how long a member may take to serve a request before others are tried. */
  long failoverTimeoutNanos() {
    return leftNanos(moves) / 2;
  }

  /** Returns how long a request that is overdue waits before it is checked again. */
  long stepNanos() {
    return leftNanos() / 3;
  }

  /** Returns how long a batch waits before it is sent again on the same stream. */
  long resendNanos() {
    return Math.max(stepNanos(), Math.min(spreadNanos, deadline.claimNanosLeft() / 2));
  }

  /** Returns the pause before a rejected request is repeated on the same stream. */
  Duration retryPause() {
    long left = leftNanos();
    return Duration.ofNanos(Math.max(left / 12, Math.min(left / 3, spreadNanos / 8)));
  }

  /** Returns how long a batch may wait to share a log entry. */
  long combineNanos() {
    return leftNanos() / 48;
  }
}
