package io.leasehold.store.member.patches.election;

import io.leasehold.internal.concurrent.Threads;
import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.store.member.patches.ServerView;
import io.leasehold.store.member.patches.replication.PeerTimers;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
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

/** Starts elections without waiting for the election timeout. Thread-safe. */
public record ElectionTrigger(
    ServerView server, Function<String, RaftPeerId> peers, PeerTimers timers)
    implements LeaderWatch.Server {

  private static final QueuedLogger LOG = QueuedLogger.of(ElectionTrigger.class);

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
   * Sends this server the election request of a leadership transfer, in the dead leader's name. Has
   * no effect if the leader has changed. Runs in the background because it waits for pending
   * appends.
   */
  @Override
  public void campaign(String goneLeader) {
    RaftServer.Division self = server.division();
    requestCampaign(self.getRaftServer(), peers.apply(goneLeader), self.getId());
  }

  /** Asks another member to campaign. Its higher term deposes this leader. */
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
        },
        () -> LOG.info("{} cannot start an election now: no thread is available", candidate));
  }

  private RaftRpcRequestProto.Builder between(RaftPeerId from, RaftPeerId to) {
    return RaftRpcRequestProto.newBuilder()
        .setRequestorId(from.toByteString())
        .setReplyId(to.toByteString())
        .setRaftGroupId(
            ProtoUtils.toRaftGroupIdProtoBuilder(server.division().getMemberId().getGroupId()));
  }

  /**
   * Sends each peer a pre-vote with an empty log. The rejection changes no term or vote, and
   * reports the peer's last entry. Each blocking request runs on its own thread.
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
    int members = others.size() + 2; // plus this node and the dead leader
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
          },
          () -> loses.complete(true)); // An election needs threads too.
    }
    return loses.completeOnTimeout(
        false, timers.lastEntryRequest().toMillis(), TimeUnit.MILLISECONDS);
  }

  @Override
  public CompletableFuture<List<String>> lagging(List<String> others) {
    RaftServer.Division self = server.division();
    TermIndex last = server.lastEntry();
    long term = term();
    List<String> lagging = new CopyOnWriteArrayList<>();
    AtomicInteger unanswered = new AtomicInteger(others.size());
    CompletableFuture<List<String>> result = new CompletableFuture<>();
    for (String other : others) {
      inBackground(
          "leasehold-ask-" + other,
          () -> {
            if (last != null
                && ask(self, other, term).filter(answer -> compare(answer, last) < 0).isPresent()) {
              lagging.add(other);
            }
            if (unanswered.decrementAndGet() == 0) {
              result.complete(lagging);
            }
          },
          () -> result.complete(List.of()));
    }
    return result;
  }

  private static void inBackground(String name, Runnable task, Runnable withoutThread) {
    if (!Threads.tryStart(Threads.daemon(name, task))) {
      withoutThread.run();
    }
  }

  /** Whether the peer has a newer log, or a newer term in which it has already voted. */
  private boolean refusesVote(RaftServer.Division self, String other, TermIndex last) {
    long term = self.getInfo().getCurrentTerm();
    return ask(self, other, term)
        .filter(answer -> answer.getTerm() > term || compare(answer, last) > 0)
        .isPresent();
  }

  private static int compare(RequestVoteReplyProto answer, TermIndex last) {
    return answer.hasLastEntry() ? TermIndex.valueOf(answer.getLastEntry()).compareTo(last) : 0;
  }

  private Optional<RequestVoteReplyProto> ask(RaftServer.Division self, String other, long term) {
    try {
      RequestVoteRequestProto question =
          RequestVoteRequestProto.newBuilder()
              .setServerRequest(between(self.getId(), peers.apply(other)))
              .setCandidateTerm(term)
              .setCandidateLastEntry(TermIndex.valueOf(0, 0).toProto())
              .setPreVote(true)
              .build();
      return Optional.of(self.getRaftServer().getServerRpc().requestVote(question));
    } catch (IOException | RuntimeException e) {
      if (PreVoteFilter.isFromNewLeader(e)) {
        // A new leader's term is later than that of the leader which this node has lost.
        return Optional.of(RequestVoteReplyProto.newBuilder().setTerm(term + 1).build());
      }
      LOG.debug("Cannot fetch the last log entry of member {}", other, e);
      return Optional.empty();
    }
  }
}
