package io.leasehold.harness.up;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.leasehold.harness.process.ChildProcess;
import io.leasehold.harness.process.LocalCluster;
import io.leasehold.harness.process.NodePlan;
import io.leasehold.server.HostPort;
import io.leasehold.server.client.NodeClient;
import io.leasehold.server.wire.LeaseRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A cluster of node processes that the user can kill, pause and partition. No node outlives this
 * process. Thread-safe.
 */
final class Playground implements AutoCloseable {

  private final ClusterFolder folder;
  private final Links links;
  private final LocalCluster cluster;
  private final Object lock = new Object();

  /** These nodes count as down at once, although a process takes time to exit. */
  private final Set<String> killed = ConcurrentHashMap.newKeySet();

  @GuardedBy("lock")
  private boolean isClosed;

  @GuardedBy("lock")
  private boolean hasFailedToStart;

  private Playground(ClusterFolder folder, Links links, LocalCluster cluster) {
    this.folder = folder;
    this.links = links;
    this.cluster = cluster;
  }

  /** The state of a node's process. */
  enum Condition {
    DOWN,
    RUNNING,
    PAUSED
  }

  /** Prepares the cluster in a data directory, without starting its nodes. */
  static Playground open(ClusterFolder folder) {
    Ports ports = folder.ports();
    Links links = Links.open(ports);
    List<String> jvmOptions = new ArrayList<>(NodePlan.SMALL_JVM);
    jvmOptions.add(PartitionWorker.JVM_OPTION);
    List<NodePlan> plans = new ArrayList<>();
    for (int node = 0; node < ports.nodes(); node++) {
      plans.add(
          new NodePlan(
              "up",
              Links.id(node),
              links.membersFor(node),
              folder.path().resolve(Links.id(node)),
              new HostPort(HostPort.LOOPBACK, ports.http(node)),
              NodePlan.PATIENT_ELECTION,
              jvmOptions));
    }
    return new Playground(folder, links, LocalCluster.of(plans));
  }

  /**
   * Starts all nodes, and waits until they serve.
   *
   * @throws IllegalStateException if a node does not start; even a temporary directory is then
   *     kept, because the message refers to its logs
   */
  void start() {
    try {
      cluster.ids().forEach(id -> act(id, NodeAction.START));
      cluster.awaitServing();
    } catch (IllegalStateException e) {
      synchronized (lock) {
        if (isClosed) {
          throw e;
        }
        hasFailedToStart = true;
      }
      throw new IllegalStateException(
          e.getMessage() + "; the logs are kept in " + folder.path(), e);
    }
  }

  List<String> ids() {
    return cluster.ids();
  }

  /** A client for a node, running or not. */
  NodeClient client(String id) {
    return cluster.client(id);
  }

  /** Reads the held leases, and blocks meanwhile; empty if the first node cannot list them. */
  List<LeaseRow> storedLeases() {
    return client(ids().getFirst()).list().exceptionally(_ -> List.of()).join();
  }

  /** Returns the node's current or most recent process. */
  ChildProcess process(String id) {
    return cluster.process(id);
  }

  Condition state(String id) {
    ChildProcess process = cluster.process(id);
    if (killed.contains(id) || !process.isAlive()) {
      return Condition.DOWN;
    }
    return process.isPaused() ? Condition.PAUSED : Condition.RUNNING;
  }

  /** Whether this cluster has such a node, and its process has exited. */
  boolean isDown(String id) {
    return ids().contains(id) && state(id) == Condition.DOWN;
  }

  boolean isCutOff(String id) {
    return links.isCutOff(id);
  }

  /** Whether the current faults leave a node in contact with a majority, itself included. */
  boolean reachesQuorum(String id) {
    long reached =
        ids().stream()
            .filter(other -> state(other) == Condition.RUNNING)
            .filter(other -> other.equals(id) || !(isCutOff(id) || isCutOff(other)))
            .count();
    return reached > ids().size() / 2;
  }

  /** Describes a node's current fault in a sentence; empty if it has none. */
  Optional<String> fault(String id) {
    return switch (state(id)) {
      case DOWN -> Optional.of(id + (killed.contains(id) ? " was killed." : " has exited."));
      case PAUSED -> Optional.of(id + " is paused.");
      case RUNNING -> isCutOff(id) ? Optional.of(id + " is partitioned.") : Optional.empty();
    };
  }

  /** Describes why a node's process has exited. */
  String whyDown(String id) {
    if (killed.contains(id)) {
      return "The process was killed.";
    }
    String stderr = cluster.process(id).errorText();
    String last = stderr.substring(stderr.lastIndexOf('\n') + 1);
    return "The process exited unexpectedly%s See %s"
        .formatted(last.isBlank() ? "." : ": " + last, cluster.plan(id).log());
  }

  /**
   * Applies an action to a node, and blocks until it is complete.
   *
   * @throws IllegalStateException if the current state does not allow it; the message is one
   *     sentence
   */
  void act(String id, NodeAction action) {
    synchronized (lock) {
      if (isClosed) {
        throw new IllegalStateException("the cluster is shutting down");
      }
      switch (action) {
        case KILL -> kill(id);
        case START -> {
          cluster.launch(id);
          killed.remove(id);
        }
        case PAUSE -> running(id).pause();
        case RESUME -> running(id).resume();
        case CUT -> links.cut(id);
        case HEAL -> links.heal(id);
      }
    }
  }

  @GuardedBy("lock")
  private void kill(String id) {
    ChildProcess process = running(id);
    killed.add(id);
    process.kill();
  }

  private ChildProcess running(String id) {
    ChildProcess process = cluster.process(id);
    if (!process.isAlive()) {
      throw new IllegalStateException("node " + id + " is not running; start it first");
    }
    return process;
  }

  /** Kills all nodes, and deletes a temporary directory unless the start failed. Idempotent. */
  @Override
  public void close() {
    synchronized (lock) {
      if (isClosed) {
        return;
      }
      isClosed = true;
      cluster.killAll();
      links.close();
      if (!hasFailedToStart) {
        folder.deleteIfTemporary();
      }
    }
  }
}
