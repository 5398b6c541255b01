package io.leasehold.store.workaround;

import io.leasehold.concurrent.Threads;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.RaftServerProtocol;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.ProtoUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** This node's own Raft server, as far as elections go. Safe for many threads. */
public final class ElectionTrigger implements LeaderWatch.Server {

  private static final Logger LOG = LoggerFactory.getLogger(ElectionTrigger.class);

  /** How long another member may take to say where its log ends. */
  private static final Duration ASK_LIMIT = Duration.ofMillis(50);

  private final ServerView server;
  private final Function<String, RaftPeerId> peers;

  public ElectionTrigger(ServerView server, Function<String, RaftPeerId> peers) {
    this.server = server;
    this.peers = peers;
  }

  @Override
  public long term() {
    return server.term();
  }

  @Override
  public Optional<String> leader() {
    return server.leader();
  }

  @Override
  public long entriesToApply() {
    return server.entriesToApply();
  }

  /**
   * Stands for election at once, as Ratis does when a leader that hands over asks for it; here
   * nobody can ask any more. No effect unless this server still follows that leader. On a thread of
   * its own, as it waits for appends that have begun.
   */
  @Override
  public void campaign(String goneLeader) {
    RaftServer.Division self = server.division();
    requestCampaign(self.getRaftServer(), peers.apply(goneLeader), self.getId());
  }

  /** Whoever stands does so in a later term, in which this server does not lead any more. */
  public void requestCampaign(String other) {
    RaftServer.Division self = server.division();
    requestCampaign(self.getRaftServer().getServerRpc(), self.getId(), peers.apply(other));
  }

  private void requestCampaign(RaftServerProtocol asked, RaftPeerId leader, RaftPeerId candidate) {

    TermIndex last = server.lastEntry();
    if (last == null) {
      return;
    }
    StartLeaderElectionRequestProto request =
        StartLeaderElectionRequestProto.newBuilder()
            .setServerRequest(between(leader, candidate))
            .setLeaderLastEntry(last.toProto())
            .build();
    inBackground(
        "leasehold-stand",
        () -> {
          try {
            boolean stands = asked.startLeaderElection(request).getServerReply().getSuccess();
            LOG.debug("{} starts an election: {}", candidate, stands);
          } catch (IOException | RuntimeException e) {
            LOG.info("{} cannot start an election now", candidate, e);
          }
        });
  }

  private RaftRpcRequestProto.Builder between(RaftPeerId from, RaftPeerId to) {
    return RaftRpcRequestProto.newBuilder()
        .setRequestorId(from.toByteString())
        .setReplyId(to.toByteString())
        .setRaftGroupId(
            ProtoUtils.toRaftGroupIdProtoBuilder(server.division().getMemberId().getGroupId()));
  }

  /**
   * By asking for a vote as before an election, with an empty log: that is refused and changes
   * nothing, and the refusal says where the other's log ends. Each on a thread of its own, as it
   * waits for the answer.
   */
  @Override
  public CompletableFuture<Boolean> wouldLose(List<String> others) {
    RaftServer.Division self = server.division();
    TermIndex last = server.lastEntry();
    CompletableFuture<Boolean> loses = new CompletableFuture<>();
    if (last == null || others.isEmpty()) {
      loses.complete(last == null);
      return loses;
    }
    int members = others.size() + 2; // this one and the leader that is gone
    AtomicInteger votes = new AtomicInteger(1 + others.size());
    AtomicInteger unanswered = new AtomicInteger(others.size());
    for (String other : others) {
      inBackground(
          "leasehold-ask-" + other,
          () -> {
            if (refusesVote(self, other, last) && votes.decrementAndGet() <= members / 2) {
              loses.complete(true);
            }
            if (unanswered.decrementAndGet() == 0) {
              loses.complete(false);
            }
          });
    }
    return loses.completeOnTimeout(false, ASK_LIMIT.toMillis(), TimeUnit.MILLISECONDS);
  }

  private static void inBackground(String name, Runnable task) {
    Threads.daemon(name, task).start();
  }

  /** Whether its log is newer, or its term: then it has voted already, maybe for itself. */
  private boolean refusesVote(RaftServer.Division self, String other, TermIndex last) {
    try {
      long term = self.getInfo().getCurrentTerm();
      RequestVoteRequestProto question =
          RequestVoteRequestProto.newBuilder()
              .setServerRequest(between(self.getId(), peers.apply(other)))
              .setCandidateTerm(term)
              .setCandidateLastEntry(TermIndex.valueOf(0, 0).toProto())
              .setPreVote(true)
              .build();
      RequestVoteReplyProto answer = self.getRaftServer().getServerRpc().requestVote(question);
      return answer.getTerm() > term
          || (answer.hasLastEntry()
              && TermIndex.valueOf(answer.getLastEntry()).compareTo(last) > 0);
    } catch (IOException | RuntimeException e) {
      LOG.debug("Cannot fetch the last log entry of member {}", other, e);
      return false;
    }
  }
}
