package io.leasehold.store.member.peers;

import io.leasehold.internal.concurrent.Threads;
import io.leasehold.store.Member;
import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.store.member.patches.RaftChannels;
import io.leasehold.store.member.patches.RatisInternals;
import io.leasehold.store.member.patches.ServerView;
import io.leasehold.store.member.patches.replication.LogAppenders;
import io.leasehold.store.member.patches.replication.PeerTimers;
import io.leasehold.store.member.peers.Reconnector.Connection;
import io.leasehold.store.member.peers.Reconnector.Found;
import io.leasehold.store.member.peers.Reconnector.Search;
import io.leasehold.store.member.peers.Reconnector.State;
import io.leasehold.store.member.storage.PeerIdentity;
import io.leasehold.time.Ticker;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;

/** Implements the {@link Reconnector}'s network with the member links and Ratis' channels. */
public record PeerNetwork(
    String node,
    ServerView local,
    Roster roster,
    MemberChannels channels,
    Polls polls,
    PeerTimers timers,
    LogAppenders appenders)
    implements Reconnector.Network {

  private static final QueuedLogger LOG = QueuedLogger.of(PeerNetwork.class);

  /** This node's polls of its peers. */
  public interface Polls {
    CompletableFuture<Optional<PeerInfo>> poll(MemberLink link, Duration limit);

    PeerQuestion question();
  }

  /** Creates the reconnector that uses this network. */
  public Reconnector reconnector(Reconnector.Server server, Ticker ticker, Executor timer) {
    return new Reconnector(roster, channels.routes(), server, this, timers, ticker, timer);
  }

  @Override
  public State state(Member member, Connection connection) {
    return channel(member, connection)
        .map(channel ->
            switch (channel.getState(false)) {
              case READY -> State.READY;
              case IDLE, CONNECTING -> State.CONNECTING;
              case TRANSIENT_FAILURE, SHUTDOWN -> State.DOWN;
            })
        .orElse(State.CONNECTING);
  }

  private Optional<ManagedChannel> channel(Member member, Connection connection) {
    if (connection == Connection.REQUESTS) {
      return roster.link(member.id()).flatMap(MemberLink::currentChannel);
    }
    try {
      RaftChannels raft = RaftChannels.of(local.division(), roster.peer(member.id()));
      return Optional.of(connection == Connection.ENTRIES ? raft.entries() : raft.heartbeats());
    } catch (IOException e) {
      LOG.debug("node {} has no Raft channel to {}", node, member.id(), e);
      return Optional.empty();
    }
  }

  @Override
  public CompletableFuture<Boolean> check(Member member, Connection connection, Duration limit) {
    // The link's check is a poll, which also exchanges the members' addresses.
    Optional<CompletableFuture<Optional<PeerInfo>>> response =
        connection == Connection.REQUESTS
            ? roster.link(member.id()).map(link -> polls.poll(link, limit))
            : channel(member, connection).map(channel -> ask(member, channel, limit));
    return response
        .map(info -> info.thenApply(answer -> isFrom(member, answer)))
        .orElseGet(() -> CompletableFuture.completedFuture(false));
  }

  private CompletableFuture<Optional<PeerInfo>> ask(
      Member member, ManagedChannel channel, Duration limit) {
    return MemberChannels.ask(channel, channels.routes().pin(member), PeerQuestion.PLAIN, limit)
        .handle((answer, _) -> Optional.ofNullable(answer));
  }

  /**
   * Another node may have taken over the member's old IP address. A member that has lost its data
   * still counts, because it must be reached to be replaced.
   */
  private boolean isFrom(Member member, Optional<PeerInfo> answer) {
    PeerIdentity self = PeerIdentity.of(roster.peer(node));
    RaftGroupId group = local.division().getMemberId().getGroupId();
    return answer
        .filter(info -> info.groupId().orElse(group).equals(group))
        .map(info -> PeerIdentity.of(info.peer()))
        .filter(peer -> peer.name().equals(member.id()) && peer.isNear(self))
        .isPresent();
  }

  @Override
  public boolean sendsSnapshotTo(Member member) {
    return appenders.sendsSnapshotTo(roster.peer(member.id()));
  }

  /** Uses its own thread, because name lookups and connecting block. */
  @Override
  public CompletableFuture<Search> search(
      Member member, List<Optional<InetAddress>> candidates, Predicate<Found> accepts) {
    CompletableFuture<Search> search = new CompletableFuture<>();
    return search
        .completeAsync(
            () -> searchNow(member, candidates, accepts),
            task -> {
              if (!Threads.tryStart(Threads.daemon("leasehold-" + node + "-reconnect", task))) {
                search.complete(new Search(true, false, Optional.empty())); // inconclusive
              }
            })
        .exceptionally(failure -> {
          LOG.debug("node {} cannot search for {}", node, member.id(), failure);
          return new Search(false, false, Optional.empty());
        });
  }

  private Search searchNow(
      Member member, List<Optional<InetAddress>> candidates, Predicate<Found> accepts) {
    boolean listens = false;
    boolean responds = false;
    for (Optional<InetAddress> ip : candidates) {
      // The port probe is much cheaper than a channel, and has a much shorter timeout.
      if (PortProbe.of(member, ip, timers.portProbe()) == PortProbe.OPEN) {
        listens = true;
        Optional<Found> found = reach(member, ip);
        responds |= found.isPresent();
        if (isFrom(member, found.map(Found::response)) && accepts.test(found.orElseThrow())) {
          return new Search(true, true, found);
        }
      }
    }
    return new Search(listens, responds, Optional.empty());
  }

  private Optional<Found> reach(Member member, Optional<InetAddress> route) {
    AtomicReference<InetAddress> reached = new AtomicReference<>();
    ManagedChannel channel = channels.open(member, route, reached::set);
    try {
      // This node's description tells an empty node that the cluster exists. A stray need not know.
      PeerQuestion question = route.isEmpty() ? polls.question() : PeerQuestion.PLAIN;
      return PeerInfoService.ask(channel, question, timers.response().multipliedBy(2))
          .handle((info, _) -> Optional.ofNullable(info))
          .join()
          .flatMap(
              info -> Optional.ofNullable(reached.get()).map(ip -> new Found(route, ip, info)));
    } finally {
      channel.shutdownNow();
    }
  }

  @Override
  public void drop(Member member, Set<Connection> connections) {
    LOG.debug("node {} reconnects to {}: {}", node, member.id(), connections);
    if (connections.contains(Connection.REQUESTS)) {
      roster.link(member.id()).ifPresent(MemberLink::disconnect);
    }
    var _ = redirect(member);
    if (connections.contains(Connection.ENTRIES)) {
      RatisInternals.dropConnection(local.division(), roster.peer(member.id()));
    }
  }

  /** Makes Ratis use the saved addresses. Runs several times a second. */
  public void tick() {
    for (ConfiguredMember other : roster.configuredOthers()) {
      if (redirect(other.member())) {
        RatisInternals.dropConnection(local.division(), other.peer());
      }
    }
  }

  private boolean redirect(Member member) {
    return RatisInternals.redirect(
        local.division(), roster.peer(member.id()), channels.routes().target(member));
  }
}
