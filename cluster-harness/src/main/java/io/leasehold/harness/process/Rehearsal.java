package io.leasehold.harness.process;

import io.leasehold.server.Main;
import io.leasehold.server.client.NodeClient;
import io.leasehold.server.node.NodeLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/**
 * The training run for the class data archive (JEP 350, {@code -XX:ArchiveClassesAtExit}), which
 * the build runs. Starts a single node in this process, uses a lease, and shuts down gracefully.
 */
public final class Rehearsal {

  private static final Duration START_MAX = Duration.ofMinutes(1);
  private static final Duration TTL = Duration.ofSeconds(5);
  private static final int EXIT_FAILURE = 1;

  private Rehearsal() {}

  /**
   * Performs the training run and exits. A failure must neither fail nor hang the build, because
   * nodes also start with a partial archive or none.
   *
   * @param args the node's data directory, which is deleted first if an earlier run left it
   */
  public static void main(String[] args) {
    NodeLog.errorsOnly();
    try {
      train(Path.of(args[0]));
    } catch (Throwable e) { // Halt, or the node would keep this process alive.
      System.err.println("the class data archive is incomplete because the training run failed:");
      e.printStackTrace();
      Runtime.getRuntime().halt(EXIT_FAILURE);
    }
    System.exit(0);
  }

  private static void train(Path folder) throws IOException {
    if (Files.exists(folder)) {
      WorkFolder.remove(folder);
    }
    NodePlan plan = NodePlan.cluster(folder, 1).getFirst();
    Thread node = new Thread(() -> Main.main(plan.arguments().toArray(String[]::new)), "rehearsal");
    node.setDaemon(true);
    node.start();

    NodeClient client = NodeClient.of(plan.http());
    Patience.await("node readiness", START_MAX, client::isHealthy);
    NodeClient.await(client.acquire("lease", "owner", TTL, Duration.ZERO));
    NodeClient.await(client.find("lease", "owner"));
    NodeClient.await(client.list());
    NodeClient.await(client.status());
    NodeClient.await(client.release("lease", "owner"));
  }
}
