package io.leasehold.store.protocol.codec;

import io.leasehold.SavedCheckpoint;
import io.leasehold.store.core.CheckpointPage;
import io.leasehold.store.core.Claim;
import io.leasehold.store.core.ClaimPage;
import io.leasehold.store.core.Event;
import io.leasehold.store.core.HeldLease;
import io.leasehold.store.core.Reply;
import io.leasehold.store.core.SessionId;
import io.leasehold.store.protocol.LeaseReading;
import io.leasehold.store.protocol.proto.ClientProtos.CheckpointList;
import io.leasehold.store.protocol.proto.ClientProtos.ClaimCursor;
import io.leasehold.store.protocol.proto.ClientProtos.ClaimList;
import io.leasehold.store.protocol.proto.ClientProtos.Events;
import io.leasehold.store.protocol.proto.ClientProtos.LeasePage;
import io.leasehold.store.protocol.proto.ClientProtos.Read;
import io.leasehold.store.protocol.proto.EventProto;
import java.util.List;
import java.util.Optional;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/**
 * Converts the events and read results of {@code client.proto}. Decoding throws an unchecked
 * exception for a malformed message.
 */
public final class ClientCodec {

  private static final RowCodec ROWS = new RowCodec();

  private ClientCodec() {}

  public static EventProto toProto(Event event) {
    return EventFields.toProto(event);
  }

  public static LeasePage toProto(long index, List<LeaseReading> leases) {
    LeasePage.Builder page = LeasePage.newBuilder().setIndex(index);
    for (LeaseReading reading : leases) {
      LeaseReading brief = reading.withoutQueue();
      page.addLeases(toProto(brief, ROWS.encode(brief.lease())));
    }
    return page.build();
  }

  /**
   * Converts a lease without encoding it again, unless it has a queue to omit.
   *
   * @param row the lease's stored row, which must not change afterwards
   */
  public static LeasePage.Lease toProto(LeaseReading reading, byte[] row) {
    HeldLease lease = reading.lease();
    byte[] sent = lease.queue().isEmpty() ? row : ROWS.encode(lease.withQueue(List.of()));
    return LeasePage.Lease.newBuilder()
        .setNameBytes(ByteString.copyFromUtf8(lease.name()))
        .setRow(UnsafeByteOperations.unsafeWrap(sent))
        .setWaiters(reading.waiters())
        .setRemainingNanos(reading.remainingNanos())
        .build();
  }

  public static ClaimList toProto(ClaimPage page) {
    ClaimList.Builder list = ClaimList.newBuilder().setHeld(ReplyFields.toProto(page.held()));
    page.next().map(ClientCodec::cursor).ifPresent(list::setNext);
    return list.build();
  }

  public static CheckpointList toProto(CheckpointPage page) {
    CheckpointList.Builder list =
        CheckpointList.newBuilder().setIndex(page.index()).setGateOpen(page.isGateOpen());
    for (SavedCheckpoint saved : page.checkpoints()) {
      list.addCheckpoints(
          CheckpointList.Checkpoint.newBuilder()
              .setName(saved.name())
              .setText(saved.text())
              .setToken(saved.fencingToken())
              .setRestored(saved.restored()));
    }
    return list.build();
  }

  /** Decodes a page. The default instance, which stands for a missing body, has a closed gate. */
  public static CheckpointPage checkpoints(CheckpointList list) {
    return new CheckpointPage(
        list.getIndex(),
        list.getGateOpen(),
        list.getCheckpointsList().stream()
            .map(row ->
                new SavedCheckpoint(
                    row.getName(), row.getText(), row.getToken(), row.getRestored()))
            .toList());
  }

  public static List<Event> events(Events events) {
    return events.getEventsList().stream().map(EventFields::event).toList();
  }

  /** Decodes a page, whose leases omit their queues. */
  public static List<LeaseReading> leases(LeasePage page) {
    return page.getLeasesList().stream().map(ClientCodec::reading).toList();
  }

  private static LeaseReading reading(LeasePage.Lease proto) {
    HeldLease lease = ROWS.lease(proto.getName(), proto.getRow().toByteArray());
    return new LeaseReading(lease, proto.getRemainingNanos(), proto.getWaiters());
  }

  public static Read.Claims claimsQuery(SessionId session, Optional<Claim> after, int limit) {
    Read.Claims.Builder query = Read.Claims.newBuilder().setSession(Fields.toProto(session));
    after.map(ClientCodec::cursor).ifPresent(query::setAfter);
    return query.setLimit(limit).build();
  }

  public static ClaimPage claims(SessionId session, ClaimList list) {
    Fields.require(list.getHeld().hasHeld(), "held");
    return new ClaimPage(
        (Reply.Held) ReplyFields.reply(list.getHeld()),
        list.hasNext() ? Optional.of(claim(session, list.getNext())) : Optional.empty());
  }

  public static Claim claim(SessionId session, ClaimCursor cursor) {
    return new Claim(session, cursor.getTtlNanos(), cursor.getName(), cursor.getAcquisitionId());
  }

  private static ClaimCursor cursor(Claim claim) {
    return ClaimCursor.newBuilder()
        .setTtlNanos(claim.ttlNanos())
        .setName(claim.name())
        .setAcquisitionId(claim.acquisitionId())
        .build();
  }
}
