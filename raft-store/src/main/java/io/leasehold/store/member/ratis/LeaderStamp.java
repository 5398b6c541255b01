package io.leasehold.store.member.ratis;

import io.leasehold.store.core.Batch;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.StoreState;
import io.leasehold.store.member.storage.DataDirectory;
import io.leasehold.store.member.storage.backup.TokenBase;
import io.leasehold.store.protocol.codec.BatchCodec;
import io.leasehold.store.protocol.codec.CombinedCodec;
import io.leasehold.store.protocol.codec.EntryCodec;
import io.leasehold.store.protocol.codec.MalformedBatchException;
import io.leasehold.store.protocol.codec.Stamp;
import io.leasehold.store.protocol.codec.StampedBatch;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/**
 * Validates a batch on the leader and stamps it with the lease time, term and token floor before it
 * is appended. Thread-safe.
 *
 * @param wallClock determines the first fencing token of a new cluster
 * @param configuredFloor the operator's token floor, or 0. Replicas read it only from the stamp, so
 *     they agree even if their settings differ
 * @param applied the state after the last applied entry
 */
public record LeaderStamp(
    DataDirectory directory,
    BatchCodec batches,
    EntryCodec entries,
    LeaderClock clock,
    Clock wallClock,
    long configuredFloor,
    Supplier<StoreState> applied) {

  /** The first entry of format 3, and the only one that a leader accepts at a closed gate. */
  public static final Batch OPEN_GATE = Batch.ofStore(List.of(new Command.OpenGate()));

  /** A log entry in encoded and decoded form. */
  record Draft(ByteString bytes, StampedBatch batch) {}

  /**
   * Turns a proposal into a log entry.
   *
   * @throws MalformedBatchException if it cannot be decoded
   * @throws RefusedBatchException if it is not allowed
   * @throws LeaderClock.NotLeadingException if this node is not a ready leader
   */
  Draft on(Message proposal) {
    ByteString bytes = proposal.getContent();
    StampedBatch stamped = new StampedBatch(stamp(), contents(proposal, bytes));
    if (!applied.get().memory().isGateOpen() && !opensGate(stamped.batches())) {
      throw new RefusedBatchException("it is not ready yet: try again shortly");
    }
    int format = entries.format(stamped.batches());
    ByteString header =
        UnsafeByteOperations.unsafeWrap(entries.header(stamped.stamp(), format, bytes.size()));
    return new Draft(header.concat(bytes), stamped);
  }

  private boolean opensGate(List<Batch> contents) {
    return contents.equals(List.of(OPEN_GATE)) && directory.identity().isPastGate();
  }

  private List<Batch> contents(Message proposal, ByteString bytes) {
    if (bytes.size() > BatchCodec.BYTES_MAX) {
      throw new RefusedBatchException(
          "a batch of %s bytes is over the limit of %s"
              .formatted(bytes.size(), BatchCodec.BYTES_MAX));
    }
    if (proposal instanceof ProposedMessage proposed) {
      return proposed.batches();
    }
    List<Batch> contents = CombinedCodec.decodeBatches(batches, bytes);
    if (contents.getFirst().origin().isEmpty()) {
      throw new RefusedBatchException("only the leader itself proposes batches without a session");
    }
    return contents;
  }

  private Stamp stamp() {
    LeaderClock.Reading reading = clock.read();
    return new Stamp(reading.nanos(), reading.term(), tokenFloor());
  }

  /**
   * Returns the token floor to stamp, or 0 if the tokens have reached it. A new cluster's tokens
   * start from the wall clock, and a restored cluster's must exceed those granted after its backup.
   */
  private long tokenFloor() {
    long last = applied.get().lastToken();
    long floor = ownFloor();
    if (last == 0) {
      floor = Math.max(floor, TokenBase.at(wallClock));
    }
    return floor > last ? floor : 0;
  }

  private long ownFloor() {
    return Math.max(configuredFloor, directory.identity().origin().tokenFloor());
  }

  /** Whether this member has a floor that the cluster's tokens have not reached. */
  public boolean hasPendingFloor() {
    return ownFloor() > applied.get().lastToken();
  }

  /** Returns a warning while the cluster grants tokens that do not exceed the configured floor. */
  public Optional<String> floorWarning() {
    long last = applied.get().lastToken();
    return last == 0 || last >= configuredFloor
        ? Optional.empty()
        : Optional.of(
            "fencing-token-floor %s is not in effect, because no leader has had it, and the last token is %s; transfer leadership to this member, or set it on all members"
                .formatted(configuredFloor, last));
  }

  /** Rejects a batch before it is appended. */
  static final class RefusedBatchException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    RefusedBatchException(String message) {
      super(message);
    }
  }
}
