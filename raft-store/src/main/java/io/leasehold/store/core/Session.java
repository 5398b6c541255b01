package io.leasehold.store.core;

/**
 * A client session. One renewal extends all its claims.
 *
 * @param node the node's display name
 * @param ttlNanos how long a session without claims outlives its last renewal
 * @param ordinal its position in the order in which sessions were opened
 * @param renewedNanos the lease time of its last renewal; negative once it is closed
 * @param sequence the number of its last applied batch; initially the log index of its opening
 * @param heldDigest the {@linkplain #digestWith digest} of its tokens
 * @param newsLost whether pending events were dropped on overflow
 */
public record Session(
    SessionId id,
    String node,
    long ttlNanos,
    long ordinal,
    long renewedNanos,
    long sequence,
    long heldDigest,
    boolean newsLost) {

  /**
   * Whether the session's node has sent {@link Command.AbandonSession}. A closed session is never
   * renewed.
   */
  public boolean isClosed() {
    return renewedNanos < 0;
  }

  /**
   * Backdates the last renewal so that every TTL has elapsed at any lease time, and stops
   * collecting events.
   */
  Session closed() {
    return renewed(-LeaseRules.TTL_NANOS_MAX, sequence).withNewsLost(true);
  }

  Session renewed(long leaseTimeNanos, long newSequence) {
    return new Session(
        id, node, ttlNanos, ordinal, leaseTimeNanos, newSequence, heldDigest, newsLost);
  }

  /** Returns a copy renewed without a batch. A closed session stays closed. */
  public Session renewedAt(long leaseTimeNanos) {
    return isClosed() ? this : renewed(leaseTimeNanos, sequence);
  }

  Session withDigest(long newDigest) {
    return new Session(id, node, ttlNanos, ordinal, renewedNanos, sequence, newDigest, newsLost);
  }

  Session withNewsLost(boolean lost) {
    return new Session(id, node, ttlNanos, ordinal, renewedNanos, sequence, heldDigest, lost);
  }

  /** Whether less than {@code ttlNanos} has elapsed since the last renewal. */
  boolean outlives(long ttlNanos, long leaseTimeNanos) {
    return leaseTimeNanos - renewedNanos < ttlNanos;
  }

  /**
   * Toggles a token in a digest. The digest is the XOR of the tokens' hashes (MurmurHash3's
   * finalizer), so updates take constant time and are independent of order. The empty set has
   * digest 0.
   */
  public static long digestWith(long digest, long token) {
    long mixed = token;
    mixed = (mixed ^ (mixed >>> 33)) * 0xff51afd7ed558ccdL;
    mixed = (mixed ^ (mixed >>> 33)) * 0xc4ceb9fe1a85ec53L;
    return digest ^ mixed ^ (mixed >>> 33);
  }
}
