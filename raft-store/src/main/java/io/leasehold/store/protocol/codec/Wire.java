package io.leasehold.store.protocol.codec;

import java.io.IOException;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.WireFormat;

/** Protobuf's framing, for the codecs that avoid message objects. Field numbers are below 16. */
final class Wire {

  static final int TAG_BYTES = 1;
  static final int BOOL_FIELD_BYTES = TAG_BYTES + 1;
  static final int FIXED64_FIELD_BYTES = TAG_BYTES + Long.BYTES;

  private Wire() {}

  static int varintTag(int field) {
    return (field << 3) | WireFormat.WIRETYPE_VARINT;
  }

  static int fixed64Tag(int field) {
    return (field << 3) | WireFormat.WIRETYPE_FIXED64;
  }

  /** Returns the tag of a string or message field. */
  static int lengthTag(int field) {
    return (field << 3) | WireFormat.WIRETYPE_LENGTH_DELIMITED;
  }

  /** Returns the size of a message field with a body of this size. */
  static int messageFieldBytes(int bodyBytes) {
    return TAG_BYTES + CodedOutputStream.computeUInt32SizeNoTag(bodyBytes) + bodyBytes;
  }

  static void beginMessage(CodedOutputStream out, int field, int bodyBytes) throws IOException {
    out.writeUInt32NoTag(lengthTag(field));
    out.writeUInt32NoTag(bodyBytes);
  }

  /** Reads a tag that is always at this position in a valid message of this version. */
  static void expect(CodedInputStream in, int tag) throws IOException {
    Fields.require(in.readTag() == tag, "the next field");
  }

  /** Enters the message whose tag has been read, and returns the argument for {@link #leave}. */
  static int enter(CodedInputStream in) throws IOException {
    return in.pushLimit(in.readRawVarint32());
  }

  /** Leaves a message; false if it has further fields, or is truncated. */
  static boolean leave(CodedInputStream in, int outerLimit) {
    boolean complete = in.getBytesUntilLimit() == 0;
    in.popLimit(outerLimit);
    return complete;
  }
}
