package io.leasehold.store.member.port.clients;

import io.leasehold.store.Member;
import io.leasehold.store.StoreStatus;
import io.leasehold.store.protocol.proto.ClientProtos.Endpoint;
import io.leasehold.store.protocol.proto.ClientProtos.Response;
import io.leasehold.store.protocol.proto.ClientProtos.Topology;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.Collection;
import java.util.function.IntSupplier;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/**
 * Keeps the clients' view of the cluster current. A client learns of an election with its next
 * response unless it waits for a leader, so that idle clients do not slow the election down.
 * Confined to the port's thread.
 */
final class TopologyFeed {

  static final Duration POLL_INTERVAL = Duration.ofMillis(500);

  /** With fewer clients than this, reconnects are not spread over time. */
  private static final int SPREAD_CLIENTS_MIN = 32;

  private static final int SPREAD_MILLIS_PER_CLIENT = 16;

  private final PortContext port;
  private final Collection<Outbound> clients;
  private final IntSupplier inUse;
  private final Runnable onPoll;
  private Topology topology = Topology.getDefaultInstance();
  private Timer.Cancellable poll = () -> {};
  private long version;

  /** The number of clients within a factor of two, so that the topology rarely changes. */
  private int roundedClients;

  /**
   * @param clients a live view of the connected clients
   * @param inUse their number without the standbys
   */
  TopologyFeed(PortContext port, Collection<Outbound> clients, IntSupplier inUse, Runnable onPoll) {
    this.port = port;
    this.clients = clients;
    this.inUse = inUse;
    this.onPoll = onPoll;
  }

  /**
   * Reads the topology now, and periodically while there are clients.
   *
   * @param leaderReady announces even an unchanged topology, which ends the clients' backoff
   */
  void refresh(boolean leaderReady) {
    poll.cancel();
    poll =
        port.timer()
            .schedule(
                POLL_INTERVAL,
                () -> {
                  if (!clients.isEmpty()) {
                    refresh(false);
                  }
                });
    onPoll.run();
    Topology next = read(port.backend().status());
    if (leaderReady || !next.equals(topology)) {
      boolean toAll =
          !next.getMembersList().equals(topology.getMembersList())
              || next.getReconnectSpreadMillis() > topology.getReconnectSpreadMillis();
      topology = next;
      version++;
      clients.stream().filter(out -> toAll || out.awaitsLeader).forEach(this::push);
    }
  }

  /** Sends the topology unless the client has it. */
  void push(Outbound out) {
    if (out.topologyVersion != version) {
      out.send(Response.newBuilder().setTopology(latestFor(out)).build());
    }
  }

  void askToMove(Outbound out) {
    out.draining = true;
    out.send(Response.newBuilder().setTopology(latestFor(out)).build());
  }

  /** Returns the topology, which the caller must send to the client. */
  Topology latestFor(Outbound out) {
    out.topologyVersion = version;
    out.awaitsLeader = !topology.getNotReady().isEmpty();
    return out.draining ? topology.toBuilder().setDraining(true).build() : topology;
  }

  private Topology read(StoreStatus status) {
    int count = inUse.getAsInt();
    if (count >= 2 * roundedClients || count < roundedClients / 2) {
      roundedClients = Integer.highestOneBit(count);
    }
    Topology.Builder next =
        Topology.newBuilder()
            .setClusterId(port.backend().clusterId().orElse(""))
            .setVoters(status.members().size() - status.listeners().size())
            .setReconnectSpreadMillis(
                roundedClients < SPREAD_CLIENTS_MIN
                    ? 0
                    : roundedClients * SPREAD_MILLIS_PER_CLIENT);
    for (Member member : status.members()) {
      port.backend()
          .clientAddress(member.id())
          .ifPresent(address -> next.addMembers(endpoint(member, address)));
    }
    status
        .leader()
        .ifPresentOrElse(
            next::setLeader,
            () -> next.setNotReady("member " + status.node() + " knows no leader"));
    status.failure().or(status::waitsFor).ifPresent(next::setNotReady);
    return next.build();
  }

  private Endpoint endpoint(Member member, String address) {
    Endpoint.Builder endpoint = Endpoint.newBuilder().setMember(member.id()).setAddress(address);
    port.backend()
        .lastReached(member)
        .ifPresent(ip -> endpoint.setIp(ByteString.copyFrom(ip.getAddress())));
    return endpoint.build();
  }
}
