package io.leasehold.store.protocol.codec;

import static io.leasehold.store.protocol.codec.Wire.fixed64Tag;
import static io.leasehold.store.protocol.codec.Wire.lengthTag;
import static io.leasehold.store.protocol.codec.Wire.varintTag;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.leasehold.store.core.HeldLease;
import io.leasehold.store.core.Holder;
import io.leasehold.store.core.SessionId;
import io.leasehold.store.protocol.proto.HolderProto;
import io.leasehold.store.protocol.proto.LeaseRowProto;
import io.leasehold.store.protocol.proto.SessionIdProto;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Like {@link PlainBatches}, for decoding the row of a lease that has no waiters and is not
 * revoked. A listing decodes thousands, so this reads the array without even a protobuf stream.
 */
final class PlainRows {

  private static final int HOLDER = lengthTag(LeaseRowProto.HOLDER_FIELD_NUMBER);
  private static final int SESSION = lengthTag(HolderProto.SESSION_FIELD_NUMBER);
  private static final int HIGH = fixed64Tag(SessionIdProto.HIGH_FIELD_NUMBER);
  private static final int LOW = fixed64Tag(SessionIdProto.LOW_FIELD_NUMBER);
  private static final int NODE = lengthTag(HolderProto.NODE_FIELD_NUMBER);
  private static final int OWNER = lengthTag(HolderProto.OWNER_FIELD_NUMBER);
  private static final int TOKEN = varintTag(LeaseRowProto.TOKEN_FIELD_NUMBER);
  private static final int TTL = varintTag(LeaseRowProto.TTL_NANOS_FIELD_NUMBER);
  private static final int ACQUISITION = varintTag(LeaseRowProto.ACQUISITION_ID_FIELD_NUMBER);
  private static final int VALUE = lengthTag(LeaseRowProto.VALUE_FIELD_NUMBER);

  /** A string's stand-in for malformed UTF-8. */
  private static final char REPLACEMENT = '\ufffd';

  private final byte[] row;
  private int at;

  /** False after anything unexpected. Later reads stay within the row, but mean nothing. */
  private boolean plain = true;

  private PlainRows(byte[] row) {
    this.row = row;
  }

  /** Returns null for any other row, including a malformed one. */
  static @Nullable HeldLease decode(String name, byte[] row) {
    return new PlainRows(row).lease(name);
  }

  private @Nullable HeldLease lease(String name) {
    int holderEnd = end(HOLDER);
    int sessionEnd = end(SESSION);
    SessionId session = new SessionId(fixed64(HIGH), fixed64(LOW));
    plain &= at == sessionEnd;
    Holder holder = new Holder(session, text(NODE), text(OWNER));
    plain &= at == holderEnd;
    long token = varint(TOKEN);
    long ttlNanos = varint(TTL);
    long acquisitionId = varint(ACQUISITION);
    String value = at < row.length ? text(VALUE) : "";
    return plain && at == row.length
        ? new HeldLease(
            name, holder, token, ttlNanos, acquisitionId, OptionalLong.empty(), List.of(), value)
        : null;
  }

  private String text(int tag) {
    int end = end(tag);
    String text = new String(row, at, end - at, UTF_8);
    plain &= text.indexOf(REPLACEMENT) < 0;
    at = end;
    return text;
  }

  /** Enters a string or a message, and returns the position after it. */
  private int end(int tag) {
    long length = varint(tag);
    plain &= length >= 0 && length <= row.length - at;
    return plain ? at + (int) length : at;
  }

  private long varint(int tag) {
    plain &= at < row.length && row[at++] == tag;
    long value = 0;
    for (int shift = 0; shift < Long.SIZE && at < row.length; shift += 7) {
      byte next = row[at++];
      value |= (next & 0x7fL) << shift;
      if (next >= 0) {
        plain &= shift < Long.SIZE - 1 || next == 1; // No encoder writes another tenth byte.
        return value;
      }
    }
    plain = false;
    return 0;
  }

  private long fixed64(int tag) {
    plain &= row.length - at >= Wire.FIXED64_FIELD_BYTES && row[at++] == tag;
    long value = 0;
    for (int shift = 0; plain && shift < Long.SIZE; shift += Byte.SIZE) {
      value |= (row[at++] & 0xffL) << shift;
    }
    return value;
  }
}
