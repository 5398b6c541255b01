package io.leasehold.raft.simulation;

import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.partition.AsyncPartitionTask;
import io.leasehold.partition.Partitions;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** One {@link Partitions} instance, from its join until it has left or its process has ended. */
final class SimulatedWorker {

  static final String GROUP = "orders";

  private static final Duration RETRY_INTERVAL = Duration.ofMillis(500);
  private static final int LAG_MILLIS_MAX = 500;

  /** The settings in which workers may differ. */
  record Options(int count, int cap, int priority) {}

  final SimulatedNode node;
  final Options options;
  final String owner;
  final Partitions partitions;
  private final SimulatedProcess process;
  private @Nullable CompletableFuture<Void> left;

  SimulatedWorker(
      Deployment deployment,
      SimulatedNode node,
      Options options,
      Function<SimulatedWorker, AsyncPartitionTask> tasks) {
    Plan plan = deployment.plan();
    this.node = node;
    this.options = options;
    this.owner = plan.sharedOwners() ? "any" : node.name();
    this.process = node.process();
    LeaseSettings settings = LeaseSettings.of(GROUP, owner, plan.ttlMax()).withValue(node.name());
    World world = deployment.world();
    Duration lag = Duration.ofMillis(world.random().nextInt(LAG_MILLIS_MAX));
    LeaseProvider leases =
        world.chance(0.5) ? new LaggingWatches(node.leases(), process, lag) : node.leases();
    this.partitions =
        Partitions.builder(leases, settings, options.count())
            .maxPerWorker(options.cap())
            .priority(options.priority())
            .retryInterval(RETRY_INTERVAL)
            .timer(process)
            .random(world.random())
            .startAsync(tasks.apply(this));
  }

  static String leaseOf(int partition) {
    return GROUP + "/partitions/" + partition;
  }

  void leave() {
    left = partitions.shutdown().toCompletableFuture();
  }

  boolean isMember() {
    return left == null && !process.isDead();
  }

  boolean isLeaving() {
    return left != null && !left.isDone() && !process.isDead();
  }

  @Override
  public String toString() {
    return "the worker on %s with %s".formatted(node.name(), options);
  }
}
