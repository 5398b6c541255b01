package io.leasehold.harness.process;

import io.leasehold.harness.Main;
import io.leasehold.harness.client.NodeClient;
import io.leasehold.harness.node.NodeLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A node alone in this process, from its start over a lease or two to its end in order. Run when
 * the jar is built, by a Java that archives the classes that this needs (JEP 350, {@code
 * -XX:ArchiveClassesAtExit}).
 */
public final class Rehearsal {

  private static final Duration START_MAX = Duration.ofMinutes(1);
  private static final Duration TTL = Duration.ofSeconds(5);
  private static final int NOT_PLAYED = 1;

  private Rehearsal() {}

  /**
   * Runs it, and ends this process. Where it cannot be played to its end there is an archive of
   * less, or none, and nodes start as any program does: no reason to fail a build, or to hang it.
   *
   * @param args the folder of the node; one that is there is from an earlier time, and is removed
   */
  public static void main(String[] args) {
    NodeLog.errorsOnly();
    try {
      play(Path.of(args[0]));
    } catch (Throwable e) { // The node would keep this process alive.
      System.err.println("the class data archive is incomplete because the training run failed:");
      e.printStackTrace();
      Runtime.getRuntime().halt(NOT_PLAYED);
    }
    System.exit(0);
  }

  private static void play(Path folder) throws IOException {
    if (Files.exists(folder)) {
      WorkFolder.remove(folder);
    }
    NodePlan plan = LocalCluster.plan(folder, 1, List.of()).get(0);
    Thread node = new Thread(() -> Main.main(plan.arguments().toArray(String[]::new)), "rehearsal");
    node.setDaemon(true);
    node.start();

    NodeClient client = NodeClient.of(plan.http());
    Patience.until(
        "node readiness", START_MAX, () -> Optional.of(client).filter(NodeClient::isHealthy));
    NodeClient.await(client.acquire("lease", "owner", TTL, Duration.ZERO));
    NodeClient.await(client.find("lease", "owner"));
    NodeClient.await(client.list());
    NodeClient.await(client.status());
    NodeClient.await(client.release("lease", "owner"));
  }
}
