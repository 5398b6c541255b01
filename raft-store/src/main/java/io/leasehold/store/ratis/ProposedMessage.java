package io.leasehold.store.ratis;

import io.leasehold.store.core.Batch;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/**
 * A batch submitted to the local server. Avoids decoding, and records whether the batch may have
 * been appended. Thread-safe.
 */
final class ProposedMessage implements Message {

  private final Batch batch;
  private final ByteString bytes;
  private volatile boolean appending;

  ProposedMessage(Batch batch, ByteString bytes) {
    this.batch = batch;
    this.bytes = bytes;
  }

  Batch batch() {
    return batch;
  }

  @Override
  public ByteString getContent() {
    return bytes;
  }

  /** From now on the batch may be applied, even if its request fails. */
  void appending() {
    appending = true;
  }

  boolean mayBeInLog() {
    return appending;
  }
}
