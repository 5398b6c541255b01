package io.leasehold.bench.cluster;

import io.leasehold.harness.process.Patience;
import io.leasehold.raft.RaftLeases;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Three nodes in three processes: two children, and one inside this process, which the callers use.
 * Confined to one thread, but for the provider that it hands out.
 */
public final class ProcessCluster implements ThreeNodes {

  private static final String OWN = "n3";
  private static final List<String> CHILDREN = List.of("n1", "n2");
  private static final Duration ELECTION_LIMIT = Duration.ofSeconds(60);

  private final ClusterPlan plan;
  private final List<String> jvmOptions;
  private final List<ChildNode> children = new ArrayList<>();
  private final RaftLeases own;

  private ProcessCluster(ClusterPlan plan, List<String> jvmOptions, RaftLeases own) {
    this.plan = plan;
    this.jvmOptions = jvmOptions;
    this.own = own;
  }

  /**
   * Starts the nodes.
   *
   * @param folder where they keep their state
   * @param jvmOptions options of the children's JVMs
   */
  public static ProcessCluster start(Path folder, List<String> jvmOptions) {
    ClusterPlan plan = ClusterPlan.ofThree(folder);
    ProcessCluster cluster =
        new ProcessCluster(plan, jvmOptions, RaftLeases.start(plan.configOf(OWN)));
    try {
      CHILDREN.forEach(id -> cluster.children.add(ChildNode.start(plan, id, jvmOptions)));
      cluster.children.forEach(ChildNode::awaitQuorum);
      return cluster;
    } catch (RuntimeException e) {
      cluster.close();
      throw e;
    }
  }

  /** Returns the node of this process, once it leads, or does not. */
  @Override
  public RaftLeases nodeAt(Place place) {
    return Quorum.await(Patience.until("becoming a " + place, ELECTION_LIMIT, () -> moveTo(place)));
  }

  /** Returns the node of this process if it is there; otherwise has the leadership transferred. */
  private Optional<RaftLeases> moveTo(Place place) {
    if (leader().equals(OWN) == (place == Place.LEADER)) {
      return Optional.of(own);
    }
    own.admin()
        .transferLeadership(place == Place.LEADER ? OWN : CHILDREN.get(0))
        .exceptionally(notNow -> false)
        .toCompletableFuture()
        .join();
    return Optional.empty();
  }

  private String leader() {
    return Patience.until("an election", ELECTION_LIMIT, () -> own.status().leader());
  }

  /** Returns a node in a process of its own that leads, or one that does not. */
  public ChildNode childAt(Place place) {
    String leader = leader();
    return children.stream()
        .filter(child -> child.id().equals(leader) == (place == Place.LEADER))
        .findFirst()
        .orElseThrow(() -> new IllegalStateException("no child is a " + place + " of " + leader));
  }

  /** Starts a child again on its old folder, whether or not its process has ended yet. */
  public void restart(String id) {
    for (int i = 0; i < children.size(); i++) {
      if (children.get(i).id().equals(id)) {
        children.get(i).close();
        children.set(i, ChildNode.start(plan, id, jvmOptions));
      }
    }
  }

  /** Waits until a child has applied what this process's node had applied by now. */
  public void awaitCaughtUp(String id) {
    long index = own.status().appliedIndex();
    boolean unused =
        Patience.until(
            "catching up",
            ELECTION_LIMIT,
            () -> Optional.of(child(id).appliedIndex() >= index).filter(reached -> reached));
  }

  /** Has each node take a snapshot, one after the other. */
  public void snapshotAll() {
    own.admin().snapshot(OWN).toCompletableFuture().join();
    children.forEach(ChildNode::snapshot);
  }

  private ChildNode child(String id) {
    return children.stream().filter(child -> child.id().equals(id)).findFirst().orElseThrow();
  }

  @Override
  public List<Long> pids() {
    List<Long> pids = new ArrayList<>();
    pids.add(ProcessHandle.current().pid());
    children.forEach(child -> pids.add(child.pid()));
    return pids;
  }

  @Override
  public void close() {
    own.close();
    children.parallelStream().forEach(ChildNode::close);
    children.clear();
  }
}
