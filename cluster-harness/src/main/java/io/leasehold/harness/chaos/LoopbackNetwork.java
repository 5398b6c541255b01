package io.leasehold.harness.chaos;

import io.leasehold.harness.chaos.relay.LinkCondition;
import io.leasehold.harness.chaos.relay.Relay;
import io.leasehold.harness.process.FreePorts;
import io.leasehold.store.Member;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A loopback network with a TCP relay in each link, which needs no privileges. Relays forward
 * bytes, so they can delay, stall or reset a connection but cannot drop packets.
 */
final class LoopbackNetwork implements Network {

  private final Map<String, Member> members = new LinkedHashMap<>();
  private final Map<String, Member> clientPorts = new LinkedHashMap<>();
  private final Map<String, Member> httpPorts = new LinkedHashMap<>();
  private final Map<Link, Relay> relays = new LinkedHashMap<>();
  private final String why;
  private @Nullable Balancer balancer;
  private int disturbances;

  /** A directed link from the connecting node to the listening node. */
  private record Link(String from, String to, int port) {
    boolean touches(String node) {
      return from.equals(node) || to.equals(node);
    }
  }

  private LoopbackNetwork(String why) {
    this.why = why;
  }

  /**
   * Opens the network.
   *
   * @param balanced whether clients reach the members only through a {@link Balancer}
   * @param why the reason why network namespaces are not used
   */
  static LoopbackNetwork open(
      List<String> nodes, List<String> clients, boolean balanced, String why) throws IOException {
    LoopbackNetwork network = new LoopbackNetwork(why);
    try {
      network.build(nodes, clients);
      if (balanced) {
        network.openBalancer(clients);
      }
    } catch (IOException e) {
      network.close();
      throw e;
    }
    return network;
  }

  private void build(List<String> nodes, List<String> clients) throws IOException {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    Iterator<Integer> ports = FreePorts.find(3 * nodes.size()).iterator();
    for (String node : nodes) {
      members.put(node, new Member(node, loopback.getHostAddress(), ports.next()));
      clientPorts.put(node, new Member(node, loopback.getHostAddress(), ports.next()));
      httpPorts.put(node, new Member(node, loopback.getHostAddress(), ports.next()));
    }
    openRelays(nodes, members.values());
    openRelays(clients, clientPorts.values());
    openRelays(clients, httpPorts.values());
  }

  private void openBalancer(List<String> clients) throws IOException {
    balancer = new Balancer();
    for (String client : clients) {
      balancer.addClient(client, relayed(client, clientPorts.values()));
    }
    for (Member member : clientPorts.values()) {
      balancer.addMember(member);
    }
  }

  private void openRelays(List<String> sources, Collection<Member> targets) throws IOException {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    for (String from : sources) {
      for (Member to : targets) {
        if (!to.id().equals(from)) {
          relays.put(
              new Link(from, to.id(), to.port()),
              Relay.open(
                  new InetSocketAddress(loopback, 0), new InetSocketAddress(loopback, to.port())));
        }
      }
    }
  }

  @Override
  public String means() {
    return "loopback with a relay in each link (" + why + ")";
  }

  @Override
  public List<Member> members(String node) {
    return relayed(node, members.values());
  }

  @Override
  public Member clientPort(String member) {
    return Objects.requireNonNull(clientPorts.get(member));
  }

  @Override
  public List<Member> seeds(String client) {
    return balancer == null
        ? relayed(client, clientPorts.values())
        : List.of(balancer.addressOf(client));
  }

  @Override
  public Optional<String> advertisedAddress(String member) {
    return Optional.ofNullable(balancer).map(it -> it.addressOf(member).address());
  }

  @Override
  public Member httpPort(String member) {
    return Objects.requireNonNull(httpPorts.get(member));
  }

  @Override
  public List<Member> httpBackends(String client) {
    return relayed(client, httpPorts.values());
  }

  @Override
  public boolean allowsDiscovery() {
    return balancer != null;
  }

  private List<Member> relayed(String node, Collection<Member> targets) {
    List<Member> seen = new ArrayList<>();
    for (Member member : targets) {
      Relay relay = relays.get(new Link(node, member.id(), member.port()));
      seen.add(relay == null ? member : new Member(member.id(), member.host(), relay.port()));
    }
    return seen;
  }

  @Override
  public List<String> prefix(String node) {
    return List.of();
  }

  @Override
  public Undo cut(String node, String direction, boolean reset) {
    return cutLinks(link -> link.touches(node), node, direction, reset);
  }

  @Override
  public Undo cutLink(String client, String member, String direction, boolean reset) {
    return cutLinks(link -> link.touches(client) && link.touches(member), client, direction, reset);
  }

  private Undo cutLinks(Predicate<Link> affected, String node, String direction, boolean reset) {
    String key = nextKey();
    relays.forEach((link, relay) -> {
      if (affected.test(link)) {
        relay.impose(
            key,
            LinkCondition.parse(
                reset ? "refuse" : "stall " + linkDirection(link, node, direction)));
      }
    });
    return () -> relays.values().forEach(relay -> relay.lift(key));
  }

  /** Converts a direction relative to the node (in, out) to one relative to the link. */
  private static String linkDirection(Link link, String node, String direction) {
    if (direction.equals("both")) {
      return "both";
    }
    return direction.equals("in") == link.to().equals(node) ? "forward" : "backward";
  }

  @Override
  public Undo slow(String node, String rate) {
    long bits = Long.parseLong(rate.replace("kbit", "000").replace("mbit", "000000"));
    return impose(node, LinkCondition.parse("rate " + bits / 8));
  }

  @Override
  public Undo lose(String node, String probability) throws FaultNotPossibleException {
    throw new FaultNotPossibleException(why);
  }

  @Override
  public Undo delay(String node, String how) {
    Undo lift = impose(node, LinkCondition.parse(how));
    return () -> {
      lift.undo();
      touching(node).forEach(Relay::halfClose);
    };
  }

  private Undo impose(String node, LinkCondition condition) {
    String key = nextKey();
    touching(node).forEach(relay -> relay.impose(key, condition));
    return () -> touching(node).forEach(relay -> relay.lift(key));
  }

  private List<Relay> touching(String node) {
    return relays.entrySet().stream()
        .filter(entry -> entry.getKey().touches(node))
        .map(Map.Entry::getValue)
        .toList();
  }

  private String nextKey() {
    return "d" + ++disturbances;
  }

  @Override
  public void close() {
    if (balancer != null) {
      balancer.close();
    }
    relays.values().forEach(Relay::close);
  }
}
