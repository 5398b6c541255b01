package io.leasehold.store.member.membership;

import io.leasehold.store.Member;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.member.patches.ServerView;
import io.leasehold.store.member.peers.PeerInfo;
import io.leasehold.store.member.peers.ReplicaCondition;
import io.leasehold.store.member.peers.Roster;
import io.leasehold.store.member.peers.Routes;
import io.leasehold.store.member.storage.NodeIdentity;
import io.leasehold.time.Ticker;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.server.RaftConfiguration;

/** Builds the {@link PeerInfo} with which this node describes itself to its peers. Thread-safe. */
record SelfReport(
    StoreConfig config,
    NodeIdentity identity,
    ServerView local,
    LongSupplier flushedIndex,
    Roster roster,
    Routes routes,
    KnownMembers known,
    PeerDiscovery search,
    ReplacementLimit replacementLimit,
    Linger linger,
    Supplier<ReplicaCondition> condition,
    Ticker ticker,
    long startNanos,
    long runId) {

  PeerInfo peerInfo() {
    if (!local.isBound()) {
      return peerInfo(-1, Optional.empty());
    }
    // Read this flag first, so that the configuration below is at least as recent.
    boolean isMember = roster.isMember();
    RaftConfiguration members = known.members();
    return peerInfo(members.getLogEntryIndex(), Optional.of(known.group(members, isMember)));
  }

  private PeerInfo peerInfo(long changedAt, Optional<RaftGroup> group) {
    return new PeerInfo(
        identity.peer(),
        config.listener(),
        changedAt,
        group,
        clientAddress(),
        search.mayBootstrap(),
        group.isPresent() && known.predecessor().isPresent(),
        replacementLimit.ages(),
        identity.proposed().map(id -> id.getUuid().toString()).orElse(""),
        condition.get(),
        routes.connected(),
        new PeerInfo.Run(
            runId,
            Duration.ofNanos(ticker.nanos() - startNanos),
            group.isPresent() ? flushedIndex.getAsLong() : -1,
            linger.work()));
  }

  Optional<String> clientAddress() {
    Member self = config.self();
    return config
        .clientPort()
        .map(port ->
            port.advertisedAddress()
                .orElseGet(() -> new Member(self.id(), self.host(), port.port()).address()));
  }
}
