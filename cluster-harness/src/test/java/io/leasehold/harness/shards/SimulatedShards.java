package io.leasehold.harness.shards;

import io.leasehold.LeaseInspector;
import io.leasehold.memory.InMemoryCluster;
import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Three nodes in virtual time, with seeded faults and a network that delays and drops messages. A
 * delay may exceed the TTL.
 */
final class SimulatedShards implements AutoCloseable {

  static final List<String> NODES = List.of("n1", "n2", "n3");
  static final Duration TTL = Duration.ofSeconds(2);
  static final int SHARDS = 40;

  private static final Duration LOG_INTERVAL = Duration.ofMillis(100);
  private static final Duration REQUEST_LIMIT = Duration.ofSeconds(6);
  private static final Duration REGION_LIMIT = Duration.ofSeconds(1);

  private final Random random;
  private final VirtualTime time = new VirtualTime();
  private final InMemoryCluster cluster = InMemoryCluster.onVirtualTime(time);
  private final ShardSettings settings = new ShardSettings(NODES, TTL);
  private final Network network = new Network();
  private final Map<String, SimulatedProcess> processes = new LinkedHashMap<>();
  private final List<List<ShardEvent>> logs = new ArrayList<>();

  SimulatedShards(long seed) {
    random = new Random(seed);
    NODES.forEach(this::start);
    logRoles();
  }

  VirtualTime time() {
    return time;
  }

  /** Returns the events that each process has logged so far. */
  List<List<ShardEvent>> logs() {
    return logs;
  }

  SimulatedProcess process(String node) {
    return Objects.requireNonNull(processes.get(node));
  }

  void start(String node) {
    SimulatedProcess process =
        new SimulatedProcess(node, settings, cluster.node(node), time, network, random);
    processes.put(node, process);
    logs.add(process.events());
  }

  /** Includes paused processes, to log the leases that they would consider valid on resuming. */
  private void logRoles() {
    processes.values().stream()
        .filter(process -> !process.isDead())
        .forEach(process -> process.node().logRoles());
    var _ = time.schedule(LOG_INTERVAL, this::logRoles);
  }

  /** Sends up to five requests for random shards to random nodes. */
  void ask() {
    for (int i = random.nextInt(6); i > 0; i--) {
      process(anyNode()).request("s" + random.nextInt(SHARDS));
    }
  }

  CompletableFuture<Allocation> ask(String node, String shard) {
    return process(node).node().request(shard).toCompletableFuture();
  }

  void passTime() {
    time.advance(Duration.ofMillis(random.nextInt(1_000)));
  }

  /** Injects or heals one random fault. */
  void injectFault() {
    String node = anyNode();
    SimulatedProcess process = process(node);
    if (process.isDead()) {
      start(node);
      return;
    }
    switch (random.nextInt(10)) {
      case 0 -> crash(node);
      case 1, 2, 3 -> {
        if (process.isPaused()) {
          resume(node);
        } else {
          pause(node);
        }
      }
      case 4, 5 -> {
        if (!network.isolated.remove(node)) {
          network.isolated.add(node);
          cluster.disconnect(node);
        } else {
          cluster.reconnect(node);
        }
      }
      case 6 -> {
        if (!network.partitionedFromPeers.remove(node)) {
          network.partitionedFromPeers.add(node);
        }
      }
      case 7 -> revoke(settings.coordinatorLease(node).name());
      case 8 -> revoke(settings.regionLease(node).name());
      default -> {
        if (!process.isPaused() && !network.isolated.contains(node)) {
          process.close();
        }
      }
    }
  }

  void crash(String node) {
    cluster.crash(node);
    process(node).crash();
  }

  void pause(String node) {
    cluster.pause(node);
    process(node).pause();
  }

  /** Resumes the application and its lease provider in random order, as either may run first. */
  void resume(String node) {
    if (random.nextBoolean()) {
      process(node).resume();
      cluster.resume(node);
    } else {
      cluster.resume(node);
      process(node).resume();
    }
  }

  /** Disables long message delays. */
  void disableLongDelays() {
    network.noLongDelays = true;
  }

  /** Ends all faults. */
  void heal() {
    disableLongDelays();
    network.partitionedFromPeers.clear();
    network.isolated.forEach(cluster::reconnect);
    network.isolated.clear();
    for (String node : NODES) {
      if (process(node).isDead()) {
        start(node);
      } else if (process(node).isPaused()) {
        resume(node);
      }
    }
  }

  /** Returns the number of pending requests. */
  long unanswered() {
    return processes.values().stream().mapToLong(SimulatedProcess::unanswered).sum();
  }

  private void revoke(String lease) {
    LeaseInspector inspector = cluster.node("operator").inspector();
    inspector
        .find(lease)
        .toCompletableFuture()
        .join()
        .ifPresent(held -> {
          var _ = inspector.revoke(lease, held.fencingToken(), "a test");
        });
  }

  private String anyNode() {
    return NODES.get(random.nextInt(NODES.size()));
  }

  /** Closes the running nodes before the store, so that they log no store errors. */
  @Override
  public void close() {
    processes.values().stream()
        .filter(process -> !process.isDead() && !process.isPaused())
        .forEach(process -> process.node().close());
    cluster.close();
  }

  /** The simulated network between the nodes. */
  final class Network {

    /** The nodes that are partitioned from both their peers and the store. */
    private final Set<String> isolated = new HashSet<>();

    /** The nodes that are partitioned from their peers but reach the store. */
    private final Set<String> partitionedFromPeers = new HashSet<>();

    private boolean noLongDelays;

    Peers peersOf(String node, SimulatedProcess process) {
      return new Peers() {
        @Override
        public CompletionStage<RegionReport> takeOver(String to, long token) {
          return call(to, REGION_LIMIT, there -> there.takeOver(token));
        }

        @Override
        public CompletionStage<Verdict> allocate(Allocation allocation) {
          return call(allocation.region().node(), REGION_LIMIT, there -> there.accept(allocation));
        }

        @Override
        public CompletionStage<Allocation> request(String to, String shard) {
          return call(to, REQUEST_LIMIT, there -> there.requestHere(shard));
        }

        private <T> CompletionStage<T> call(
            String to, Duration limit, Function<ShardNode, CompletionStage<T>> request) {
          CompletableFuture<T> response = new CompletableFuture<>();
          var unusedLimit =
              process.schedule(
                  limit, () -> response.completeExceptionally(new TimeoutException("no response")));
          deliver(
              node,
              to,
              there ->
                  request
                      .apply(there.node())
                      .whenComplete((value, failure) ->
                          deliver(
                              to,
                              node,
                              here -> {
                                if (failure == null) {
                                  response.complete(value);
                                } else {
                                  response.completeExceptionally(failure);
                                }
                              })));
          return response;
        }
      };
    }

    private void deliver(String from, String to, Consumer<SimulatedProcess> task) {
      boolean delayed = !noLongDelays && random.nextInt(8) == 0;
      Duration delay = Duration.ofMillis(random.nextInt(delayed ? 6_000 : 20));
      var _ =
          time.schedule(
              delay,
              () -> {
                if (from.equals(to) || (reaches(from) && reaches(to))) {
                  SimulatedProcess there = process(to);
                  there.run(() -> task.accept(there));
                }
              });
    }

    private boolean reaches(String node) {
      return !isolated.contains(node) && !partitionedFromPeers.contains(node);
    }
  }
}
