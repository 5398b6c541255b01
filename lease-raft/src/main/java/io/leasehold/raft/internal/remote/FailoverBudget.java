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

  private static final long SLOW_NANOS = HORIZON_NANOS / 8;
  private static final long LEFT_NANOS_MIN = 120_000_000L;

  private final Ticker ticker;
  private final RandomGenerator random;
  private LongSupplier nanosLeft = () -> Long.MAX_VALUE;
  private long lastLeftNanos = Long.MAX_VALUE;
  private long lastReadNanos;
  private boolean batchWaits;
  private boolean callWaits;
  private boolean missed;
  private long slowUntilNanos;
  private long waitStartNanos;
  private int moves;

  FailoverBudget(Ticker ticker, RandomGenerator random) {
    this.ticker = ticker;
    this.random = random;
    this.lastReadNanos = ticker.nanos();
    this.slowUntilNanos = lastReadNanos;
  }

  void follow(LongSupplier sessionNanosLeft) {
    nanosLeft = sessionNanosLeft;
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

  /** Notes a move to a member that works. If the batch is slow there too, it needs more time. */
  void moved() {
    moves = batchWaits ? Math.min(moves + 1, 3) : 0;
  }

  /** Whether this is a long outage with no deadline left to meet, so haste would only add load. */
  boolean isSpent() {
    if (!batchWaits) {
      return false;
    }
    long now = ticker.nanos();
    missed |= now - lastReadNanos >= lastLeftNanos;
    lastReadNanos = now;
    lastLeftNanos = nanosLeft.getAsLong();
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
    return nanosLeft.getAsLong() != Long.MAX_VALUE;
  }

  boolean isDeadlineNear() {
    return !isSpent() && nanosLeft.getAsLong() < HORIZON_NANOS;
  }

  /** Whether only enough time is left for a handshake and a commit, or none. */
  boolean isAlmostSpent() {
    return isSpent() || nanosLeft.getAsLong() < HORIZON_NANOS / 4;
  }

  /** Shortens a pause to a third of the time until a deadline that can still be met. */
  long limit(long pauseNanos) {
    long left = nanosLeft.getAsLong();
    return left <= 0 ? pauseNanos : Math.min(pauseNanos, left / 3);
  }

  private long leftNanos() {
    return leftNanos(0);
  }

  private long leftNanos(int doublings) {
    long horizon = (callWaits ? HORIZON_NANOS / 2 : HORIZON_NANOS) << doublings;
    long left = isSpent() ? 0 : nanosLeft.getAsLong();
    return left <= 0 ? horizon : Math.max(LEFT_NANOS_MIN, Math.min(horizon, left));
  }

  /** Returns how long a member may take to serve a request before others are tried. */
  long patienceNanos() {
    return leftNanos(moves) / 2;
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

  /**
   * Returns a random pause before a client of a failed member reconnects. Renewals end it early, so
   * the first part is left to the clients with the nearest deadlines, and to the election.
   */
  long spreadNanos(long memberSpreadNanos) {
    long wanted = Math.max(retryPause().toNanos() / 2, memberSpreadNanos);
    long limit = Math.min(leftNanos(1) / 2, wanted);
    return random.nextLong(limit / 4, limit);
  }

  /** Returns a random time from half of the given one up to it. */
  long jitter(long nanos) {
    return random.nextLong(nanos / 2, nanos);
  }
}
