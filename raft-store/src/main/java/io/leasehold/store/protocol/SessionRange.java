package io.leasehold.store.protocol;

import io.leasehold.store.core.SessionId;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/**
 * The session ids of one client, which share their first 96 bits. Those are a hash of the client's
 * secret, so any member can check ownership without state, and knowing an id does not allow its
 * use.
 */
public record SessionRange(long high, int middle) {

  public static final int PREFIX_BYTES = Long.BYTES + Integer.BYTES;

  public static SessionRange derive(byte[] secret) {
    try {
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      ByteBuffer hash = ByteBuffer.wrap(digest.digest(secret));
      return new SessionRange(hash.getLong(), hash.getInt());
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("this JVM does not support SHA-256", e);
    }
  }

  public static SessionRange of(SessionId id) {
    return new SessionRange(id.high(), (int) (id.low() >>> Integer.SIZE));
  }

  /** Returns the id for an unsigned counter. A client uses each id for one session only. */
  public SessionId id(int counter) {
    return new SessionId(high, ((long) middle << Integer.SIZE) | Integer.toUnsignedLong(counter));
  }

  public boolean contains(SessionId id) {
    return equals(of(id));
  }
}
