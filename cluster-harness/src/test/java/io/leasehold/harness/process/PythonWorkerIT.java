package io.leasehold.harness.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.leasehold.Lease;
import io.leasehold.LeaseSettings;
import io.leasehold.harness.HostPort;
import io.leasehold.harness.wire.Wire;
import io.leasehold.raft.RemoteLeases;
import io.leasehold.raft.RemoteLeasesConfig;
import io.leasehold.servers.Programs;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Runs the worker in docs/http.md as printed. */
@Isolated
final class PythonWorkerIT {

  private static final String LEASE = "reports";
  private static final String TOKEN = "token-of-the-python-worker-test";
  private static final Duration TTL = Duration.ofSeconds(10);
  private static final Duration LIMIT = Duration.ofSeconds(30);

  /** A write that the resource received. It rejects none, so overlapping work would show. */
  private record Write(String owner, long token, long at) {}

  @TempDir Path directory;
  private final List<Write> writes = new CopyOnWriteArrayList<>();
  private final Map<String, Process> workers = new HashMap<>();
  private HttpServer server;

  @BeforeAll
  static void requirePython() {
    assumeTrue(Programs.areInstalled("python3"), "python3 is not on the path");
  }

  @BeforeEach
  void extractWorkerAndStartResource() throws IOException {
    Matcher block =
        Pattern.compile("(?s)## A worker in Python\n.*?```python\n(.*?)```")
            .matcher(Files.readString(Path.of("../docs/http.md")));
    assertThat(block.find()).isTrue();
    Files.writeString(directory.resolve("worker.py"), block.group(1));
    server = HttpServer.create(new InetSocketAddress(HostPort.LOOPBACK, 0), 0);
    server.createContext(
        "/resource",
        exchange -> {
          JsonNode body = Wire.tree(exchange.getRequestBody().readAllBytes());
          write(body.required("owner").asText(), body.required("fencingToken").asLong());
          respond(exchange, Map.of());
        });
    server.setExecutor(task -> new Thread(task).start());
    server.start();
  }

  @AfterEach
  void stop() throws IOException {
    workers.values().forEach(worker -> worker.destroyForcibly().onExit().join());
    server.stop(0);
    for (String owner : workers.keySet()) {
      System.out.println(owner + ":\n" + Files.readString(directory.resolve(owner + ".log")));
    }
  }

  @Test
  void holderSurvivesMemberRestartsAndIsReplacedWhenKilled() throws Exception {
    try (LocalCluster cluster =
            LocalCluster.of(LocalCluster.plan(directory, 3, NodePlan.SMALL_JVM));
        RemoteLeases client = RemoteLeases.connect(startMembers(cluster))) {
      List<String> members =
          cluster.ids().stream().map(id -> "http://" + cluster.plan(id).http()).toList();
      startWorker("first", members);
      awaitWrite(write -> write.owner().equals("first"));
      startWorker("second", members);
      Lease java = client.lease(LeaseSettings.of(LEASE, "java", TTL));
      var javaWork =
          java.acquire(Duration.ofMinutes(5))
              .thenCompose(
                  granted -> {
                    write("java", java.fencingToken().orElseThrow());
                    return java.release();
                  });

      for (String id : cluster.ids()) {
        cluster.process(id).terminate();
        cluster.process(id).awaitExit(LIMIT);
        cluster.restart(id);
      }
      cluster.kill(cluster.leader());
      long memberKilled = System.nanoTime();
      // Work after a whole TTL proves a renewal by the surviving members.
      awaitWrite(write -> write.at() - memberKilled > TTL.toNanos());
      assertThat(turns()).extracting(Write::owner).containsExactly("first");

      workers.get("first").destroyForcibly().waitFor();
      long holderKilled = System.nanoTime();
      awaitWrite(write -> write.owner().equals("second"));
      Duration replacement = Duration.ofNanos(turns().get(1).at() - holderKilled);
      System.out.println("The killed holder was replaced after " + replacement);
      assertThat(replacement).isLessThan(TTL.plusSeconds(1));

      workers.get("second").destroy();
      assertThat(workers.get("second").onExit()).succeedsWithin(LIMIT);
      assertThat(javaWork).succeedsWithin(LIMIT);
      assertThat(turns())
          .extracting(Write::owner)
          .containsExactlyInAnyOrder("first", "second", "java");
      assertThat(turns()).extracting(Write::token).isSorted().doesNotHaveDuplicates();
    }
  }

  @Test
  void workerStopsWritingAtItsDeadlineWhileARenewalHangs() throws Exception {
    AtomicInteger renewals = new AtomicInteger();
    route(
        "acquire",
        exchange -> {
          // The worker must subtract this delay from the grant's validity period.
          Patience.rest(Duration.ofMillis(1_500));
          respond(exchange, grant(Duration.ofMillis(3_500)));
        });
    route(
        "renew",
        exchange -> {
          if (renewals.incrementAndGet() == 2) {
            respondEndlessly(exchange);
          } else {
            exchange.sendResponseHeaders(503, -1);
          }
        });

    startWorker("first", List.of(serverUrl()));

    await().atMost(LIMIT).until(() -> renewals.get() > 3);
    assertThat(writes).as("only the step between the first two renewals").hasSize(1);
  }

  @Test
  void workerReleasesItsLeaseAfterALossAndOnSigterm() throws Exception {
    AtomicInteger releases = new AtomicInteger();
    Duration valid = Duration.ofHours(1);
    route("acquire", exchange -> respond(exchange, grant(valid)));
    route(
        "renew",
        exchange ->
            respond(
                exchange,
                releases.get() == 0
                    ? Map.of("alive", false)
                    : Map.of("alive", true, "validMillis", valid.toMillis())));
    route(
        "release",
        exchange -> respond(exchange, Map.of("released", releases.incrementAndGet() > 1)));

    startWorker("first", List.of(serverUrl()));
    await().atMost(LIMIT).until(() -> releases.get() == 1);
    long lost = System.nanoTime();
    awaitWrite(write -> write.at() - lost > 0);
    workers.get("first").destroy();

    assertThat(workers.get("first").onExit()).succeedsWithin(LIMIT);
    assertThat(releases).hasValue(2);
  }

  private RemoteLeasesConfig startMembers(LocalCluster cluster) throws IOException {
    Path token = Files.writeString(directory.resolve("token"), TOKEN);
    Iterator<Integer> ports = FreePorts.find(cluster.ids().size()).iterator();
    List<String> seeds = new ArrayList<>();
    for (String id : cluster.ids()) {
      int port = ports.next();
      cluster.setFlags(id, "--client-port=" + port, "--http-token-file=" + token);
      seeds.add(HostPort.LOOPBACK + ":" + port);
    }
    cluster.startAll();
    return RemoteLeasesConfig.of("local", String.join(",", seeds));
  }

  private void startWorker(String owner, List<String> members) throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder("python3", "worker.py", LEASE, owner, serverUrl() + "/resource")
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve(owner + ".log").toFile());
    builder.command().addAll(members);
    builder.environment().putAll(Map.of("HTTP_TOKEN", TOKEN, "no_proxy", HostPort.LOOPBACK));
    workers.put(owner, builder.start());
  }

  private void write(String owner, long token) {
    writes.add(new Write(owner, token, System.nanoTime()));
  }

  private void awaitWrite(Predicate<Write> expected) {
    await().atMost(LIMIT).until(() -> writes.stream().anyMatch(expected));
  }

  /** Returns each write whose owner or token differs from that of the previous one. */
  private List<Write> turns() {
    List<Write> turns = new ArrayList<>();
    Write previous = new Write("", 0, 0);
    for (Write write : writes) {
      if (write.token() != previous.token() || !write.owner().equals(previous.owner())) {
        turns.add(write);
      }
      previous = write;
    }
    return turns;
  }

  private String serverUrl() {
    return "http://" + HostPort.LOOPBACK + ":" + server.getAddress().getPort();
  }

  private void route(String action, HttpHandler handler) {
    server.createContext("/leases/" + LEASE + "/" + action, handler);
  }

  private static Map<String, ?> grant(Duration valid) {
    return Map.of(
        "acquired", true, "fencingToken", 7, "holdId", "id", "validMillis", valid.toMillis());
  }

  private static void respond(HttpExchange exchange, Map<String, ?> body) throws IOException {
    try (exchange) {
      exchange.sendResponseHeaders(200, 0);
      exchange.getResponseBody().write(Wire.text(body).getBytes(StandardCharsets.UTF_8));
    }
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
