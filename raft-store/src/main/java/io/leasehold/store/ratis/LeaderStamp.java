package io.leasehold.store.ratis;

import io.leasehold.store.codec.BatchCodec;
import io.leasehold.store.codec.EntryCodec;
import io.leasehold.store.codec.MalformedBatchException;
import io.leasehold.store.codec.Stamp;
import io.leasehold.store.codec.StampedBatch;
import io.leasehold.store.core.Batch;
import io.leasehold.store.folder.DataDirectory;
import io.leasehold.store.folder.TokenBase;
import java.time.Clock;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/**
 * What a leader does with a batch before it goes into the log: refuses what must not get there, and
 * stamps the rest with the lease time, the term and a floor for its tokens. Safe for many threads.
 */
final class LeaderStamp {

  private final DataDirectory folder;
  private final BatchCodec batches;
  private final EntryCodec entries;
  private final LeaderClock clock;
  private final Clock wallClock;
  private final IntSupplier sharedFormat;
  private final LongSupplier lastToken;

  /**
   * @param wallClock read once in a cluster's life, for the base of its tokens
   * @param sharedFormat the newest format of entries that all members read
   * @param lastToken the newest token that the entries applied have granted, or 0
   */
  LeaderStamp(
      DataDirectory folder,
      BatchCodec batches,
      EntryCodec entries,
      LeaderClock clock,
      Clock wallClock,
      IntSupplier sharedFormat,
      LongSupplier lastToken) {
    this.folder = folder;
    this.batches = batches;
    this.entries = entries;
    this.clock = clock;
    this.wallClock = wallClock;
    this.sharedFormat = sharedFormat;
    this.lastToken = lastToken;
  }

  /** An entry for the log, and what it says. */
  record Draft(ByteString bytes, StampedBatch batch) {}

  /**
   * Makes an entry of what a node has proposed.
   *
   * @throws MalformedBatchException if it is not a batch
   * @throws RefusedBatchException if this batch must not get into the log
   * @throws LeaderClock.NotLeadingException if this node does not lead, or not yet
   */
  Draft on(Message proposal) {
    ByteString bytes = proposal.getContent();
    StampedBatch stamped = new StampedBatch(stamp(), batch(proposal, bytes));
    int format = sharedFormat(stamped.batch());
    ByteString header =
        UnsafeByteOperations.unsafeWrap(entries.header(stamped.stamp(), format, bytes.size()));
    return new Draft(header.concat(bytes), stamped);
  }

  private Batch batch(Message proposal, ByteString bytes) {
    if (bytes.size() > BatchCodec.BYTES_MAX) {
      throw new RefusedBatchException(
          "a batch of %s bytes is over the limit of %s"
              .formatted(bytes.size(), BatchCodec.BYTES_MAX));
    }
    if (proposal instanceof ProposedMessage proposed) {
      return proposed.batch();
    }
    Batch batch = batches.decode(bytes.asReadOnlyByteBuffer());
    if (batch.origin().isEmpty()) {
      throw new RefusedBatchException("only the leader itself proposes batches without a session");
    }
    return batch;
  }

  private int sharedFormat(Batch batch) {
    int format = batches.format(batch);
    if (format > sharedFormat.getAsInt()) {
      throw new RefusedBatchException(
          "not every member supports this batch (it needs format %s, and one reads %s): upgrade all nodes, or retry once the leader has learned their versions"
              .formatted(format, sharedFormat.getAsInt()));
    }
    return format;
  }

  private Stamp stamp() {
    LeaderClock.Reading reading = clock.read();
    return new Stamp(reading.nanos(), reading.term(), tokenFloor());
  }

  /**
   * A cluster that has never granted anything needs a base for its tokens, and one that began with
   * a backup has to pass what was granted after it.
   */
  private long tokenFloor() {
    long last = lastToken.getAsLong();
    long floor = folder.identity().origin().tokenFloor();
    if (last == 0) {
      floor = Math.max(floor, TokenBase.at(wallClock));
    }
    return floor > last ? floor : 0;
  }

  /** A batch must not get into the log. */
  static final class RefusedBatchException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    RefusedBatchException(String message) {
      super(message);
    }
  }
}
