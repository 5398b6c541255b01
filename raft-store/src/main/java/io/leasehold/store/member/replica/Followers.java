package io.leasehold.store.member.replica;

import io.leasehold.store.Member;
import io.leasehold.store.member.health.Fitness;
import io.leasehold.store.member.health.SlowLeaderDetector;
import io.leasehold.store.member.membership.PeerPolls;
import io.leasehold.store.member.patches.election.LeaderWatch;
import io.leasehold.store.member.peers.LeaderWait;
import io.leasehold.store.member.peers.Roster;
import io.leasehold.store.member.ratis.LocalServer;
import io.leasehold.store.member.ratis.Proposer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * Implements {@link SlowLeaderDetector}'s cluster with the local server and real connections.
 *
 * @param heard receives the members' reports, on any thread
 */
public record Followers(
    LocalServer local,
    Roster roster,
    Fitness fitness,
    Supplier<Duration> commitTimes,
    Proposer proposer,
    PeerPolls polls,
    LeaderWatch watch,
    BiConsumer<String, Optional<LeaderWait>> heard)
    implements SlowLeaderDetector.Cluster {

  @Override
  public long term() {
    return local.term();
  }

  @Override
  public Optional<String> leader() {
    return local.leader();
  }

  @Override
  public List<String> voters() {
    return roster.voters().stream().map(Member::id).toList();
  }

  @Override
  public boolean isFit() {
    return fitness.isFit();
  }

  @Override
  public Duration commitTime() {
    return commitTimes.get();
  }

  @Override
  public void probe(String leader) {
    proposer.probe(leader);
  }

  @Override
  public void exchangeReports(String member) {
    var _ = polls.askWait(member).thenAccept(wait -> heard.accept(member, wait));
  }

  @Override
  public void campaign(String leader) {
    watch.replace(leader);
  }
}
