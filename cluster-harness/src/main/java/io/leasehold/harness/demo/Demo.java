package io.leasehold.harness.demo;

import io.leasehold.harness.process.LocalCluster;
import io.leasehold.harness.process.NodeProcess;
import java.time.Duration;

/** Runs all scenes of the demo on three new node processes. */
public final class Demo {

  private final Narrator narrator;

  public Demo(Narrator narrator) {
    this.narrator = narrator;
  }

  /**
   * Runs the demo. No node process outlives this process.
   *
   * @return whether every check passed
   */
  public boolean play() {
    return new Play(narrator, "demo").of((stage, folder) -> play(stage));
  }

  private static void play(Stage stage) {
    start(stage);
    ContentionScene.Outcome contention = new ContentionScene(stage).play();
    new KillScene(stage).play(contention);
    new PauseScene(stage).play();
    new LeaderScene(stage).play();
    new EndScene(stage).play();
  }

  /** Starts all nodes, and prints their process ids and addresses. */
  static void start(Stage stage) {
    LocalCluster cluster = stage.cluster();
    long start = System.nanoTime();
    stage.start(cluster);
    Duration took = Stage.since(start);
    for (String id : cluster.ids()) {
      NodeProcess process = cluster.process(id);
      stage.say("%s is up: pid %s, %s".formatted(id, process.pid(), process.http().uri()));
    }
    stage.say(
        "%s is the leader. All three nodes are serving after %s."
            .formatted(cluster.leader(), Figures.of(took)));
  }
}
