package io.leasehold.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.contract.ContractCluster.Capability;
import io.leasehold.partition.PartitionContext;
import io.leasehold.partition.Partitions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The workers of one rule, at most one per node, and a record of their tasks. Closing it asserts
 * that the tasks of each partition held it one after another, in token order. All workers have the
 * same owner, and their node's name as value.
 */
final class PartitionGroup implements AutoCloseable {

  static final String OWNER = "worker";

  private final Scene scene;
  private final int count;
  private final Map<String, Partitions> workers = new HashMap<>();
  private final Set<String> crashed = ConcurrentHashMap.newKeySet();
  private final List<Run> runs = new CopyOnWriteArrayList<>();
  private final List<String> violations = new CopyOnWriteArrayList<>();
  private volatile boolean stopsOnCancel = true;
  private volatile Set<String> failing = Set.of();

  /** Aborts the rule if the backend cannot run partitions. */
  PartitionGroup(Scene scene, int count) {
    scene.require(Capability.INSPECTOR);
    scene.require(Capability.VALUES);
    this.scene = scene;
    this.count = count;
  }

  /** One run of a partition's task. */
  static final class Run {
    final String node;
    final PartitionContext context;
    final CompletableFuture<Void> stopped = new CompletableFuture<>();
    volatile boolean heldWhenCancelled;

    private Run(String node, PartitionContext context) {
      this.node = node;
      this.context = context;
    }

    void stop() {
      stopped.complete(null);
    }

    @Override
    public String toString() {
      return "partition %d on %s with token %d"
          .formatted(context.partition(), node, context.fencingToken());
    }
  }

  Partitions join(String node) {
    return join(node, builder -> builder);
  }

  Partitions join(String node, UnaryOperator<Partitions.Builder> options) {
    Partitions.Builder builder =
        Partitions.builder(scene.cluster().node(node), scene.settings(OWNER).withValue(node), count)
            .retryInterval(scene.ttls(0.1))
            .timer(scene.timer());
    Partitions worker = options.apply(builder).startAsync(context -> start(node, context));
    workers.put(node, worker);
    return worker;
  }

  /** Adds a worker that registers, but whose timer never fires. */
  Partitions joinWithoutWorking(String node) {
    return join(node, builder -> builder.timer((_, _) -> () -> {}));
  }

  void leave(String node) {
    scene.await("the shutdown of " + node, workers.remove(node).shutdown());
  }

  void crash(String node) {
    crashed.add(node);
    scene.cluster().crash(node);
  }

  /** Makes the tasks that start on these nodes fail. */
  void failOn(String... nodes) {
    failing = Set.of(nodes);
  }

  /** Lets cancelled tasks run until {@link Run#stop} is called. */
  void ignoreCancellation() {
    stopsOnCancel = false;
  }

  private CompletionStage<?> start(String node, PartitionContext context) {
    Run run = new Run(node, context);
    synchronized (runs) {
      runs.stream()
          .filter(earlier -> earlier.context.partition() == context.partition())
          .filter(earlier -> !precedes(earlier, run))
          .forEach(earlier -> violations.add(run + " does not follow " + earlier));
      runs.add(run);
    }
    context.onCancel(() -> {
      run.heldWhenCancelled = context.isHeld();
      if (stopsOnCancel) {
        run.stop();
      }
    });
    if (failing.contains(node)) {
      run.stopped.completeExceptionally(new IllegalStateException("injected failure"));
    }
    return run.stopped;
  }

  private boolean precedes(Run earlier, Run later) {
    boolean over = earlier.stopped.isDone() || !earlier.context.isHeld();
    return over && earlier.context.fencingToken() < later.context.fencingToken();
  }

  /** Returns the tasks on a node that have not stopped. */
  List<Run> running(String node) {
    return runs.stream().filter(run -> run.node.equals(node) && !run.stopped.isDone()).toList();
  }

  /** Returns the number of task starts on all nodes. */
  int starts() {
    return runs.size();
  }

  /** Waits until n1, n2 and n3 run these numbers of tasks. Crashed nodes count as idle. */
  void awaitLoads(int n1, int n2, int n3) {
    List<Integer> expected = List.of(n1, n2, n3);
    scene.until("the loads " + expected, () -> loads().equals(expected));
  }

  /** Copies the runs first, so that a partition that moves meanwhile is not counted twice. */
  private List<Integer> loads() {
    List<Run> running = List.copyOf(runs).stream().filter(run -> !run.stopped.isDone()).toList();
    return Stream.of(Scene.N1, Scene.N2, Scene.N3)
        .map(node -> running.stream().filter(run -> isOnLiveNode(run, node)).toList().size())
        .toList();
  }

  private boolean isOnLiveNode(Run run, String node) {
    return run.node.equals(node) && !crashed.contains(node);
  }

  /** Asserts that no task starts or stops for a while. */
  void assertStable() {
    int starts = starts();
    List<Integer> loads = loads();
    scene.always(
        scene.ttls(0.1), "no partition moves", () -> starts() == starts && loads().equals(loads));
  }

  @Override
  public void close() {
    stopsOnCancel = true;
    workers.values().forEach(Partitions::shutdown);
    runs.forEach(Run::stop);
    assertThat(violations).isEmpty();
  }
}
