package io.leasehold.harness.demo;

import io.leasehold.harness.process.LocalCluster;
import io.leasehold.harness.process.NodePlan;
import io.leasehold.harness.process.WorkFolder;
import java.nio.file.Path;
import java.util.stream.Collectors;

/** Plays scenes on three new processes, from their start to their end. */
final class Play {

  private final Narrator narrator;
  private final String name;

  /**
   * @param name for the temporary folder
   */
  Play(Narrator narrator, String name) {
    this.narrator = narrator;
    this.name = name;
  }

  /** What is played. */
  interface Script {

    /**
     * Plays it.
     *
     * @param folder a temporary one, for whatever else is needed
     */
    void play(Stage stage, Path folder);
  }

  /**
   * Plays it. However this process ends, no process stays behind. The temporary folder is removed,
   * unless something went wrong: then the narration names the logs in it.
   *
   * @return whether every promise held
   */
  boolean of(Script script) {
    long start = System.nanoTime();
    WorkFolder folder = WorkFolder.create(name);
    LocalCluster cluster = LocalCluster.of(LocalCluster.plan(folder.path(), 3, NodePlan.SMALL_JVM));
    Stage stage = new Stage(cluster, narrator);
    Thread cleanUpAtExit =
        new Thread(
            () -> {
              stage.cancel();
              cluster.killAll();
              folder.close();
            },
            name + "-clean-up");
    Runtime.getRuntime().addShutdownHook(cleanUpAtExit);
    boolean isPlayed = false;
    try {
      narrator.say("Starting three local node processes, with their data in " + folder.path());
      script.play(stage, folder.path());
      isPlayed = true;
    } catch (RuntimeException e) {
      if (!stage.isCancelled()) {
        stage.promise(false, "The scenario ran to completion", reason(e));
      }
    } finally {
      cluster.close();
    }
    if (stage.isCancelled()) {
      return false;
    }
    Runtime.getRuntime().removeShutdownHook(cleanUpAtExit);
    boolean allHeld = isPlayed && stage.broken() == 0;
    if (allHeld) {
      folder.close();
    } else {
      narrator.say(
          "Node logs: "
              + stage.logs().stream().map(Path::toString).collect(Collectors.joining(", ")));
    }
    narrator.end(stage.held(), stage.broken(), Stage.since(start));
    return allHeld;
  }

  private static String reason(RuntimeException e) {
    return e.getMessage() == null ? e.toString() : e.getMessage();
  }
}
