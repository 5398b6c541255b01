package io.leasehold.store.member.ratis;

import io.leasehold.store.member.connections.FormatTag;
import io.leasehold.store.member.patches.replication.OutgoingRequests;
import io.leasehold.store.protocol.codec.EntryCodec;
import io.leasehold.store.protocol.proto.LogEntryProto;
import java.util.function.BooleanSupplier;
import org.apache.ratis.proto.RaftProtos;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;

/**
 * Puts the {@link FormatTag} on a leader's requests that release 15 must not get. Thread-safe.
 *
 * <p>Heartbeats get it too, from the first entry of format 3 on. A member of release 15 then does
 * not report itself ready, and a leader that needs such a member for its quorum steps down. The
 * directory's format cannot decide that, because another leader may truncate the gate's entry.
 */
public final class FormatTags implements OutgoingRequests {

  private final BooleanSupplier pastGate;
  private final BooleanSupplier gateOpen;

  /** The latest term in which this member has sent an entry of format 3. */
  private volatile long taggedTerm = -1;

  /**
   * @param pastGate whether the data directory may have anything of format 3
   * @param gateOpen whether the gate's entry has been applied
   */
  public FormatTags(BooleanSupplier pastGate, BooleanSupplier gateOpen) {
    this.pastGate = pastGate;
    this.gateOpen = gateOpen;
  }

  @Override
  public AppendEntriesRequestProto prepare(AppendEntriesRequestProto request) {
    if (!gateOpen.getAsBoolean() && request.getLeaderTerm() != taggedTerm) {
      if (!pastGate.getAsBoolean()
          || request.getEntriesList().stream().noneMatch(FormatTags::needsTag)) {
        return request;
      }
      taggedTerm = request.getLeaderTerm();
    }
    return request.toBuilder().setServerRequest(FormatTag.add(request.getServerRequest())).build();
  }

  @Override
  public InstallSnapshotRequestProto prepare(InstallSnapshotRequestProto chunk) {
    return pastGate.getAsBoolean()
        ? chunk.toBuilder().setServerRequest(FormatTag.add(chunk.getServerRequest())).build()
        : chunk;
  }

  private static boolean needsTag(RaftProtos.LogEntryProto entry) {
    try {
      var data = entry.getStateMachineLogEntry().getLogData();
      return LogEntryProto.parseFrom(data).getFormat() >= EntryCodec.FORMAT;
    } catch (InvalidProtocolBufferException _) {
      return true; // Release 15 cannot read it either.
    }
  }
}
