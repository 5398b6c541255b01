package io.leasehold.store.protocol.codec;

import io.leasehold.store.core.Batch;
import io.leasehold.store.core.BatchReply;
import io.leasehold.store.core.Change;
import io.leasehold.store.core.Claim;
import io.leasehold.store.core.EntryOutcome;
import io.leasehold.store.core.Event;
import io.leasehold.store.core.HeldLease;
import io.leasehold.store.core.LeaseMachine;
import io.leasehold.store.core.LeaseView;
import io.leasehold.store.core.Limits;
import io.leasehold.store.core.Session;
import io.leasehold.store.core.SessionId;
import io.leasehold.store.core.StoreState;
import io.leasehold.store.core.StoredCheckpoint;
import java.util.List;
import java.util.Optional;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/**
 * Runs batches through the codecs and the state machine, to load their code. It keeps one session
 * and one lease in memory, and has no events or retries. Not thread-safe.
 */
public final class ScratchStore implements LeaseView {

  private final BatchCodec batches = new BatchCodec(Limits.DEFAULT);
  private final EntryCodec entries = new EntryCodec(batches);
  private final ReplyCodec replies = new ReplyCodec();
  private final RowCodec rows = new RowCodec();
  private final LeaseMachine machine = new LeaseMachine(Limits.DEFAULT);
  private StoreState state = StoreState.INITIAL;
  private Optional<Session> session = Optional.empty();
  private Optional<HeldLease> lease = Optional.empty();
  private long index;

  /** Applies a batch as the next log entry. */
  public BatchReply apply(Batch batch) {
    ByteString bytes = ByteString.copyFrom(batches.encode(batch));
    byte[] header = entries.header(new Stamp(0, 1, 0), batches.format(batch), bytes.size());
    StampedBatch entry = entries.decode(++index, ByteString.copyFrom(header).concat(bytes));
    EntryOutcome outcome = machine.applyAll(this, entry.batches(), entry.entryAt(1, index));
    outcome.changes().forEach(this::store);
    return replies.decode(ByteString.copyFrom(replies.encode(outcome.replies().getFirst())));
  }

  private void store(Change change) {
    switch (change) {
      case Change.PutState put -> state = rows.state(rows.encode(put.state()));
      case Change.PutSession put ->
          session = Optional.of(rows.session(put.session().id(), rows.encode(put.session())));
      case Change.PutLease put -> lease = Optional.of(put.lease());
      case Change.RemoveLease _ -> lease = Optional.empty();
      default -> {}
    }
  }

  @Override
  public StoreState state() {
    return state;
  }

  @Override
  public Optional<HeldLease> lease(String name) {
    return lease;
  }

  @Override
  public Optional<Session> session(SessionId id) {
    return session;
  }

  @Override
  public List<Event> news(SessionId id) {
    return List.of();
  }

  @Override
  public Optional<BatchReply> lastReply(SessionId id) {
    return Optional.empty();
  }

  @Override
  public List<Claim> claims(SessionId id) {
    return List.of();
  }

  @Override
  public Optional<StoredCheckpoint> checkpoint(String name) {
    return Optional.empty();
  }
}
