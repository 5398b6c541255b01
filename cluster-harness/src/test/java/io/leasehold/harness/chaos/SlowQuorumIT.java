package io.leasehold.harness.chaos;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.harness.process.JsonClient;
import io.leasehold.server.client.NodeClient;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** A minority is down, so every commit waits for n2, whose fsync calls are delayed. n1 leads. */
@Isolated("Members that are short of CPU time are really overloaded, and must reject acquires")
final class SlowQuorumIT extends SlowDiskTestBase {

  private static final String ACQUIRE = "{\"owner\":\"a\",\"ttl\":\"5m\",\"renewal\":\"caller\"}";

  @ParameterizedTest(name = "{0} members, called at n{1}")
  @CsvSource({"3, 1", "5, 3"})
  void aLightLoadIsNotRejected(int size, int called) throws Exception {
    plan(size);
    NodeClient node = cluster.start().client("n" + called);
    JsonClient http = cluster.http("n" + called).withTimeout(Duration.ofSeconds(30));
    eventually(() -> assertThat(node.failureTolerance().join()).hasValue(size / 2));
    List<String> holds = new ArrayList<>();
    for (int i = 0; i < 30; i++) {
      JsonNode grant = JsonClient.json(post(http, "held" + i + "/acquire", ACQUIRE, 0).join());
      holds.add("{\"holdId\":" + grant.required("holdId") + "}");
    }
    cluster.ids().subList(size / 2 + 1, size).forEach(cluster::kill);
    lead("n1");
    delaySyncs(200, "n2");
    // Each check commits an entry and polls the members, which report the median of five syncs.
    for (int i = 0; i < 5; i++) {
      eventually(() -> assertThat(node.failureTolerance().join()).hasValue(0));
    }

    List<CompletableFuture<HttpResponse<String>>> responses = new ArrayList<>();
    for (int i = 0; i < 200; i++) {
      int holder = i % holds.size();
      responses.add(post(http, "held" + holder + "/renew", holds.get(holder), 50L * i));
      responses.add(post(http, "new" + i + "/acquire", ACQUIRE, 50L * i));
    }

    assertThat(
            responses.stream()
                .map(CompletableFuture::join)
                .filter(it -> it.statusCode() != 200)
                .map(HttpResponse::body))
        .as("failed requests")
        .isEmpty();
  }

  private CompletableFuture<HttpResponse<String>> post(
      JsonClient http, String path, String body, long delayMillis) {
    return new CompletableFuture<String>()
        .completeOnTimeout(body, delayMillis, MILLISECONDS)
        .thenCompose(due -> http.post("/leases/" + path, due));
  }
}
