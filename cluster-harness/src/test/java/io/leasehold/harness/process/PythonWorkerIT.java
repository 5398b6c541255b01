package io.leasehold.harness.process;

import static io.leasehold.harness.process.PythonWorkers.LIMIT;
import static io.leasehold.harness.process.PythonWorkers.TOKEN;
import static io.leasehold.harness.process.PythonWorkers.TTL;
import static io.leasehold.harness.process.PythonWorkers.respond;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.net.httpserver.HttpExchange;
import io.leasehold.Lease;
import io.leasehold.LeaseSettings;
import io.leasehold.harness.process.PythonWorkers.Write;
import io.leasehold.raft.RemoteLeases;
import io.leasehold.raft.RemoteLeasesConfig;
import io.leasehold.servers.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Runs the worker in docs/http.md as printed. */
@Isolated
final class PythonWorkerIT {

  private static final String LEASE = "reports";

  @TempDir Path directory;
  @AutoClose private PythonWorkers workers;

  @BeforeAll
  static void requirePython() {
    assumeTrue(Programs.areInstalled("python3"), "python3 is not on the path");
  }

  @BeforeEach
  void startResource() throws IOException {
    workers = new PythonWorkers(directory, LEASE);
  }

  @Test
  void holderSurvivesMemberRestartsAndIsReplacedWhenKilled() throws Exception {
    try (LocalCluster cluster = LocalCluster.of(directory, 3);
        RemoteLeases client = RemoteLeases.connect(startMembers(cluster))) {
      List<String> members =
          cluster.ids().stream().map(id -> "http://" + cluster.plan(id).http()).toList();
      workers.start("first", members);
      workers.awaitWrite(write -> write.owner().equals("first"));
      workers.start("second", members);
      Lease java = client.lease(LeaseSettings.of(LEASE, "java", TTL));
      var javaWork =
          java.acquire(Duration.ofMinutes(5))
              .thenCompose(_ -> {
                workers.write("java", java.fencingToken().orElseThrow());
                return java.release();
              });

      for (String id : cluster.ids()) {
        cluster.process(id).stop();
        cluster.restart(id);
      }
      cluster.kill(cluster.leader());
      long memberKilled = System.nanoTime();
      // Work after a whole TTL proves a renewal by the surviving members.
      workers.awaitWrite(write -> write.at() - memberKilled > TTL.toNanos());
      assertThat(workers.turns()).extracting(Write::owner).containsExactly("first");

      workers.kill("first");
      long holderKilled = System.nanoTime();
      workers.awaitWrite(write -> write.owner().equals("second"));
      Duration replacement = Duration.ofNanos(workers.turns().get(1).at() - holderKilled);
      System.out.println("The killed holder was replaced after " + replacement);
      assertThat(replacement).isLessThan(TTL.plusSeconds(1));

      workers.terminate("second");
      assertThat(javaWork).succeedsWithin(LIMIT);
      assertThat(workers.turns())
          .extracting(Write::owner)
          .containsExactlyInAnyOrder("first", "second", "java");
      assertThat(workers.turns()).extracting(Write::token).isSorted().doesNotHaveDuplicates();
    }
  }

  @Test
  void workerStopsWritingAtItsDeadlineWhileARenewalHangs() throws Exception {
    AtomicInteger renewals = new AtomicInteger();
    workers.route(
        "acquire",
        exchange -> {
          // The worker must subtract this delay from the grant's validity period.
          Patience.rest(Duration.ofMillis(1_500));
          respond(exchange, grant(Duration.ofMillis(3_500)));
        });
    workers.route(
        "renew",
        exchange -> {
          if (renewals.incrementAndGet() == 2) {
            respondEndlessly(exchange);
          } else {
            exchange.sendResponseHeaders(503, -1);
          }
        });

    workers.start("first", List.of(workers.serverUrl()));

    await().atMost(LIMIT).until(() -> renewals.get() > 3);
    assertThat(workers.writes()).as("only the step between the first two renewals").hasSize(1);
  }

  @Test
  void workerReleasesItsLeaseAfterALossAndOnSigterm() throws Exception {
    AtomicInteger releases = new AtomicInteger();
    Duration valid = Duration.ofHours(1);
    workers.route("acquire", exchange -> respond(exchange, grant(valid)));
    workers.route(
        "renew",
        exchange ->
            respond(
                exchange,
                releases.get() == 0
                    ? Map.of("alive", false)
                    : Map.of("alive", true, "validMillis", valid.toMillis())));
    workers.route(
        "release",
        exchange -> respond(exchange, Map.of("released", releases.incrementAndGet() > 1)));

    workers.start("first", List.of(workers.serverUrl()));
    await().atMost(LIMIT).until(() -> releases.get() == 1);
    long lost = System.nanoTime();
    workers.awaitWrite(write -> write.at() - lost > 0);
    workers.terminate("first");

    assertThat(releases).hasValue(2);
  }

  private RemoteLeasesConfig startMembers(LocalCluster cluster) throws IOException {
    Path token = Files.writeString(directory.resolve("token"), TOKEN);
    // The cluster reads its members' status without the token.
    cluster.with(
        (_, node) -> node.arguments("--http-token-file", token, "--http-protect-reads=false"));
    return RemoteLeasesConfig.of("local", cluster.withClientPorts().start().seeds());
  }

  private static Map<String, ?> grant(Duration valid) {
    return Map.of(
        "acquired", true, "fencingToken", 7, "holdId", "id", "validMillis", valid.toMillis());
  }

  /** Sends a byte every 100 ms until the connection closes, so that no read timeout fires. */
  private static void respondEndlessly(HttpExchange exchange) throws IOException {
    exchange.sendResponseHeaders(200, 0);
    while (true) {
      exchange.getResponseBody().write(' ');
      exchange.getResponseBody().flush();
      Patience.rest(Duration.ofMillis(100));
    }
  }
}
