package io.leasehold.store.protocol.codec;

import io.leasehold.store.core.BatchReply;
import io.leasehold.store.core.Event;
import io.leasehold.store.core.Reply;
import io.leasehold.store.protocol.proto.BatchReplyProto;
import io.leasehold.store.protocol.proto.EventProto;
import io.leasehold.store.protocol.proto.ReplyProto;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;

/** Encodes replies for the wire and for the table, which keeps them for retries. Immutable. */
public final class ReplyCodec {

  public byte[] encode(BatchReply reply) {
    byte[] plain = PlainReplies.encode(reply);
    return plain != null ? plain : encodeGenerated(reply);
  }

  static byte[] encodeGenerated(BatchReply reply) {
    BatchReplyProto.Builder proto =
        BatchReplyProto.newBuilder()
            .setStatus(status(reply.status()))
            .setIndex(reply.index())
            .setNewsLost(reply.newsLost())
            .setHeldDigest(reply.heldDigest());
    for (Event event : reply.news()) {
      proto.addNews(EventFields.toProto(event));
    }
    for (Reply each : reply.replies()) {
      proto.addReplies(ReplyFields.toProto(each));
    }
    return proto.build().toByteArray();
  }

  /**
   * Decodes a reply.
   *
   * @throws MalformedReplyException if the reply is malformed
   */
  public BatchReply decode(ByteBuffer bytes) {
    return decode(ByteString.copyFrom(bytes.duplicate()));
  }

  /** Like {@link #decode(ByteBuffer)}. */
  public BatchReply decode(ByteString bytes) {
    BatchReply plain = PlainReplies.decode(bytes);
    return plain != null ? plain : decodeGenerated(bytes);
  }

  static BatchReply decodeGenerated(ByteString bytes) {
    try {
      return fromProto(BatchReplyProto.parseFrom(bytes));
    } catch (InvalidProtocolBufferException | MalformedFieldException e) {
      throw new MalformedReplyException("malformed or unsupported reply: " + e.getMessage(), e);
    }
  }

  private static BatchReply fromProto(BatchReplyProto proto) {
    Fields.requireKnown(proto);
    Fields.require(proto.hasStatus(), "status");
    Fields.require(proto.hasIndex(), "index");
    Fields.require(proto.hasNewsLost(), "news lost");
    Fields.require(proto.hasHeldDigest(), "held digest");
    List<Event> news = new ArrayList<>(proto.getNewsCount());
    for (EventProto event : proto.getNewsList()) {
      news.add(EventFields.event(event));
    }
    List<Reply> replies = new ArrayList<>(proto.getRepliesCount());
    for (ReplyProto reply : proto.getRepliesList()) {
      replies.add(ReplyFields.reply(reply));
    }
    return new BatchReply(
        status(proto.getStatus()),
        proto.getIndex(),
        news,
        proto.getNewsLost(),
        replies,
        proto.getHeldDigest());
  }

  private static BatchReplyProto.Status status(BatchReply.Status status) {
    return switch (status) {
      case APPLIED -> BatchReplyProto.Status.APPLIED;
      case SESSION_UNKNOWN -> BatchReplyProto.Status.SESSION_UNKNOWN;
      case STALE -> BatchReplyProto.Status.STALE;
      case REFUSED -> BatchReplyProto.Status.REFUSED;
    };
  }

  private static BatchReply.Status status(BatchReplyProto.Status status) {
    return switch (status) {
      case APPLIED -> BatchReply.Status.APPLIED;
      case SESSION_UNKNOWN -> BatchReply.Status.SESSION_UNKNOWN;
      case STALE -> BatchReply.Status.STALE;
      case REFUSED -> BatchReply.Status.REFUSED;
      case UNKNOWN, UNRECOGNIZED -> throw new MalformedFieldException("status is unknown");
    };
  }
}
