package io.leasehold.harness.up;

import io.leasehold.harness.process.FreePorts;
import io.leasehold.server.HostPort;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/**
 * The ports that a cluster keeps across restarts. Each node has a Raft port, an HTTP port, and a
 * relay port for the link from each other node.
 *
 * @param nodes the node count
 * @param all the Raft ports, then the HTTP ports, then the relay ports
 */
record Ports(int nodes, List<Integer> all) {

  Ports {
    all = List.copyOf(all);
    if (nodes < 1 || all.size() != count(nodes)) {
      throw new IllegalArgumentException(
          all.size() + " ports do not match a node count of " + nodes);
    }
  }

  /** Finds free ports for a new cluster. */
  static Ports find(int nodes) {
    return new Ports(nodes, FreePorts.find(count(nodes)));
  }

  private static int count(int nodes) {
    return nodes * (nodes + 1);
  }

  /** Returns these ports, with free ones replacing any that are now in use. */
  Ports stillFree() {
    List<Integer> taken = all.stream().filter(port -> !isFree(port)).toList();
    if (taken.isEmpty()) {
      return this;
    }
    Iterator<Integer> others =
        FreePorts.find(taken.size() + all.size()).stream()
            .filter(port -> !all.contains(port))
            .iterator();
    List<Integer> kept = new ArrayList<>(all);
    kept.replaceAll(port -> taken.contains(port) ? others.next() : port);
    return new Ports(nodes, kept);
  }

  /** Returns the Raft port of the node with a zero-based index. */
  int member(int node) {
    return all.get(node);
  }

  /** Returns the HTTP port of the node with a zero-based index. */
  int http(int node) {
    return all.get(nodes + node);
  }

  /** Returns the port of the relay from one node to another. */
  int link(int from, int to) {
    return all.get(2 * nodes + from * (nodes - 1) + (to > from ? to - 1 : to));
  }

  private static boolean isFree(int port) {
    try (ServerSocket socket = new ServerSocket()) {
      socket.setReuseAddress(true);
      socket.bind(new InetSocketAddress(HostPort.LOOPBACK, port));
      return true;
    } catch (IOException _) {
      return false;
    }
  }
}
