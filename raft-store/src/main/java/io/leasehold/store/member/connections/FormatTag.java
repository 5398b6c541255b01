package io.leasehold.store.member.connections;

import io.leasehold.store.protocol.codec.EntryCodec;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/**
 * A suffix of a Raft request's recipient, which says that the request may carry data of format 3.
 * The {@link PeerGuard} of release 15 takes it for another peer id, and rejects the request before
 * Ratis sees it. So each request is safe by itself, whichever process has the address by then.
 */
public final class FormatTag {

  /** No member name has a slash. */
  private static final ByteString SUFFIX = ByteString.copyFromUtf8("/" + EntryCodec.FORMAT);

  private FormatTag() {}

  public static RaftRpcRequestProto add(RaftRpcRequestProto request) {
    return request.toBuilder().setReplyId(request.getReplyId().concat(SUFFIX)).build();
  }

  static boolean isOn(RaftRpcRequestProto request) {
    return request.getReplyId().endsWith(SUFFIX);
  }

  /** Returns the recipient's peer id without the tag. */
  public static ByteString recipient(RaftRpcRequestProto request) {
    ByteString id = request.getReplyId();
    return isOn(request) ? id.substring(0, id.size() - SUFFIX.size()) : id;
  }
}
