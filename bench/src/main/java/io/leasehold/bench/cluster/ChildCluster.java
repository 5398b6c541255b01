package io.leasehold.bench.cluster;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.supplyAsync;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;

/** Nodes n1, n2 and n3, each in a process of its own, none in this one. Confined to one thread. */
public final class ChildCluster implements AutoCloseable {

  private static final Executor EACH_ITS_OWN_THREAD = task -> new Thread(task, "start").start();

  private final ClusterPlan plan;
  private final List<String> jvmOptions;
  private final Map<String, ChildNode> nodes = new ConcurrentSkipListMap<>();

  /**
   * Starts nothing yet.
   *
   * @param folder where the nodes keep their state
   */
  public ChildCluster(Path folder, List<String> jvmOptions) {
    this.plan = ClusterPlan.ofThree(folder);
    this.jvmOptions = List.copyOf(jvmOptions);
  }

  /** Starts all nodes at once, and returns the nanoseconds that each took to its first lease. */
  public List<Long> startAll() {
    List<CompletableFuture<Long>> starts =
        plan.members().stream()
            .map(each -> supplyAsync(() -> start(each.id()).firstLeaseNanos(), EACH_ITS_OWN_THREAD))
            .toList();
    return starts.stream().map(CompletableFuture::join).toList();
  }

  /** Starts a node that does not run, on whatever its folder has. */
  public ChildNode start(String id) {
    ChildNode node = ChildNode.start(plan, id, jvmOptions);
    nodes.put(id, node);
    return node;
  }

  public ChildNode node(String id) {
    return requireNonNull(nodes.get(id), id);
  }

  public List<ChildNode> nodes() {
    return List.copyOf(nodes.values());
  }

  @Override
  public void close() {
    nodes().parallelStream().forEach(ChildNode::close);
  }
}
