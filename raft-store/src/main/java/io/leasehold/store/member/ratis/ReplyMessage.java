package io.leasehold.store.member.ratis;

import io.leasehold.store.core.BatchReply;
import io.leasehold.store.protocol.codec.CombinedCodec;
import java.util.List;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/** The response to a proposal, encoded lazily, only when it is sent to another node. Immutable. */
record ReplyMessage(List<BatchReply> replies) implements Message {

  @Override
  public ByteString getContent() {
    return CombinedCodec.encodeReplies(replies);
  }

  @Override
  public int size() {
    return 0;
  }
}
