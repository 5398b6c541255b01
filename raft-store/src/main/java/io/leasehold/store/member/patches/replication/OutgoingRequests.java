package io.leasehold.store.member.patches.replication;

import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;

/** Changes each request that a leader is about to send to a follower. Must not block. */
public interface OutgoingRequests {

  AppendEntriesRequestProto prepare(AppendEntriesRequestProto request);

  InstallSnapshotRequestProto prepare(InstallSnapshotRequestProto chunk);
}
