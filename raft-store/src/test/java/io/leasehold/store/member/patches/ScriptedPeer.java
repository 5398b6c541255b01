package io.leasehold.store.member.patches;

import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.FileChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.MetadataProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.MD5FileUtil;
import org.apache.ratis.util.ProtoUtils;

/** Builds the requests that a leader or candidate sends to one server in one term. */
public record ScriptedPeer(RaftPeerId id, long term, RaftGroupMemberId to) {

  /** Stands for the entry before the first. */
  public static final TermIndex START = TermIndex.valueOf(0, -1);

  /** Returns an entry that changes nothing. */
  public static LogEntryProto entry(long term, long index) {
    return LogEntryProto.newBuilder()
        .setTerm(term)
        .setIndex(index)
        .setMetadataEntry(MetadataProto.newBuilder().setCommitIndex(-1))
        .build();
  }

  /** Returns entries that change nothing, with the indexes from first to last. */
  public static LogEntryProto[] entries(long term, long first, long last) {
    LogEntryProto[] entries = new LogEntryProto[Math.toIntExact(last - first + 1)];
    for (int i = 0; i < entries.length; i++) {
      entries[i] = entry(term, first + i);
    }
    return entries;
  }

  public static LogEntryProto configuration(long term, long index, List<RaftPeer> voters) {
    return LogEntryProto.newBuilder()
        .setTerm(term)
        .setIndex(index)
        .setConfigurationEntry(
            RaftConfigurationProto.newBuilder().addAllPeers(ProtoUtils.toRaftPeerProtos(voters)))
        .build();
  }

  public static TermIndex at(long term, long index) {
    return TermIndex.valueOf(term, index);
  }

  public AppendEntriesRequestProto append(
      TermIndex previous, long commit, LogEntryProto... entries) {
    AppendEntriesRequestProto.Builder request =
        AppendEntriesRequestProto.newBuilder()
            .setServerRequest(header())
            .setLeaderTerm(term)
            .setLeaderCommit(commit)
            .addAllEntries(List.of(entries));
    return (previous.equals(START) ? request : request.setPreviousLog(previous.toProto())).build();
  }

  /**
   * Returns a transfer with one chunk for each file.
   *
   * @param files the contents by path within the snapshot directory
   * @param configuration the leader's current configuration
   */
  public List<InstallSnapshotRequestProto> snapshot(
      String transfer, TermIndex last, Map<String, byte[]> files, LogEntryProto configuration) {
    List<InstallSnapshotRequestProto> chunks = new ArrayList<>();
    MessageDigest md5 = MD5FileUtil.newMD5();
    files.forEach((name, content) ->
        chunks.add(
            InstallSnapshotRequestProto.newBuilder()
                .setServerRequest(header())
                .setLeaderTerm(term)
                .setLastRaftConfigurationLogEntryProto(configuration)
                .setSnapshotChunk(
                    SnapshotChunkProto.newBuilder()
                        .setRequestId(transfer)
                        .setRequestIndex(chunks.size())
                        .setTermIndex(last.toProto())
                        .setDone(chunks.size() == files.size() - 1)
                        .addFileChunks(
                            FileChunkProto.newBuilder()
                                .setFilename("sm/" + name)
                                .setTotalSize(content.length)
                                .setData(ByteString.copyFrom(content))
                                .setFileDigest(ByteString.copyFrom(md5.digest(content)))
                                .setDone(true)))
                .build()));
    return chunks;
  }

  public RequestVoteRequestProto vote(TermIndex last) {
    return RequestVoteRequestProto.newBuilder()
        .setServerRequest(header())
        .setCandidateTerm(term)
        .setCandidateLastEntry(last.toProto())
        .build();
  }

  public StartLeaderElectionRequestProto startElection(TermIndex last) {
    return StartLeaderElectionRequestProto.newBuilder()
        .setServerRequest(header())
        .setLeaderLastEntry(last.toProto())
        .build();
  }

  private RaftRpcRequestProto header() {
    return RaftRpcRequestProto.newBuilder()
        .setRequestorId(id.toByteString())
        .setReplyId(to.getPeerId().toByteString())
        .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(to.getGroupId()))
        .build();
  }
}
