package io.leasehold.harness.up;

import io.leasehold.harness.HostPort;
import io.leasehold.harness.http.HttpPort;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Collectors;

/** A cluster to play with and its page, from their start until the process is asked to end. */
public final class Up {

  private Up() {}

  /**
   * Runs it; does not return unless it cannot start.
   *
   * @param folder where the data is, and stays; empty for a temporary folder
   * @param reports a folder of chaos reports; empty for those that are found
   * @throws IllegalArgumentException when one of these is wrong, with one sentence
   * @throws io.leasehold.harness.http.HttpStartException when it cannot listen there
   * @throws IllegalStateException when a node does not start; says what it said
   */
  public static void run(
      OptionalInt nodes,
      Optional<Path> folder,
      HostPort http,
      Optional<Path> reports,
      PrintWriter out) {
    HttpPort.requireFree(http);
    ClusterFolder data =
        folder
            .map(path -> ClusterFolder.of(path, nodes))
            .orElseGet(() -> ClusterFolder.temporary(nodes));
    out.printf("Starting %s; this can take a minute.%n", nodes(data.ports().nodes()));
    out.flush();
    Playground playground = Playground.open(data);
    Runtime.getRuntime().addShutdownHook(new Thread(playground::close, "up-end"));
    playground.launch();
    playground.awaitServing();
    PageHttp page =
        PageHttp.start(http, playground, reports.map(Reports::in).orElseGet(Reports::found));
    out.printf(
        "%s %s on this machine: %s%n",
        nodes(playground.ids().size()),
        playground.ids().size() == 1 ? "runs" : "run",
        playground.ids().stream()
            .map(id -> id + " (pid " + playground.process(id).pid() + ")")
            .collect(Collectors.joining(", ")));
    out.printf(
        "Data directory: %s%s.%n",
        data.path(), data.isTemporary() ? " (deleted on exit)" : " (kept on exit)");
    out.printf(
        "Web page: %s (Ctrl-C stops the cluster)%n",
        new HostPort(http.host(), page.port()).uri() + "/");
    out.flush();
    awaitForEver();
  }

  private static String nodes(int count) {
    return count == 1 ? "1 node" : count + " nodes";
  }

  private static void awaitForEver() {
    try {
      new CountDownLatch(1).await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
