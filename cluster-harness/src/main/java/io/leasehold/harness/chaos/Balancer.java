package io.leasehold.harness.chaos;

import io.leasehold.harness.chaos.relay.LinkCondition;
import io.leasehold.harness.chaos.relay.Relay;
import io.leasehold.store.Member;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A round-robin TCP balancer on loopback, without health checks. Each client has its own frontend,
 * so that faults can target its links. All frontends share one rotation, so a client that
 * reconnects may get the same member again. Confined to one thread.
 */
final class Balancer implements AutoCloseable {

  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

  private final AtomicInteger rotation = new AtomicInteger();
  private final Map<String, Member> addresses = new HashMap<>();
  private final List<Relay> relays = new ArrayList<>();

  /** Opens a client's frontend, which forwards to the members as that client reaches them. */
  void addClient(String client, List<Member> backends) throws IOException {
    List<InetSocketAddress> targets =
        backends.stream().map(member -> new InetSocketAddress(LOOPBACK, member.port())).toList();
    register(
        client,
        Relay.open(
            new InetSocketAddress(LOOPBACK, 0),
            () -> targets.get(Math.floorMod(rotation.getAndIncrement(), targets.size()))));
  }

  /** Gives a member an address that resets every connection, like one behind a firewall. */
  void addMember(Member member) throws IOException {
    Relay firewall =
        Relay.open(
            new InetSocketAddress(LOOPBACK, 0), new InetSocketAddress(LOOPBACK, member.port()));
    firewall.impose("firewall", LinkCondition.parse("refuse"));
    register(member.id(), firewall);
  }

  private void register(String id, Relay relay) {
    relays.add(relay);
    addresses.put(id, new Member(id, LOOPBACK.getHostAddress(), relay.port()));
  }

  /** Returns a client's frontend, or a member's unreachable address. */
  Member addressOf(String id) {
    return Objects.requireNonNull(addresses.get(id), id);
  }

  @Override
  public void close() {
    relays.forEach(Relay::close);
  }
}
