package io.leasehold.raft.simulation;

import io.leasehold.raft.internal.remote.Address;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** How the remote clients of one run reach the members: seeds, name lookups and a load balancer. */
final class Routes {

  private static final Address NAME = new Address("name", 2);
  private static final Address BALANCER = new Address("balancer", 2);
  private static final Address STALE = new Address("stale", 2);

  final boolean discovery;

  /** The time before a connection's first request, as for a TLS handshake. */
  final long handshakeNanos;

  /** How the client ports use CPU time. Set it before the first connection. */
  PortCpu.Model model = PortCpu.Model.UNLIMITED;

  /** The number of handshakes that have reached a member with limited CPU time. */
  int opened;

  private final Map<SimulatedPort, PortCpu> cpus = new HashMap<>();
  private final SimulatedGroup group;
  private final Seed seed;
  private int connections;

  enum Seed {
    DIRECT,
    /** One name for all members, which also lists an address that no longer responds. */
    DNS,
    /** A round-robin TCP load balancer without health checks. */
    BALANCER,
    /** A balancer that picks at random, in front of members that are not reachable otherwise. */
    GATEWAY
  }

  Routes(SimulatedGroup group, Seed seed, boolean discovery, long handshakeNanos) {
    this.group = group;
    this.seed = seed;
    this.discovery = discovery;
    this.handshakeNanos = handshakeNanos;
  }

  PortCpu cpu(SimulatedPort port) {
    if (model == PortCpu.Model.QUARTER_CORE) {
      port.logCost = batch -> appendEverywhere(port, batch.commands().size());
    }
    return cpus.computeIfAbsent(port, _ -> new PortCpu(group.world(), model));
  }

  /** Charges every member, and completes when the proposer has paid. */
  private CompletableFuture<Void> appendEverywhere(SimulatedPort proposer, int commands) {
    CompletableFuture<Void> paid = new CompletableFuture<>();
    for (String member : group.members()) {
      SimulatedPort port = group.port(member);
      Runnable then =
          () -> cpu(port).core.afterTurn(() -> port.process().execute(() -> paid.complete(null)));
      cpu(port).core.append(commands, port == proposer ? then : () -> {});
    }
    return paid;
  }

  List<Address> seeds() {
    return switch (seed) {
      case DIRECT -> members().toList();
      case DNS -> List.of(NAME);
      case BALANCER, GATEWAY -> List.of(BALANCER);
    };
  }

  private Stream<Address> members() {
    return group.members().stream().map(SimulatedDialer::address);
  }

  List<Address> resolve(Address address) {
    return address.equals(NAME)
        ? Stream.concat(members(), Stream.of(STALE)).toList()
        : List.of(address);
  }

  /** Returns the member that a new connection reaches; empty if its packets are dropped. */
  Optional<String> route(Address address) {
    List<String> members = group.members();
    if (address.equals(BALANCER)) {
      int next = seed == Seed.GATEWAY ? group.world().random().nextInt(1 << 20) : connections++;
      return Optional.of(members.get(next % members.size()));
    }
    return Optional.of(address.host()).filter(members::contains).filter(_ -> seed != Seed.GATEWAY);
  }
}
