package io.leasehold.pekko;

import io.leasehold.LeaseInspector;
import io.leasehold.LeaseStatus;
import io.leasehold.memory.InMemoryCluster;
import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Actor systems on the nodes of one cluster, in virtual time. Closing terminates them all. */
final class PekkoNodes implements AutoCloseable {

  static final Duration TTL = Duration.ofMinutes(2);
  static final Duration WAIT = Duration.ofSeconds(1);
  static final String A = "shop@10.0.0.1:17355";
  static final String B = "shop@10.0.0.2:17355";

  private final VirtualTime time = new VirtualTime();
  private final InMemoryCluster cluster = InMemoryCluster.onVirtualTime(time);
  private final List<PekkoNode> started = new ArrayList<>();

  VirtualTime time() {
    return time;
  }

  InMemoryCluster cluster() {
    return cluster;
  }

  PekkoNode start(String name) {
    return start(name, "");
  }

  PekkoNode start(String name, String config) {
    PekkoNode node = PekkoNode.start(cluster.node(name), config);
    started.add(node);
    return node;
  }

  Optional<LeaseStatus> stored(String name) {
    LeaseInspector inspector = cluster.node("observer").inspector();
    return inspector.find(name).toCompletableFuture().join();
  }

  @Override
  public void close() {
    started.forEach(PekkoNode::close);
  }
}
