package io.leasehold.raft.internal.hold;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Optional;
import java.util.Random;

/**
 * A caller's secret, with which any member recognizes that caller's grant or queue position. Each
 * new acquire draws a nonce, and stores it in the acquisition id. Its hold id is a hash of the
 * secret and that nonce, so no two acquires share a session. Members of different versions must
 * derive the same ids. Immutable.
 */
final class RequestId {

  private static final long NONCE_MASK = (1L << 48) - 1;

  private final byte[] key;

  /** The upper bits of an acquisition id, which save hashing most other waiters' ids. */
  private final long tag;

  RequestId(String secret, String lease, Optional<String> identity) {
    String caller = identity.orElse("");
    String input = caller.length() + ":" + caller + lease.length() + ":" + lease + secret;
    key = sha256().digest(input.getBytes(StandardCharsets.UTF_8));
    tag = (hash(0).getLong() >>> 1) & ~NONCE_MASK;
  }

  long newAcquisitionId(Random random) {
    return tag | (random.nextLong() & NONCE_MASK) | 1;
  }

  /** Returns false for nearly all acquisition ids that are not this secret's. */
  boolean mayHaveDrawn(long acquisitionId) {
    return (acquisitionId & ~NONCE_MASK) == tag;
  }

  /** Returns an id that has no token yet. */
  HoldId holdId(long acquisitionId, long ttlNanos) {
    ByteBuffer hash = hash(acquisitionId);
    return new HoldId(hash.getLong(), hash.getLong(), ttlNanos, 0);
  }

  private ByteBuffer hash(long number) {
    MessageDigest digest = sha256();
    digest.update(key);
    return ByteBuffer.wrap(digest.digest(ByteBuffer.allocate(Long.BYTES).putLong(number).array()));
  }

  private static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("this JVM does not support SHA-256", e);
    }
  }
}
