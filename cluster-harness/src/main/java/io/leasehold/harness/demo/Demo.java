package io.leasehold.harness.demo;

import io.leasehold.harness.process.LocalCluster;
import io.leasehold.harness.process.WorkFolder;
import io.leasehold.internal.platform.OperatingSystem;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Collectors;

/** Runs all scenes of the demo on three new node processes. */
public final class Demo {

  private final Narrator narrator;

  public Demo(Narrator narrator) {
    this.narrator = narrator;
  }

  /**
   * Runs the demo. No node process outlives this process. The temporary directory is deleted on
   * success; after a failure it is kept, and the paths of its logs are printed.
   *
   * @return whether every check passed
   */
  public boolean play() {
    long start = System.nanoTime();
    narrator.say("Starting three local node processes. On busy cores, this can take a minute.");
    if (OperatingSystem.current() == OperatingSystem.WINDOWS) {
      narrator.say(
          "Windows has no signals. Below, kill -9 terminates a node, kill -STOP and kill -CONT"
              + " suspend and resume its threads through the JDK's debugger interface, and"
              + " kill -TERM closes its standard input, which shuts it down gracefully.");
    }
    WorkFolder folder = WorkFolder.create("demo");
    LocalCluster cluster = LocalCluster.of(folder.path(), 3);
    Stage stage = new Stage(cluster, narrator);
    Thread cleanUpAtExit =
        new Thread(
            () -> {
              stage.cancel();
              cluster.killAll();
              folder.close();
            },
            "demo-clean-up");
    Runtime.getRuntime().addShutdownHook(cleanUpAtExit);
    boolean completed = false;
    try {
      narrator.say("Their data is in " + folder.path());
      play(stage);
      completed = true;
    } catch (RuntimeException e) {
      if (!stage.isCancelled()) {
        stage.check(false, "The scenario ran to completion", reason(e));
      }
    } finally {
      cluster.close();
    }
    if (stage.isCancelled()) {
      return false;
    }
    Runtime.getRuntime().removeShutdownHook(cleanUpAtExit);
    boolean allPassed = completed && stage.broken() == 0;
    if (allPassed) {
      folder.close();
    } else {
      narrator.say(
          "Node logs: "
              + cluster.logs().stream().map(Path::toString).collect(Collectors.joining(", ")));
    }
    narrator.end(stage.held(), stage.broken(), Stage.since(start));
    return allPassed;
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
  private static void start(Stage stage) {
    LocalCluster cluster = stage.cluster();
    long start = System.nanoTime();
    stage.start();
    Duration took = Stage.since(start);
    for (String id : cluster.ids()) {
      long pid = cluster.process(id).pid();
      stage.say("%s is up: pid %s, %s".formatted(id, pid, cluster.plan(id).http().uri()));
    }
    stage.say(
        "%s is the leader. All three nodes are serving after %s."
            .formatted(cluster.leader(), Figures.of(took)));
  }

  private static String reason(RuntimeException e) {
    return e.getMessage() == null ? e.toString() : e.getMessage();
  }
}
