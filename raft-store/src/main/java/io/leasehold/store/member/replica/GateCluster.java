package io.leasehold.store.member.replica;

import io.leasehold.store.member.connections.MemberFailures;
import io.leasehold.store.member.patches.replication.LogAppenders;
import io.leasehold.store.member.peers.ConfiguredMember;
import io.leasehold.store.member.peers.MemberLink;
import io.leasehold.store.member.peers.PeerInfo;
import io.leasehold.store.member.peers.Roster;
import io.leasehold.store.member.ratis.LeaderStamp;
import io.leasehold.store.member.ratis.LeaseStateMachine;
import io.leasehold.store.member.ratis.LocalServer;
import io.leasehold.store.member.ratis.Proposer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Connects the {@link GateOpener} to a replica. */
record GateCluster(
    LocalServer local,
    Roster roster,
    LeaseStateMachine stateMachine,
    Proposer proposer,
    LogAppenders appenders)
    implements GateOpener.Cluster {

  /** Allows for a cold JVM's first handshake. */
  private static final Duration RESPONSE_LIMIT = Duration.ofSeconds(3);

  @Override
  public boolean isGateOpen() {
    return stateMachine.isGateOpen();
  }

  /**
   * A node that is being added is a follower before it is in the roster. A replaced one remains a
   * follower until the joint configuration has ended.
   */
  @Override
  public boolean mayOpen() {
    return local.isReady()
        && others().stream()
            .map(ConfiguredMember::peer)
            .toList()
            .containsAll(appenders.followers());
  }

  @Override
  public List<ConfiguredMember> others() {
    return roster.configuredOthers();
  }

  /** A link reports a member as down until it has reconnected, so a new one confirms that. */
  @Override
  public CompletableFuture<PeerInfo> ask(ConfiguredMember member, boolean urgent) {
    return roster
        .link(member.member().id())
        .map(link -> link.fetchInfo(RESPONSE_LIMIT))
        .orElseGet(() -> askOverNewLink(member))
        .exceptionallyCompose(failure ->
            urgent && MemberFailures.isDown(failure)
                ? askOverNewLink(member)
                : CompletableFuture.failedFuture(failure));
  }

  private CompletableFuture<PeerInfo> askOverNewLink(ConfiguredMember member) {
    MemberLink link = roster.connect(member.member());
    return link.fetchInfo(RESPONSE_LIMIT).whenComplete((_, _) -> link.disconnect());
  }

  @Override
  public boolean passGate() {
    return stateMachine.passGate();
  }

  @Override
  public CompletableFuture<?> open() {
    return proposer
        .proposeHere(LeaderStamp.OPEN_GATE)
        .thenAccept(reply -> appenders.tellCommitOnRequest(reply.index()));
  }
}
