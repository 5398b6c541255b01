package io.leasehold.raft.internal.remote;

import io.leasehold.time.Ticker;
import java.time.Duration;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/**
 * Derives every failover delay as a fraction of the time left until the client's nearest deadline,
 * so that their sum stays below it. Confined to the strand.
 */
final class FailoverBudget {

  /** The most time that counts as left; half of it while a call waits, since calls time out. */
  static final long HORIZON_NANOS = 4_800_000_000L;

  private static final long LEFT_NANOS_MIN = 120_000_000L;

  private final Ticker ticker;
  private final RandomGenerator random;
  private LongSupplier nanosLeft = () -> Long.MAX_VALUE;
  private long lastLeftNanos = Long.MAX_VALUE;
  private long lastReadNanos;
  private boolean batchWaits;
  private boolean callWaits;
  private boolean spent;

  FailoverBudget(Ticker ticker, RandomGenerator random) {
    this.ticker = ticker;
    this.random = random;
    this.lastReadNanos = ticker.nanos();
  }

  void follow(LongSupplier sessionNanosLeft) {
    nanosLeft = sessionNanosLeft;
  }

  /**
   * @param call whether the application waits for the batch
   */
  void proposed(boolean call) {
    batchWaits = true;
    callWaits |= call;
  }

  void committed() {
    batchWaits = false;
    callWaits = false;
    spent = false;
    lastLeftNanos = Long.MAX_VALUE;
  }

  /** Whether a batch has missed a deadline, so that haste would only add load. */
  boolean isSpent() {
    if (batchWaits) {
      long now = ticker.nanos();
      spent |= now - lastReadNanos >= lastLeftNanos;
      lastReadNanos = now;
      lastLeftNanos = nanosLeft.getAsLong();
    }
    return spent;
  }

  boolean isDeadlineNear() {
    return !isSpent() && nanosLeft.getAsLong() < HORIZON_NANOS;
  }

  private long leftNanos() {
    long horizon = callWaits ? HORIZON_NANOS / 2 : HORIZON_NANOS;
    return isSpent() ? horizon : Math.max(LEFT_NANOS_MIN, Math.min(horizon, nanosLeft.getAsLong()));
  }

  /** Returns how long a member may take to serve a request before others are tried. */
  long patienceNanos() {
    return leftNanos() / 2;
  }

  /** Returns how long an attempt runs before further ones start beside it. */
  long stepNanos() {
    return leftNanos() / 3;
  }

  /** Returns the pause before a rejected request is repeated on the same stream. */
  Duration retryPause() {
    return Duration.ofNanos(leftNanos() / 12);
  }

  /** Returns how long a batch may wait to share a log entry. */
  long combineNanos() {
    return leftNanos() / 48;
  }

  /** Returns a random pause in which the clients of a failed member reconnect. */
  long spreadNanos(long memberSpreadNanos) {
    long limit = Math.max(retryPause().toNanos() / 2, memberSpreadNanos);
    return random.nextLong(Math.min(stepNanos(), limit));
  }

  /** Returns a random time from half of the given one up to it. */
  long jitter(long nanos) {
    return random.nextLong(nanos / 2, nanos);
  }
}
