package io.leasehold.harness.process;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;

import io.leasehold.server.HostPort;
import io.leasehold.server.client.NodeCallException;
import io.leasehold.server.client.NodeClient;
import io.leasehold.server.wire.StatusView;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;

/**
 * A cluster of node processes on loopback, none of which outlives this process. Thread-safe, but
 * only one thread at a time may inject faults.
 */
public final class LocalCluster implements AutoCloseable {

  private static final Duration READY_MAX = Duration.ofMinutes(2);
  private static final Duration LEADER_MAX = Duration.ofMinutes(1);
  private static final Duration TERMINATE_MAX = Duration.ofSeconds(15);
  private static final Duration STATUS_MAX = Duration.ofSeconds(2);

  private final HttpClient http = NodeClient.newHttp();
  private final Map<String, NodePlan> plans = new LinkedHashMap<>();
  private final Map<String, Integer> clientPorts = new LinkedHashMap<>();
  private final List<BiConsumer<String, Program>> adjustments = new ArrayList<>();
  private final Processes processes = new Processes(Duration.ofMinutes(1));

  private LocalCluster(List<NodePlan> nodes) {

    nodes.forEach(plan -> plans.put(plan.id(), plan));
  }

  /**
   * Starts nodes n1, n2 … and waits until they have a leader and serve.
   *
   * @param folder the parent of the data directories; not deleted on close
   * @throws IllegalStateException if a node does not start; the message has its stderr or log path
   */
  public static LocalCluster start(Path folder, int nodes) {
    return of(folder, nodes).start();
  }

  /** Creates nodes n1, n2 … without starting them. */
  public static LocalCluster of(Path folder, int nodes) {
    return of(NodePlan.cluster(folder, nodes));
  }

  /** Creates a cluster without starting its nodes. */
  public static LocalCluster of(List<NodePlan> nodes) {
    return new LocalCluster(nodes);
  }

  /** Changes each node's program for its next starts, such as its flags, jar or command prefix. */
  public synchronized LocalCluster with(BiConsumer<String, Program> adjustment) {
    adjustments.add(adjustment);
    return this;
  }

  /** Gives each node a client port. */
  public synchronized LocalCluster withClientPorts() {
    ids().forEach(id -> clientPorts.put(id, FreePorts.find(1).getFirst()));
    return with((id, node) -> node.arguments("--client-port=" + clientPort(id)));
  }

  public synchronized int clientPort(String id) {
    return requireNonNull(clientPorts.get(id));
  }

  /** Returns the addresses of all client ports, separated by commas. */
  public String seeds() {
    return ids().stream().map(id -> HostPort.LOOPBACK + ":" + clientPort(id)).collect(joining(","));
  }

  /** Calls {@link #startAll}, and closes the cluster if that fails. */
  public LocalCluster start() {
    try {
      startAll();
      return this;
    } catch (RuntimeException e) {
      close();
      throw e;
    }
  }

  /** The names of all nodes, running or not. */
  public List<String> ids() {
    return List.copyOf(plans.keySet());
  }

  /** A client for a node, running or not. */
  public NodeClient client(String id) {
    return NodeClient.of(http, plan(id).http());
  }

  /** Like {@link #client}, for any request. */
  public JsonClient http(String id) {
    return JsonClient.of(http, plan(id).http().uri().toString());
  }

  /** Returns the node's current or most recent process. */
  public ChildProcess process(String id) {
    return processes.get(id);
  }

  /**
   * Finds the leader that a majority of the nodes agrees on.
   *
   * @throws IllegalStateException when there is none for a minute
   */
  public String leader() {
    return leaderOtherThan("");
  }

  /** As {@link #leader()}, but waits for a leader other than {@code former}. */
  public String leaderOtherThan(String former) {
    return Patience.until(
        "agreement on a leader",
        LEADER_MAX,
        () -> agreedLeader().filter(leader -> !leader.equals(former)));
  }

  /** Waits until every node serves. */
  public void awaitServing() {
    ids().forEach(this::awaitServing);
  }

  /** Waits until a node serves. */
  public void awaitServing(String id) {
    awaitReady(id);
    Patience.await(
        "health of " + id + " (its log is " + plan(id).log() + ")",
        LEADER_MAX,
        client(id).withTimeout(STATUS_MAX)::isHealthy);
  }

  /**
   * Waits until a node serves HTTP. The cluster may not have a leader yet.
   *
   * @throws IllegalStateException if the node exits or the wait times out; the message has its
   *     stderr or log path
   */
  public void awaitReady(String id) {
    ChildProcess node = process(id);
    Patience.await(
        "start of " + id + " (its log is " + plan(id).log() + ")",
        READY_MAX,
        () -> isReady(node) || !node.isAlive());
    if (!isReady(node)) {
      throw new IllegalStateException(
          "node " + id + " exited before it was ready: " + node.errorText());
    }
  }

  private static boolean isReady(ChildProcess node) {
    return node.pendingLines().stream().anyMatch(line -> line.startsWith(node.name() + " ready: "));
  }

  /** Pauses a node with SIGSTOP. */
  public void pause(String id) {
    process(id).pause();
  }

  /** Resumes a paused node with SIGCONT. */
  public void resume(String id) {
    process(id).resume();
  }

  /** Kills a node with SIGKILL. */
  public void kill(String id) {
    process(id).kill();
  }

  /** Starts a stopped node on its existing data directory, and waits until it serves. */
  public void restart(String id) {
    launch(id);
    awaitServing(id);
  }

  /** Starts a stopped node, without waiting until it serves. */
  public synchronized void launch(String id) {

    // The node creates its own directory, but its stderr goes to a file beside that.
    plan(id).folder().toAbsolutePath().toFile().getParentFile().mkdirs();
    Program program = plan(id).program();
    adjustments.forEach(adjustment -> adjustment.accept(id, program));
    launch(id, program);
  }

  /** Like {@link #launch(String)}, with a program other than the planned one. */
  public void launch(String id, Program program) {
    processes.start(id, program);
  }

  /** Returns a node's launch settings. */
  public NodePlan plan(String id) {
    NodePlan plan = plans.get(id);
    if (plan == null) {
      throw new IllegalArgumentException("unknown node " + id);
    }
    return plan;
  }

  /** Starts all stopped nodes concurrently, and waits until every node serves. */
  public void startAll() {
    launchAll();
    awaitServing();
  }

  /** Starts all stopped nodes, without waiting until they serve. */
  public void launchAll() {
    ids().stream().filter(id -> !processes.isRunning(id)).forEach(this::launch);
  }

  /** Returns the running nodes that do not serve HTTP yet. */
  public List<String> starting() {
    return processes.running().stream()
        .filter(node -> !isReady(node))
        .map(ChildProcess::name)
        .toList();
  }

  /** Kills all nodes with SIGKILL. Idempotent. */
  public void killAll() {
    processes.killAll();
  }

  /** Returns the nodes' log files. */
  public List<Path> logs() {
    return plans.values().stream().map(NodePlan::log).toList();
  }

  /** Stops all nodes, gracefully where possible. Idempotent. */
  @Override
  public void close() {
    try (processes) {
      processes.running().forEach(ChildProcess::terminate);
      processes.running().forEach(node -> node.exitsWithin(TERMINATE_MAX));
    }
  }

  private Optional<String> agreedLeader() {
    Map<String, Integer> named = new HashMap<>();
    List<StatusView> views = statuses();
    for (StatusView view : views) {
      if (view.leader() != null) {
        named.merge(view.leader(), 1, Integer::sum);
      }
    }
    for (StatusView view : views) {
      Integer votes = named.get(view.node());
      if (view.role().equals("LEADER") && votes != null && votes > ids().size() / 2) {
        return Optional.of(view.node());
      }
    }
    return Optional.empty();
  }

  /** Queries the nodes concurrently, so that a paused node does not delay the other requests. */
  private List<StatusView> statuses() {
    List<CompletableFuture<StatusView>> pending =
        processes.running().stream()
            .map(node -> client(node.name()).withTimeout(STATUS_MAX).status())
            .toList();
    List<StatusView> views = new ArrayList<>();
    for (CompletableFuture<StatusView> response : pending) {
      try {
        views.add(NodeClient.await(response));
      } catch (NodeCallException unknown) {
        // An unreachable node does not count toward the majority.
      }
    }
    return views;
  }
}
