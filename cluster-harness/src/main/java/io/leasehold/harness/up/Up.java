package io.leasehold.harness.up;

import io.leasehold.server.HostPort;
import io.leasehold.server.http.HttpPort;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Collectors;

/** Runs an interactive local cluster and its web page until the process is stopped. */
public final class Up {

  private Up() {}

  /**
   * Starts the cluster and the page, then blocks indefinitely.
   *
   * @param folder the persistent data directory; empty for a temporary one
   * @param reports a directory of chaos reports; empty for their default location
   * @throws IllegalArgumentException if an argument is invalid; the message is one sentence
   * @throws io.leasehold.server.http.HttpStartException if the HTTP address cannot be bound
   * @throws IllegalStateException if a node does not start; the message names the kept logs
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
    playground.start();
    PageHttp page =
        PageHttp.start(http, playground, reports.map(Reports::in).orElseGet(Reports::found));
    Runtime.getRuntime().addShutdownHook(new Thread(page::close, "up-page-end"));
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
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
