package io.leasehold.store.member.ratis;

import io.leasehold.store.core.Batch;
import io.leasehold.store.core.BatchReply;
import java.util.List;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/**
 * A proposal submitted to the local server. Avoids decoding, records whether it may have been
 * appended, and receives its replies. Thread-safe.
 */
final class ProposedMessage implements Message {

  private final List<Batch> batches;
  private final ByteString bytes;
  private volatile boolean appending;
  private volatile List<BatchReply> replies = List.of();

  ProposedMessage(List<Batch> batches, ByteString bytes) {
    this.batches = batches;
    this.bytes = bytes;
  }

  List<Batch> batches() {
    return batches;
  }

  @Override
  public ByteString getContent() {
    return bytes;
  }

  /** From now on the batch may be applied, even if its request fails. */
  void appending() {
    appending = true;
  }

  void applied(List<BatchReply> results) {
    replies = results;
  }

  /** Returns the replies; none until the entry has been applied. */
  List<BatchReply> replies() {
    return replies;
  }

  boolean mayBeInLog() {
    return appending;
  }
}
