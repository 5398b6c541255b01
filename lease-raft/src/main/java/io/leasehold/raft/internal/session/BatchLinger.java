package io.leasehold.raft.internal.session;

import io.leasehold.time.Ticker;

/**
 * Decides how long a batch waits for more commands while nothing is in flight.
 *
 * <p>Callers that complete together tend to call again together. Without a delay the first would be
 * sent alone, and the rest would need a second log entry. So after several callers complete, the
 * next batch waits for as many commands, while they keep arriving and for at most as long as the
 * second entry would take. A caller with one call at a time never waits. Compare PostgreSQL's
 * {@code commit_siblings} and {@code commit_delay}. Confined to the strand.
 */
final class BatchLinger {

  /** The gap between commands after which no more are expected. */
  static final long PAUSE_NANOS = 100_000;

  /** How long a deferred release waits for another command. */
  static final long DEFERRAL_NANOS = 10_000_000;

  /** The bounds of a batch's longest wait. Within them, it equals the last round trip. */
  private static final long WINDOW_NANOS_MIN = 1_000_000;

  private static final long WINDOW_NANOS_MAX = 8_000_000;

  private final Ticker ticker;
  private long windowNanos = WINDOW_NANOS_MIN;
  private long answeredNanos;
  private int answered;
  private long repliedNanos;
  private int expected;
  private int seen;

  BatchLinger(Ticker ticker) {
    this.ticker = ticker;
  }

  void callerAnswered() {
    long nowNanos = ticker.nanos();
    answered = isWithinWindow(answeredNanos, nowNanos) ? answered + 1 : 1;
    answeredNanos = nowNanos;
  }

  /**
   * Sets the expected batch size from the callers just completed by a response or hand-over.
   *
   * @param waiting the number of commands already in the outbox
   * @param sentNanos when the answered batch was first sent
   */
  void onReply(int waiting, long sentNanos) {
    repliedNanos = ticker.nanos();
    windowNanos = Math.clamp(repliedNanos - sentNanos, WINDOW_NANOS_MIN, WINDOW_NANOS_MAX);
    int together = isWithinWindow(answeredNanos, repliedNanos) ? answered : 0;
    expected = together > 1 ? together + waiting : 0;
    answered = 0;
    seen = 0;
  }

  private boolean isWithinWindow(long nanos, long nowNanos) {
    return nowNanos - nanos < windowNanos;
  }

  /** Whether a batch of this size should be sent now. */
  boolean isComplete(int calls) {
    return calls >= expected || !isWithinWindow(repliedNanos, ticker.nanos());
  }

  /** Like {@link #isComplete}, but also true if no command arrived during the pause. */
  boolean isCompleteAfterPause(int calls) {
    boolean more = calls > seen;
    seen = calls;
    return !more || isComplete(calls);
  }
}
