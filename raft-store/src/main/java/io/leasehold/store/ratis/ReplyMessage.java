package io.leasehold.store.ratis;

import io.leasehold.store.codec.ReplyCodec;
import io.leasehold.store.core.BatchReply;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/** A batch reply that is encoded lazily, only when it is sent to another node. Immutable. */
record ReplyMessage(BatchReply reply) implements Message {

  private static final ReplyCodec CODEC = new ReplyCodec();

  @Override
  public ByteString getContent() {
    return UnsafeByteOperations.unsafeWrap(CODEC.encode(reply));
  }

  @Override
  public int size() {
    return 0;
  }
}
