package io.leasehold.store.member.ratis;

import io.leasehold.store.member.storage.PeerIdentity;
import io.leasehold.store.protocol.proto.ReadIndexRequestProto;
import io.leasehold.store.protocol.proto.ReadIndexResponseProto;
import java.util.HashSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongConsumer;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;

/**
 * Connects {@link ReadIndex} to the local server, and carries its requests between members.
 * Thread-safe; takes none of Ratis' locks.
 *
 * @param self this member's peer id
 */
public record ReadIndexCalls(
    String self, LocalServer server, LeaseStateMachine stateMachine, Proposer proposer)
    implements ReadIndex.Group {

  @Override
  public long term() {
    return server.term();
  }

  /**
   * A leader has no entry of a later term than its own. So a member that leads after it has applied
   * an entry, and is afterwards still in that entry's term, is the leader of that term.
   */
  @Override
  public Optional<ReadIndex.Lead> lead() {
    long term = stateMachine.getLastAppliedTermIndex().getTerm();
    if (!server.acceptsBatches()) {
      return Optional.empty();
    }
    long index = server.ownCommittedIndex();
    RaftConfiguration members = server.division().getRaftConf();
    OptionalLong leaseTime = stateMachine.clock().tick();
    if (index < 0
        || leaseTime.isEmpty()
        || !members.getPreviousPeers().isEmpty()
        || server.term() != term) {
      return Optional.empty();
    }
    Set<String> voters = new HashSet<>();
    members.getCurrentPeers().forEach(peer -> voters.add(peer.getId().toString()));
    return Optional.of(
        new ReadIndex.Lead(new ReadIndex.Commit(term, index, leaseTime.getAsLong()), voters));
  }

  @Override
  public CompletionStage<Long> askTerm(String voter) {
    return ask(PeerIdentity.nameOf(RaftPeerId.valueOf(voter)), server.term(), false)
        .thenApply(response -> {
          if (!response.getPeer().equals(voter)) {
            throw ReadIndex.failure("another peer has responded");
          }
          return response.getTerm();
        });
  }

  @Override
  public CompletionStage<ReadIndex.Commit> askLeader(long ownTerm) {
    return CompletableFuture.completedFuture(server.leader())
        .thenCompose(leader ->
            ask(leader.orElseThrow(() -> ReadIndex.failure("no leader is known")), ownTerm, true))
        .thenApply(it -> new ReadIndex.Commit(it.getTerm(), it.getIndex(), it.getLeaseTimeNanos()));
  }

  private CompletionStage<ReadIndexResponseProto> ask(
      String member, long term, boolean wantsIndex) {
    ReadIndexRequestProto request =
        ReadIndexRequestProto.newBuilder()
            .setPeer(self)
            .setTerm(term)
            .setWantsIndex(wantsIndex)
            .build();
    return proposer
        .query(member, Message.valueOf(request.toByteString()))
        .thenApply(ReadIndexCalls::decode);
  }

  private static ReadIndexResponseProto decode(RaftClientReply reply) {
    if (!reply.isSuccess() || reply.getMessage().getContent().isEmpty()) {
      throw ReadIndex.failure("the member has declined");
    }
    try {
      return ReadIndexResponseProto.parseFrom(reply.getMessage().getContent());
    } catch (InvalidProtocolBufferException e) {
      throw ReadIndex.failure("the response is malformed: " + e.getMessage());
    }
  }

  /**
   * Responds to another member's request.
   *
   * @param tellCommit sends the followers a commit index, for which that member will wait
   */
  public CompletableFuture<Message> respond(
      Message message, ReadIndex reads, LongConsumer tellCommit) {
    ReadIndexRequestProto request;
    try {
      request = ReadIndexRequestProto.parseFrom(message.getContent());
    } catch (InvalidProtocolBufferException _) {
      return CompletableFuture.completedFuture(Message.EMPTY);
    }
    if (!request.getWantsIndex()) {
      return CompletableFuture.completedFuture(encode(new ReadIndex.Commit(server.term(), 0, 0)));
    }
    return reads
        .confirmFor(request.getPeer(), request.getTerm())
        .thenApply(commit -> {
          tellCommit.accept(commit.index());
          return encode(commit);
        })
        .exceptionally(_ -> Message.EMPTY)
        .toCompletableFuture();
  }

  private Message encode(ReadIndex.Commit commit) {
    return Message.valueOf(
        ReadIndexResponseProto.newBuilder()
            .setPeer(self)
            .setTerm(commit.term())
            .setIndex(commit.index())
            .setLeaseTimeNanos(commit.leaseTimeNanos())
            .build()
            .toByteString());
  }
}
