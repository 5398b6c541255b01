package io.leasehold.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.LeaseSettings;
import io.leasehold.LeaseStatus;
import io.leasehold.memory.InMemoryCluster;
import io.leasehold.time.VirtualTime;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** Workers on the in-memory store in virtual time, with a record of their tasks. */
final class Group implements AutoCloseable {

  static final Duration TTL = Duration.ofSeconds(10);

  record Run(String node, PartitionContext context, CompletableFuture<Void> ended) {}

  final VirtualTime time = new VirtualTime();
  final InMemoryCluster cluster = InMemoryCluster.onVirtualTime(time);
  final List<Run> runs = new ArrayList<>();

  /** The partitions whose tasks ignore cancellation until the test ends them. */
  IntPredicate stuck = _ -> false;

  /** Called with each task as it starts. */
  Consumer<Run> onStart = _ -> {};

  private final SplittableRandom random = new SplittableRandom(1);
  private final List<String> overlaps = new ArrayList<>();

  static LeaseSettings settings(String owner) {
    return LeaseSettings.of("orders", owner, TTL).withValue(owner + ":8080");
  }

  Partitions join(String node, int count) {
    return join(node, count, builder -> builder);
  }

  Partitions join(String node, int count, UnaryOperator<Partitions.Builder> options) {
    return join(node, options.apply(Partitions.builder(cluster.node(node), settings(node), count)));
  }

  Partitions join(String node, Partitions.Builder builder) {
    Partitions worker = launch(node, builder);
    settle();
    return worker;
  }

  /** Starts a worker without advancing the time. */
  Partitions launch(String node, Partitions.Builder builder) {
    return builder.timer(time).random(random.split()).startAsync(context -> start(node, context));
  }

  private CompletableFuture<Void> start(String node, PartitionContext context) {
    for (Run earlier : runsOf(context.partition())) {
      if (!earlier.ended().isDone()
          && (earlier.context().isHeld() || earlier.node().equals(node))) {
        overlaps.add(context.partition() + " on " + earlier.node() + " and " + node);
      }
    }
    CompletableFuture<Void> ended = new CompletableFuture<>();
    runs.add(new Run(node, context, ended));
    context.onCancel(() -> {
      if (!stuck.test(context.partition())) {
        ended.complete(null);
      }
    });
    onStart.accept(runs.getLast());
    return ended;
  }

  /** Makes the matching tasks, running and future, throw after a time. */
  void failAfter(Duration delay, Predicate<Run> which) {
    onStart =
        run -> {
          if (which.test(run)) {
            var _ =
                time.schedule(
                    delay, () -> run.ended().completeExceptionally(new IOException("injected")));
          }
        };
    runs.forEach(onStart);
  }

  void heal() {
    onStart = _ -> {};
  }

  void advance(int seconds) {
    time.advance(Duration.ofSeconds(seconds));
  }

  void crash(String node) {
    cluster.crash(node);
    runs.removeIf(run -> run.node().equals(node));
  }

  List<Run> runsOf(int partition) {
    return runs.stream().filter(run -> run.context().partition() == partition).toList();
  }

  Run last(int partition) {
    List<Run> all = runsOf(partition);
    return all.getLast();
  }

  void settle() {
    time.advance(Duration.ofMillis(500));
  }

  void leave(Partitions worker) {
    var _ = worker.shutdown();
    settle();
  }

  List<LeaseStatus> leases(String prefix) {
    return cluster
        .node("observer")
        .inspector()
        .listPrefix(prefix, "", 10_000)
        .toCompletableFuture()
        .join();
  }

  void revoke(LeaseStatus lease) {
    assertThat(
            cluster.node("observer").inspector().revoke(lease.name(), lease.fencingToken(), "test"))
        .isCompletedWithValue(true);
    settle();
  }

  @Override
  public void close() {
    stuck = _ -> false;
    List.copyOf(runs).forEach(run -> run.ended().complete(null));
    cluster.close();
    assertThat(overlaps).isEmpty();
  }
}
