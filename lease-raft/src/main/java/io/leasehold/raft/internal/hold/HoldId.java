package io.leasehold.raft.internal.hold;

import io.leasehold.LeaseLimits;
import io.leasehold.store.core.BatchReply;
import io.leasehold.store.core.Session;
import io.leasehold.store.core.SessionId;
import io.leasehold.store.protocol.SessionRange;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Optional;
import java.util.Random;
import java.util.regex.Pattern;

/**
 * All that a member needs to know about a hold: a random secret, the TTL and the fencing token.
 * Members of different versions read each other's ids, so the text form and the derivation of the
 * session id must not change.
 */
record HoldId(long secretHigh, long secretLow, long ttlNanos, long token) {

  private static final Pattern TEXT = Pattern.compile("[0-9a-f]{64}");
  private static final int BYTES = 4 * Long.BYTES;

  /** Returns an id that has no token yet. */
  static HoldId generate(Random random, Duration ttl) {
    return new HoldId(random.nextLong(), random.nextLong(), ttl.toNanos(), 0);
  }

  /** Returns empty for a text that no member can have issued. */
  static Optional<HoldId> parse(String text) {
    if (!TEXT.matcher(text).matches()) {
      return Optional.empty();
    }
    ByteBuffer bytes = ByteBuffer.wrap(HexFormat.of().parseHex(text));
    HoldId id = new HoldId(bytes.getLong(), bytes.getLong(), bytes.getLong(), bytes.getLong());
    return id.token > 0 && LeaseLimits.faultInTtl(id.ttl()).isEmpty()
        ? Optional.of(id)
        : Optional.empty();
  }

  HoldId withToken(long granted) {
    return new HoldId(secretHigh, secretLow, ttlNanos, granted);
  }

  Duration ttl() {
    return Duration.ofNanos(ttlNanos);
  }

  String text() {
    return HexFormat.of()
        .formatHex(
            ByteBuffer.allocate(BYTES)
                .putLong(secretHigh)
                .putLong(secretLow)
                .putLong(ttlNanos)
                .putLong(token)
                .array());
  }

  /**
   * Derives the session id with a one-way hash. The result matches no session if the hold id is
   * used for another lease, with an altered TTL, or in a restored cluster, which has a new name.
   */
  SessionId session(String cluster, String lease) {
    String input = withToken(0).text() + cluster.length() + ":" + cluster + lease;
    return SessionRange.derive(input.getBytes(StandardCharsets.UTF_8)).id(0);
  }

  /** Whether the session had this grant, unrevoked, when the reply was made. */
  boolean isHeldIn(BatchReply reply) {
    return token > 0 && reply.heldDigest() == Session.digestWith(0, token);
  }

  @Override
  public String toString() {
    return "HoldId[token=" + token + "]";
  }
}
