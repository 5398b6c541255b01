package io.leasehold.harness.demo;

import io.leasehold.harness.process.LocalCluster;
import io.leasehold.harness.process.NodePlan;
import io.leasehold.server.client.Digests;
import io.leasehold.server.client.NodeCallException;
import io.leasehold.server.client.NodeClient;
import io.leasehold.server.wire.AcquireAnswer;
import io.leasehold.server.wire.DigestView;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The state that scenes share: the cluster, the narrator and the check counts. Confined to one
 * thread, except for {@link #cancel}.
 */
final class Stage {

  /** The TTL of leases whose expiry a scene waits for. */
  static final Duration TTL = Duration.ofSeconds(3);

  /** The timeout for a process to start or exit on a busy machine. */
  static final Duration START_MAX = Duration.ofMinutes(1);

  private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(5);

  private final LocalCluster cluster;
  private final Narrator narrator;
  private final List<Path> logs = new ArrayList<>();
  private volatile boolean isCancelled;
  private int held;
  private int broken;

  Stage(LocalCluster cluster, Narrator narrator) {
    this.cluster = cluster;
    this.narrator = narrator;
    this.logs.addAll(cluster.logs());
  }

  LocalCluster cluster() {
    return cluster;
  }

  NodeClient node(String id) {
    return cluster.client(id);
  }

  void scene(String id, String title) {
    throwIfCancelled();
    narrator.scene(id, title);
  }

  void say(String text) {
    throwIfCancelled();
    narrator.say(text);
  }

  /** Starts a cluster's stopped nodes, and reports progress until all serve. */
  void start(LocalCluster nodes) {
    nodes.launchAll();
    Progress.during(
        nodes::awaitServing,
        PROGRESS_INTERVAL,
        () -> {
          List<String> starting = nodes.starting();
          say(
              starting.isEmpty()
                  ? "Waiting for the nodes to elect a leader and serve."
                  : "Waiting for %s to start.".formatted(String.join(", ", starting)));
        });
  }

  /** Counts and reports the result of a check. */
  void check(boolean passed, String text, String detail) {
    throwIfCancelled();
    if (passed) {
      held++;
    } else {
      broken++;
    }
    narrator.promise(passed, text, detail);
  }

  /** Adds another cluster's logs to those listed after a failure. */
  void addLogs(LocalCluster other) {
    logs.addAll(other.logs());
  }

  /** Adds another node's log to those listed after a failure. */
  void addLogs(NodePlan other) {
    logs.add(other.log());
  }

  /** Returns the log files to list after a failure. */
  List<Path> logs() {
    return logs;
  }

  int held() {
    return held;
  }

  int broken() {
    return broken;
  }

  /** Aborts the script at its next output, because the nodes are being killed. Thread-safe. */
  void cancel() {
    isCancelled = true;
  }

  boolean isCancelled() {
    return isCancelled;
  }

  /** Returns the owner name used on a node: a on n1, b on n2, c on n3. */
  static String owner(String node) {
    return String.valueOf((char) ('a' + node.charAt(node.length() - 1) - '1'));
  }

  /** Returns a label such as "a on n1". */
  static String who(String node) {
    return owner(node) + " on " + node;
  }

  CompletableFuture<AcquireAnswer> acquire(String node, String lease, Duration ttl, Duration wait) {
    return node(node).acquireUntilShutdown(lease, owner(node), ttl, wait);
  }

  boolean release(String node, String lease) {
    return NodeClient.await(node(node).release(lease, owner(node))).released();
  }

  /** Returns whether a node's owner considers its lease valid; false if the request fails. */
  boolean isAlive(String node, String lease) {
    try {
      return NodeClient.await(node(node).find(lease, owner(node))).alive();
    } catch (NodeCallException silent) {
      return false;
    }
  }

  /** All nodes, the leader last. */
  List<String> leaderLast() {
    String leader = cluster.leader();
    return cluster.ids().stream()
        .sorted(Comparator.comparing((String id) -> id.equals(leader)))
        .toList();
  }

  /** Checks that the nodes have identical lease tables at the same log index. */
  void checkSameTables(List<String> nodes) {
    List<DigestView> digests =
        Digests.afterTheSameEntry(nodes.stream().map(this::node).toList())
            .orElseThrow(
                () -> new SceneFailedException("the nodes did not reach the same log index"));
    check(
        Digests.areSame(digests),
        "%s have identical lease tables".formatted(String.join(", ", nodes)),
        "at log index " + digests.get(0).index());
  }

  static Duration since(long startNanos) {
    return Duration.ofNanos(System.nanoTime() - startNanos);
  }

  private void throwIfCancelled() {
    if (isCancelled) {
      throw new SceneFailedException("interrupted");
    }
  }
}
