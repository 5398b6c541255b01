package io.leasehold.store.member.replica;

import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.member.health.Fitness;
import io.leasehold.store.member.health.SlowLeaderDetector;
import io.leasehold.store.member.membership.PeerPolls;
import io.leasehold.store.member.patches.election.ElectionTrigger;
import io.leasehold.store.member.patches.election.LeaderWatch;
import io.leasehold.store.member.patches.replication.PeerTimers;
import io.leasehold.store.member.peers.LeaderWait;
import io.leasehold.store.member.peers.Roster;
import io.leasehold.store.member.peers.Routes;
import io.leasehold.store.member.ratis.ForwardedProposals;
import io.leasehold.store.member.ratis.LocalServer;
import io.leasehold.store.member.ratis.Proposer;
import io.leasehold.store.member.storage.PeerIdentity;
import io.leasehold.time.Ticker;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeerId;

/** Creates and connects the checks by which a follower replaces a dead or slow leader. */
public final class LeaderChecks {

  public final LeaderWatch watch;
  public final Fitness fitness;
  public final SlowLeaderDetector slowLeader;
  private final NodeTimer timer;

  public LeaderChecks(
      StoreConfig config,
      LocalServer local,
      Roster roster,
      Routes routes,
      PeerTimers timers,
      ElectionTrigger elections,
      Proposer proposer,
      ForwardedProposals forwarded,
      PeerPolls polls,
      Supplier<Duration> commitTime,
      Ticker ticker,
      NodeTimer timer) {
    this.timer = timer;
    MemberLinks links = new MemberLinks(roster, routes, timers);
    this.watch =
        new LeaderWatch(config.nodeId(), roster::voters, elections, links, timers, timer, ticker);
    this.fitness = new Fitness(local, ReplicaMonitor.TICK, ticker);
    Followers followers =
        new Followers(local, roster, fitness, commitTime, proposer, polls, watch, this::heard);
    this.slowLeader = new SlowLeaderDetector(config, forwarded, followers, ticker);
  }

  /** Notes whether another member waits for the leader. Thread-safe. */
  public void heard(String member, Optional<LeaderWait> wait) {
    var _ = timer.schedule(Duration.ZERO, () -> slowLeader.heard(member, wait));
  }

  public boolean isJustReplaced(RequestVoteRequestProto preVote) {
    RaftPeerId candidate = RaftPeerId.valueOf(preVote.getServerRequest().getRequestorId());
    return slowLeader.rejectsPreVoteOf(PeerIdentity.nameOf(candidate));
  }
}
