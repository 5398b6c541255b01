package io.leasehold.internal.provider;

import io.leasehold.Lease;
import io.leasehold.LeaseProvider;
import io.leasehold.contract.ContractCluster;
import io.leasehold.contract.Scene;
import io.leasehold.time.Ticker;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs the contract kit in real time on clients of one server, each behind its own proxy. Only
 * network faults can be injected; a crash is simulated by a permanent partition.
 */
final class LinkedCluster implements ContractCluster {

  private static final Duration WARM_UP_TTL = Duration.ofSeconds(30);

  private final LinkedClusters pool;
  private final Map<String, Node> nodes = new HashMap<>();

  LinkedCluster(LinkedClusters pool) {
    this.pool = pool;
  }

  /** The client and its link outlive the provider, because they are expensive to open. */
  private final class Node {

    private final CuttableLink link = CuttableLink.to(pool.port());
    private final LinkedClusters.Client client = pool.open(link.url());
    private @Nullable LeaseProvider leases;

    LeaseProvider leases() {
      LeaseProvider present = leases;
      if (present == null) {
        present = client.newLeases();
        leases = present;
      }
      return present;
    }

    void closeLeases() {
      if (leases != null) {
        leases.close();
        leases = null;
      }
    }

    void end() {
      closeLeases();
      link.close();
      client.close();
    }
  }

  private Node running(String name) {
    return nodes.computeIfAbsent(name, _ -> new Node());
  }

  @Override
  public Set<Capability> capabilities() {
    Set<Capability> capabilities =
        EnumSet.of(
            Capability.DISCONNECT,
            Capability.DEAFEN,
            Capability.CRASH,
            Capability.BLOCKING_CALLBACKS);
    capabilities.addAll(pool.extraCapabilities());
    return capabilities;
  }

  @Override
  public Optional<Boolean> isHeldInStore(String lease) {
    return Optional.of(pool.isHeld(lease));
  }

  @Override
  public LeaseProvider node(String name) {
    return running(name).leases();
  }

  @Override
  public void advance(Duration duration) {
    try {
      boolean unusedResult = new CountDownLatch(1).await(duration.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException interrupted) {
      throw new IllegalStateException("the test was interrupted", interrupted);
    }
  }

  @Override
  public Ticker time() {
    return System::nanoTime;
  }

  @Override
  public Duration ttl() {
    return pool.ttl();
  }

  @Override
  public int rounds() {
    return 20;
  }

  @Override
  public void close(String node) {
    running(node).closeLeases();
  }

  @Override
  public void disconnect(String node) {
    running(node).link.cut();
  }

  @Override
  public void deafen(String node) {
    running(node).link.deafen();
  }

  @Override
  public void reconnect(String node) {
    running(node).link.mend();
  }

  @Override
  public void crash(String name) {
    Node node = running(name);
    node.link.cut();
    nodes.remove(name);
    // Close in the background, because the partitioned node's releases have to time out.
    Thread end = new Thread(node::end, "crash");
    end.setDaemon(true);
    end.start();
  }

  /** Heals all partitions, so that the cluster is ready for another rule. */
  @Override
  public void close() {
    for (Node node : nodes.values()) {
      node.link.mend();
      node.closeLeases();
    }
    pool.returnToPool(this);
  }

  /** Connects all nodes, and acquires and releases a lease on each. */
  void warmUp() {
    Scene scene = new Scene(this);
    for (String node : List.of(Scene.N1, Scene.N2, Scene.N3)) {
      Lease lease = scene.cluster().node(node).lease(scene.settings(node).withTtl(WARM_UP_TTL));
      scene.hold(lease);
      scene.release(lease);
    }
  }

  void shutDown() {
    nodes.values().forEach(Node::end);
    nodes.clear();
  }
}
