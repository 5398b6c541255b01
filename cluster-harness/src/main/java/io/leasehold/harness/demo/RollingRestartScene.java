package io.leasehold.harness.demo;

import io.leasehold.harness.process.NodeProcess;
import java.time.Duration;
import java.util.List;

/** Gracefully restarts each node in turn, as in an upgrade, while the others serve requests. */
final class RollingRestartScene {

  private static final Duration EXIT_MAX = Duration.ofSeconds(20);

  private final Stage stage;
  private final HeldLeases heldLeases;

  RollingRestartScene(Stage stage) {
    this.stage = stage;
    this.heldLeases = new HeldLeases(stage);
  }

  void play() {
    stage.scene("rolling-restart", "Rolling restart");
    List<String> nodes = stage.leaderLast();
    nodes.forEach(heldLeases::acquire);
    stage.say(
        "Each node holds %s leases (TTL %s) and is under load."
            .formatted(HeldLeases.LEASES, Figures.of(HeldLeases.TTL)));
    try (Load load = Load.on(stage)) {
      for (String restarted : nodes) {
        restart(restarted, nodes);
      }
      load.checkServed();
    }
  }

  private void restart(String node, List<String> nodes) {
    NodeProcess process = stage.cluster().process(node);
    boolean led = stage.cluster().leader().equals(node);
    long start = System.nanoTime();
    process.terminate();
    int code = process.awaitExit(EXIT_MAX);
    stage.say(
        "kill -TERM %s: %s%s exited with code %s after %s"
            .formatted(
                process.pid(),
                node,
                led ? " (the leader)" : "",
                code,
                Figures.of(Stage.since(start))));
    stage.cluster().restart(node);
    stage.say("%s is serving again after %s".formatted(node, Figures.of(Stage.since(start))));
    heldLeases.checkHeld(nodes.stream().filter(other -> !other.equals(node)).toList());
    heldLeases.acquire(node);
  }
}
