package io.leasehold.raft;

import static org.awaitility.Awaitility.await;

import io.leasehold.LeaseProvider;
import io.leasehold.contract.ContractCluster;
import io.leasehold.raft.internal.meters.ClientMetrics;
import io.leasehold.raft.internal.runtime.CallbackExecutor;
import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.raft.internal.runtime.WorkerThreads;
import io.leasehold.raft.internal.session.RandomSessionIds;
import io.leasehold.store.FreeMembers;
import io.leasehold.store.Member;
import io.leasehold.store.member.StoreNode;
import io.leasehold.time.ExecutorTimer;
import io.leasehold.time.Ticker;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A real three-node cluster in this JVM, with Ratis on loopback and RocksDB on disk. Partitions are
 * injected between a node's client and its store, which a holder cannot distinguish from a network
 * partition.
 */
final class EmbeddedCluster implements ContractCluster {

  private static final List<String> NODES = List.of("n1", "n2", "n3");
  private static final Duration TTL = Duration.ofSeconds(3);

  private final Path directory;
  private final Consumer<EmbeddedCluster> idle;
  private final List<Member> members;
  private final Map<String, Node> nodes = new HashMap<>();

  /**
   * Starts the nodes.
   *
   * @param idle is called after each test, once the cluster has been restored
   */
  EmbeddedCluster(Path directory, Consumer<EmbeddedCluster> idle) {
    this.directory = directory;
    this.idle = idle;
    this.members = NODES.stream().map(FreeMembers::named).toList();
    NODES.forEach(this::start);
  }

  @Override
  public Set<Capability> capabilities() {
    return EnumSet.complementOf(EnumSet.of(Capability.PAUSE));
  }

  @Override
  public LeaseProvider node(String name) {
    Node present = nodes.get(name);
    return present == null || present.isStopped() ? start(name).leases : present.leases;
  }

  private Node start(String name) {
    StoreNode store = StoreNode.start(config(name).store());
    PartitionableStore link = new PartitionableStore(store);
    ExecutorTimer timer = new ExecutorTimer("lease-timer-" + name);
    CallbackExecutor callbacks = new CallbackExecutor(name, timer, new WorkerThreads());
    RaftLeases leases =
        new RaftLeases(
            link,
            new ClientRuntime(time(), timer, callbacks, callbacks, link::abort),
            RandomSessionIds.create(new SecureRandom()),
            config(name).clientSettings(),
            ClientMetrics.NONE,
            List.of(store, timer, callbacks));
    Node node = new Node(leases, link, store);
    nodes.put(name, node);
    return node;
  }

  private MemberConfig config(String name) {
    return MemberConfig.of("contract", name, members, directory.resolve(name));
  }

  @Override
  public void advance(Duration duration) {
    try {
      // The latch is never counted down, so this waits for the full duration.
      boolean counted = new CountDownLatch(1).await(duration.toNanos(), TimeUnit.NANOSECONDS);
      if (counted) {
        throw new IllegalStateException("the latch was counted down unexpectedly");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  @Override
  public Ticker time() {
    return System::nanoTime;
  }

  @Override
  public Duration ttl() {
    return TTL;
  }

  @Override
  public void disconnect(String name) {
    running(name).link.partition();
  }

  @Override
  public void deafen(String name) {
    running(name).link.blockResponses();
  }

  @Override
  public void reconnect(String name) {
    running(name).link.heal();
  }

  @Override
  public void crash(String name) {
    Node node = running(name);
    node.link.partition();
    node.store.close();
    node.crashed = true;
  }

  /** Heals partitions and restarts stopped nodes for the next test. */
  @Override
  public void close() {
    nodes.values().forEach(node -> node.link.heal());
    NODES.forEach(this::node);
    idle.accept(this);
  }

  /** Waits until every node knows a leader, which can be slow in a cold JVM. */
  void awaitLeader() {
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() ->
            nodes.values().stream().allMatch(node -> node.leases.status().leader().isPresent()));
  }

  void shutDown() {
    for (Node node : nodes.values()) {
      node.link.heal();
      node.leases.close();
    }
  }

  private Node running(String name) {
    Node node = nodes.get(name);
    if (node == null) {
      throw new IllegalArgumentException("no such node: " + name);
    }
    return node;
  }

  private static final class Node {
    final RaftLeases leases;
    final PartitionableStore link;
    final StoreNode store;
    boolean crashed;

    Node(RaftLeases leases, PartitionableStore link, StoreNode store) {
      this.leases = leases;
      this.link = link;
      this.store = store;
    }

    boolean isStopped() {
      return crashed || leases.isClosed();
    }
  }
}
