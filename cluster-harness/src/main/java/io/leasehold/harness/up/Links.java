package io.leasehold.harness.up;

import io.leasehold.harness.chaos.relay.LinkCondition;
import io.leasehold.harness.chaos.relay.Relay;
import io.leasehold.server.HostPort;
import io.leasehold.store.Member;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Routes the connections between nodes through relays in this process, so that a node can be
 * partitioned from the others. Thread-safe.
 */
final class Links implements AutoCloseable {

  private static final LinkCondition STALLED = LinkCondition.parse("stall both");

  private final Map<Link, Relay> relays = new LinkedHashMap<>();
  private final Set<String> partitioned = ConcurrentHashMap.newKeySet();
  private final Ports ports;

  private record Link(String from, String to) {}

  private Links(Ports ports) {
    this.ports = ports;
  }

  /** Opens a link from each node to each other one. */
  static Links open(Ports ports) {
    Links links = new Links(ports);
    try {
      for (int from = 0; from < ports.nodes(); from++) {
        for (int to = 0; to < ports.nodes(); to++) {
          if (from != to) {
            links.relays.put(
                new Link(id(from), id(to)),
                Relay.open(at(ports.link(from, to)), at(ports.member(to))));
          }
        }
      }
      return links;
    } catch (IOException e) {
      links.close();
      throw new UncheckedIOException("cannot open the links between the nodes", e);
    }
  }

  private static InetSocketAddress at(int port) {
    return new InetSocketAddress(HostPort.LOOPBACK, port);
  }

  /** Returns the id of the node with a zero-based index. */
  static String id(int node) {
    return "n" + (node + 1);
  }

  /** Returns a node's member list, in which its peers have the addresses of their relays. */
  List<Member> membersFor(int node) {
    List<Member> members = new ArrayList<>();
    for (int to = 0; to < ports.nodes(); to++) {
      int port = to == node ? ports.member(to) : ports.link(node, to);
      members.add(new Member(id(to), HostPort.LOOPBACK, port));
    }
    return members;
  }

  /** Partitions a node by stalling its traffic in both directions. Idempotent. */
  void cut(String node) {
    if (partitioned.add(node)) {
      relays.forEach((link, relay) -> {
        if (link.from().equals(node) || link.to().equals(node)) {
          relay.impose(node, STALLED);
        }
      });
    }
  }

  /** Ends a node's partition. Idempotent. */
  void heal(String node) {
    if (partitioned.remove(node)) {
      relays.values().forEach(relay -> relay.lift(node));
    }
  }

  boolean isCutOff(String node) {
    return partitioned.contains(node);
  }

  @Override
  public void close() {
    relays.values().forEach(Relay::close);
  }
}
