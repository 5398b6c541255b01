package io.leasehold.store.protocol.codec;

import static io.leasehold.store.protocol.codec.Wire.enter;
import static io.leasehold.store.protocol.codec.Wire.fixed64Tag;
import static io.leasehold.store.protocol.codec.Wire.leave;
import static io.leasehold.store.protocol.codec.Wire.lengthTag;
import static io.leasehold.store.protocol.codec.Wire.messageFieldBytes;
import static io.leasehold.store.protocol.codec.Wire.varintTag;
import static org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream.computeEnumSize;
import static org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream.computeUInt64Size;

import io.leasehold.store.core.BatchReply;
import io.leasehold.store.core.Reply;
import io.leasehold.store.protocol.proto.BatchReplyProto;
import io.leasehold.store.protocol.proto.ReplyProto;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * Like {@link PlainBatches}, for the reply to an applied batch that has only grants, releases and
 * changes of checkpoints, and no events.
 */
final class PlainReplies {

  private static final int APPLIED = BatchReplyProto.Status.APPLIED_VALUE;

  /** The only field of both {@code Granted} and {@code Released}. */
  private static final int TOKEN = ReplyProto.Granted.TOKEN_FIELD_NUMBER;

  private PlainReplies() {}

  static byte @Nullable [] encode(BatchReply batch) {
    if (batch.status() != BatchReply.Status.APPLIED || !batch.news().isEmpty()) {
      return null;
    }
    int total =
        computeEnumSize(BatchReplyProto.STATUS_FIELD_NUMBER, APPLIED)
            + computeUInt64Size(BatchReplyProto.INDEX_FIELD_NUMBER, batch.index())
            + Wire.BOOL_FIELD_BYTES
            + Wire.FIXED64_FIELD_BYTES;
    for (Reply reply : batch.replies()) {
      int size = size(reply);
      if (size < 0) {
        return null;
      }
      total += messageFieldBytes(messageFieldBytes(size));
    }
    byte[] bytes = new byte[total];
    CodedOutputStream out = CodedOutputStream.newInstance(bytes);
    try {
      out.writeEnum(BatchReplyProto.STATUS_FIELD_NUMBER, APPLIED);
      out.writeUInt64(BatchReplyProto.INDEX_FIELD_NUMBER, batch.index());
      out.writeBool(BatchReplyProto.NEWS_LOST_FIELD_NUMBER, batch.newsLost());
      for (Reply reply : batch.replies()) {
        write(out, reply);
      }
      out.writeFixed64(BatchReplyProto.HELD_DIGEST_FIELD_NUMBER, batch.heldDigest());
    } catch (IOException e) {
      throw new UncheckedIOException("the reply exceeds its computed size", e);
    }
    out.checkNoSpaceLeft();
    return bytes;
  }

  /** Returns the size of a plain reply's fields, or -1 for another reply. */
  private static int size(Reply reply) {
    if (reply instanceof Reply.Granted granted) {
      return computeUInt64Size(TOKEN, granted.token());
    }
    if (reply instanceof Reply.Released released) {
      return computeUInt64Size(TOKEN, released.token());
    }
    return reply instanceof Reply.CheckpointChanged ? 0 : -1;
  }

  private static void write(CodedOutputStream out, Reply reply) throws IOException {
    int size = size(reply);
    Wire.beginMessage(out, BatchReplyProto.REPLIES_FIELD_NUMBER, messageFieldBytes(size));
    if (reply instanceof Reply.Granted granted) {
      Wire.beginMessage(out, ReplyProto.GRANTED_FIELD_NUMBER, size);
      out.writeUInt64(TOKEN, granted.token());
    } else if (reply instanceof Reply.Released released) {
      Wire.beginMessage(out, ReplyProto.RELEASED_FIELD_NUMBER, size);
      out.writeUInt64(TOKEN, released.token());
    } else {
      Wire.beginMessage(out, ReplyProto.CHECKPOINT_CHANGED_FIELD_NUMBER, size);
    }
  }

  static @Nullable BatchReply decode(ByteString bytes) {
    try {
      return batch(bytes.newCodedInput());
    } catch (IOException | MalformedFieldException _) {
      return null;
    }
  }

  private static @Nullable BatchReply batch(CodedInputStream in) throws IOException {
    Wire.expect(in, varintTag(BatchReplyProto.STATUS_FIELD_NUMBER));
    int status = in.readEnum();
    Wire.expect(in, varintTag(BatchReplyProto.INDEX_FIELD_NUMBER));
    long index = in.readUInt64();
    if (status != APPLIED || in.readTag() != varintTag(BatchReplyProto.NEWS_LOST_FIELD_NUMBER)) {
      return null;
    }
    boolean newsLost = in.readBool();
    List<Reply> replies = new ArrayList<>();
    for (int tag = in.readTag();
        tag != fixed64Tag(BatchReplyProto.HELD_DIGEST_FIELD_NUMBER);
        tag = in.readTag()) {
      Reply reply = tag == lengthTag(BatchReplyProto.REPLIES_FIELD_NUMBER) ? reply(in) : null;
      if (reply == null) {
        return null;
      }
      replies.add(reply);
    }
    long digest = in.readFixed64();
    return in.isAtEnd()
        ? new BatchReply(BatchReply.Status.APPLIED, index, List.of(), newsLost, replies, digest)
        : null;
  }

  private static @Nullable Reply reply(CodedInputStream in) throws IOException {
    int batchLimit = enter(in);
    int tag = in.readTag();
    if (tag == lengthTag(ReplyProto.CHECKPOINT_CHANGED_FIELD_NUMBER)) {
      return leave(in, enter(in)) && leave(in, batchLimit) ? new Reply.CheckpointChanged() : null;
    }
    boolean isGranted = tag == lengthTag(ReplyProto.GRANTED_FIELD_NUMBER);
    if (!isGranted && tag != lengthTag(ReplyProto.RELEASED_FIELD_NUMBER)) {
      return null;
    }
    int replyLimit = enter(in);
    Wire.expect(in, varintTag(TOKEN));
    long token = in.readUInt64();
    if (!leave(in, replyLimit) || !leave(in, batchLimit)) {
      return null;
    }
    return isGranted ? new Reply.Granted(token) : new Reply.Released(token);
  }
}
