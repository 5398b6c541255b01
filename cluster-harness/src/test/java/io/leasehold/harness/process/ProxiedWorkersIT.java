package io.leasehold.harness.process;

import static io.leasehold.harness.process.PythonWorkers.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.leasehold.harness.process.PythonWorkers.Write;
import io.leasehold.server.HostPort;
import io.leasehold.servers.Programs;
import java.io.IOException;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Seven of the manual's workers behind each of nginx and HAProxy. {@code -Dquiet.seconds=240} adds
 * a time without changes, which can exceed the proxies' timeouts.
 */
@Isolated
final class ProxiedWorkersIT {

  /** nginx's default for the time that it avoids a member after a failed connection. */
  private static final Duration FAIL_TIMEOUT = Duration.ofSeconds(10);

  @Test
  void holderAndQueueSurviveARollingRestartAndARedeployment(@TempDir Path directory)
      throws Exception {
    assumeTrue(
        Programs.areInstalled("python3", "nginx", "haproxy"), "needs python3, nginx and haproxy");
    try (LocalCluster cluster = LocalCluster.start(directory, 3)) {
      List<HostPort> members = cluster.ids().stream().map(id -> cluster.plan(id).http()).toList();
      try (Fleet nginx = Fleet.behind(ReverseProxy.nginx(directory, members), directory);
          Fleet haproxy = Fleet.behind(ReverseProxy.haproxy(directory, members), directory)) {
        List<Fleet> fleets = List.of(nginx, haproxy);
        for (Fleet fleet : fleets) {
          fleet.start();
        }
        Patience.rest(Duration.ofSeconds(Long.getLong("quiet.seconds", 0)));

        for (String id : cluster.ids()) {
          cluster.process(id).stop();
          cluster.restart(id);
          Patience.rest(FAIL_TIMEOUT);
        }

        for (Fleet fleet : fleets) {
          fleet.redeploy();
          fleet.stopInTurn(List.of("w0", "w4", "w5", "w6", "new"));
        }
      }
    }
  }

  private record Fleet(ReverseProxy proxy, PythonWorkers workers) implements AutoCloseable {

    static Fleet behind(ReverseProxy proxy, Path directory) throws IOException {
      String name = proxy.name();
      return new Fleet(proxy, new PythonWorkers(directory.resolve(name), "billing/" + name));
    }

    void start() throws IOException {
      workers.start("w0", List.of(proxy.url()));
      workers.awaitWrite(write -> write.owner().equals("w0"));
      for (int i = 1; i < 7; i++) {
        workers.start("w" + i, List.of(proxy.url()));
        awaitWaiters(i);
      }
      try (Stream<String> events = http().get("/events", BodyHandlers.ofLines()).join().body()) {
        assertThat(events.findFirst()).hasValue("event: leader");
      }
    }

    void redeploy() throws IOException {
      workers.kill("w1");
      workers.terminate("w2");
      workers.terminate("w3");
      awaitWaiters(3);
      workers.start("new", List.of(proxy.url()));
      awaitWaiters(4);
    }

    void stopInTurn(List<String> owners) {
      long now = System.nanoTime();
      for (String owner : owners) {
        workers.awaitWrite(write -> write.owner().equals(owner) && write.at() - now > 0);
        workers.terminate(owner);
      }
      assertThat(workers.turns()).as(proxy.name()).extracting(Write::owner).isEqualTo(owners);
    }

    private void awaitWaiters(int count) {
      JsonClient http = http();
      await()
          .atMost(LIMIT)
          .ignoreExceptions()
          .until(
              () -> JsonClient.json(http.get("/leases/billing%2F" + proxy.name()).join()),
              lease -> lease.required("waiters").asInt() == count);
    }

    private JsonClient http() {
      return JsonClient.of(proxy.url()).withTimeout(LIMIT);
    }

    @Override
    public void close() throws IOException {
      proxy.close();
      workers.close();
    }
  }
}
