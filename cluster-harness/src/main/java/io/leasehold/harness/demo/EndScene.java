package io.leasehold.harness.demo;

import io.leasehold.harness.process.ChildProcess;
import io.leasehold.server.client.NodeClient;
import io.leasehold.server.wire.HolderView;
import io.leasehold.server.wire.LeaseRow;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks that all nodes list the same leases, and that a graceful shutdown releases a node's
 * leases.
 */
final class EndScene {

  private static final Duration TTL = Duration.ofSeconds(30);
  private static final int LEASES = 5;
  private static final int TRIES_MAX = 5;
  private static final Duration EXIT_MAX = Duration.ofSeconds(20);

  private final Stage stage;

  EndScene(Stage stage) {
    this.stage = stage;
  }

  void play() {
    stage.scene("end", "A node shuts down gracefully");
    List<String> nodes = stage.leaderLast();
    String leaving = nodes.get(0);
    for (int i = 0; i < LEASES; i++) {
      boolean unusedGranted =
          NodeClient.await(stage.acquire(leaving, "job-" + i, TTL, Duration.ZERO)).acquired();
    }
    List<List<Hold>> views = consistentViews(nodes);
    stage.check(
        views.stream().distinct().count() == 1 && countOf(leaving, views.getFirst()) >= LEASES,
        "All three nodes see the same %s leases, with the same holders and tokens"
            .formatted(views.getFirst().size()),
        "");

    ChildProcess process = stage.cluster().process(leaving);
    long held = countOf(leaving, holdsSeenBy(leaving));
    long start = System.nanoTime();
    process.terminate();
    if (!process.exitsWithin(EXIT_MAX)) {
      throw new SceneFailedException(leaving + " did not exit within " + Figures.of(EXIT_MAX));
    }
    int code = process.awaitExit();
    Duration took = Stage.since(start);
    stage.check(
        code == 0 && countOf(leaving, holdsSeenBy(nodes.get(1))) == 0,
        "kill -TERM %s: %s releases its %s leases and exits with code 0"
            .formatted(process.pid(), leaving, held),
        "within " + Figures.of(took));
  }

  /** Lists the leases on each node, and retries if they changed between the first and last read. */
  private List<List<Hold>> consistentViews(List<String> nodes) {
    List<List<Hold>> views = List.of();
    for (int tries = 0; tries < TRIES_MAX; tries++) {
      views = nodes.stream().map(this::holdsSeenBy).toList();
      if (holdsSeenBy(nodes.getFirst()).equals(views.getFirst())) {
        break;
      }
    }
    return views;
  }

  private List<Hold> holdsSeenBy(String node) {
    return NodeClient.await(stage.node(node).list()).stream().map(EndScene::hold).toList();
  }

  private static Hold hold(LeaseRow row) {
    return new Hold(row.name(), row.holder(), row.fencingToken());
  }

  private static long countOf(String node, List<Hold> holds) {
    return holds.stream()
        .filter(hold -> hold.holder() != null && hold.holder().node().equals(node))
        .count();
  }

  private record Hold(String lease, @Nullable HolderView holder, @Nullable Long token) {}
}
