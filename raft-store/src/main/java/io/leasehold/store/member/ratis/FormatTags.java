package io.leasehold.store.member.ratis;

import io.leasehold.store.member.connections.FormatTag;
import io.leasehold.store.member.patches.replication.OutgoingRequests;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;

/** Puts the {@link FormatTag} on each append, heartbeat and snapshot chunk. Immutable. */
public final class FormatTags implements OutgoingRequests {

  @Override
  public AppendEntriesRequestProto prepare(AppendEntriesRequestProto request) {
    return request.toBuilder().setServerRequest(FormatTag.add(request.getServerRequest())).build();
  }

  @Override
  public InstallSnapshotRequestProto prepare(InstallSnapshotRequestProto chunk) {
    return chunk.toBuilder().setServerRequest(FormatTag.add(chunk.getServerRequest())).build();
  }
}
