package io.leasehold.server.http;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.server.client.NodeCallException;
import io.leasehold.server.client.NodeClient;
import io.leasehold.server.wire.AcquireAnswer;
import io.leasehold.server.wire.HandleView;
import io.leasehold.server.wire.HolderView;
import io.leasehold.server.wire.LeaseRow;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class LeasesOverHttpTest {

  private static final Duration TTL = Duration.ofSeconds(3);
  private static final Duration NONE = Duration.ZERO;
  private static final Duration LONG = Duration.ofMinutes(1);

  @AutoClose private final HttpNodes nodes = new HttpNodes();
  private final NodeClient n1 = nodes.client("n1");
  private final NodeClient n2 = nodes.client("n2");

  @Test
  void responsesHaveTheDocumentedFormat() {
    assertThat(
            post(
                "/leases/printer/acquire", "{\"owner\":\"a\",\"ttl\":\"3s\",\"renewal\":\"node\"}"))
        .isEqualTo("200 {\"acquired\":true,\"fencingToken\":1,\"ttlMillis\":3000}");
    assertThat(
            body(
                nodes.send(
                    "n2",
                    "POST",
                    "/leases/printer/acquire",
                    "{\"owner\":\"b\",\"ttl\":\"3s\",\"renewal\":\"node\"}")))
        .isEqualTo("200 {\"acquired\":false,\"holder\":{\"owner\":\"a\",\"node\":\"n1\"}}");
    assertThat(get("/leases"))
        .isEqualTo(
            "200 [{\"name\":\"printer\",\"holder\":{\"owner\":\"a\",\"node\":\"n1\"},"
                + "\"fencingToken\":1,\"ttlMillis\":3000,\"remainingMillis\":3000,\"waiters\":0}]");
    assertThat(get("/leases/printer"))
        .isEqualTo(
            "200 {\"name\":\"printer\",\"holder\":{\"owner\":\"a\",\"node\":\"n1\"},"
                + "\"fencingToken\":1,\"ttlMillis\":3000,\"remainingMillis\":3000,\"waiters\":0}");
    assertThat(get("/leases/printer?owner=a"))
        .matches(
            "200 \\{\"name\":\"printer\",\"alive\":true,\"fencingToken\":1,"
                + "\"remainingMillis\":[0-9]+,\"holder\":\\{\"owner\":\"a\",\"node\":\"n1\"}}");
    assertThat(get("/leases/printer?owner=b"))
        .isEqualTo(
            "200 {\"name\":\"printer\",\"alive\":false,\"fencingToken\":null,"
                + "\"remainingMillis\":0,\"holder\":{\"owner\":\"a\",\"node\":\"n1\"}}");
    assertThat(post("/leases/printer/release", "{\"owner\":\"b\"}"))
        .isEqualTo("200 {\"released\":false}");
    assertThat(post("/leases/printer/release", "{\"owner\":\"a\"}"))
        .isEqualTo("200 {\"released\":true}");
    assertThat(post("/leases/printer/release", "{\"owner\":\"a\"}"))
        .isEqualTo("200 {\"released\":false}");
    assertThat(get("/leases/printer"))
        .isEqualTo(
            "200 {\"name\":\"printer\",\"holder\":null,\"fencingToken\":null,\"ttlMillis\":null,"
                + "\"remainingMillis\":null,\"waiters\":0}");
    assertThat(get("/leases")).isEqualTo("200 []");
  }

  @Test
  void nameMayHaveDecodedSlashes() {
    assertThat(
            post(
                "/leases/billing/run/acquire",
                "{\"owner\":\"a\",\"ttl\":\"3s\",\"renewal\":\"node\"}"))
        .contains("\"acquired\":true");

    assertThat(get("/leases/billing/run"))
        .contains("\"name\":\"billing/run\"", "\"fencingToken\":1")
        .isEqualTo(get("/leases/billing%2Frun"));
    assertThat(get("/leases/billing/release")).startsWith("405");
    assertThat(post("/leases/billing/run/release", "{\"owner\":\"a\"}"))
        .isEqualTo("200 {\"released\":true}");
  }

  @Test
  void computedDurationsAndNullsAreAccepted() {
    for (String wait : List.of("null", "'4.999999429s'")) {
      String acquire =
          "{'owner':'a','ttl':'2.999999429s','wait':%s,'reclaim':null,'requestId':null,'renewal':'node'}"
              .formatted(wait);
      assertThat(post("/leases/printer/acquire", acquire.replace('\'', '"')))
          .isEqualTo("200 {\"acquired\":true,\"fencingToken\":1,\"ttlMillis\":3000}");
    }
  }

  @Test
  void listingIsPagedOnRequest() {
    for (String name : List.of("job1", "job2", "job3")) {
      NodeClient.await(n1.acquire(name, "a", TTL, NONE));
    }

    assertThat(get("/leases?limit=2")).contains("job1", "job2").doesNotContain("job3");
    assertThat(get("/leases?after=job1&limit=1")).contains("job2").doesNotContain("job1", "job3");
    assertThat(get("/leases?after=job3")).isEqualTo("200 []");
    for (String limit : List.of("0", "10001", "many")) {
      assertThat(get("/leases?limit=" + limit)).startsWith("400").contains("must be 1 to 10000");
    }
  }

  @Test
  void specialCharactersInNamesSurviveUrlEncoding() {
    List<String> names =
        List.of(
            "a/b", "100%", "http://host:80/x?y#z", "größe 日本 🖨", "a+b", "..", "%2F", "acquire");

    for (String name : names) {
      assertThat(NodeClient.await(n1.acquire(name, "o+ö", TTL, NONE)).acquired()).isTrue();
    }

    assertThat(NodeClient.await(n2.list()).stream().map(LeaseRow::name))
        .containsExactlyInAnyOrderElementsOf(names);
    for (String name : names) {
      assertThat(NodeClient.await(n1.find(name, "o+ö")).alive()).as(name).isTrue();
      assertThat(NodeClient.await(n1.release(name, "o+ö")).released()).as(name).isTrue();
    }
  }

  @Test
  void secondAcquireOfTheHolderConfirmsItsHold() {
    AcquireAnswer first = NodeClient.await(n1.acquire("printer", "a", TTL, NONE));
    AcquireAnswer second =
        NodeClient.await(n1.acquire("printer", "a", Duration.ofSeconds(5), NONE));

    assertThat(second).isEqualTo(first);
  }

  @Test
  void laterAcquireUsesItsOwnTtl() {
    acquired(n1, "a");
    NodeClient.await(n1.release("printer", "a"));

    NodeClient.await(n1.acquire("printer", "a", Duration.ofSeconds(9), NONE));

    assertThat(NodeClient.await(n2.find("printer")).ttlMillis()).isEqualTo(9_000);
  }

  @Test
  void waiterIsHandedTheLease() {
    long first = acquired(n1, "a");
    CompletableFuture<AcquireAnswer> waiting = n2.acquire("printer", "b", TTL, LONG);
    awaitWaiters(1);

    NodeClient.await(n1.release("printer", "a"));

    assertThat(NodeClient.await(waiting).fencingToken()).isGreaterThan(first);
    assertThat(NodeClient.await(n2.find("printer", "b")).alive()).isTrue();
  }

  @Test
  void waiterIsDeniedAfterItsTimeout() {
    acquired(n1, "a");
    CompletableFuture<AcquireAnswer> waiting =
        n2.acquire("printer", "b", TTL, Duration.ofSeconds(10));
    awaitWaiters(1);

    nodes.time.advance(Duration.ofSeconds(10));

    assertThat(NodeClient.await(waiting).acquired()).isFalse();
    assertThat(NodeClient.await(n1.find("printer")).waiters()).isZero();
  }

  @Test
  void disconnectedClientLeavesTheQueue() {
    acquired(n1, "a");
    CompletableFuture<AcquireAnswer> waiting = n2.acquire("printer", "b", TTL, LONG);
    awaitWaiters(1);

    waiting.cancel(true);

    awaitWaiters(0);
    NodeClient.await(n1.release("printer", "a"));
    assertThat(NodeClient.await(n1.find("printer")).holder()).isNull();
  }

  @Test
  void undeliveredGrantIsReleased() {
    nodes.cluster.disconnect("n2");
    CompletableFuture<AcquireAnswer> acquiring = n2.acquire("printer", "b", TTL, LONG);
    await("the pending acquire")
        .until(() -> nodes.send("n2", "GET", "/metrics", "").body().contains("http_handles 1.0"));

    acquiring.cancel(true);
    await("the disconnect").until(() -> cancelled("n2"));
    nodes.cluster.reconnect("n2");

    await("a free lease").until(() -> NodeClient.await(n1.find("printer")).holder() == null);
    assertThat(NodeClient.await(n2.find("printer", "b")).alive()).isFalse();
  }

  @Test
  void secondRequestKeepsTheQueuePositionAfterTheFirstDisconnects() {
    acquired(n1, "a");
    CompletableFuture<AcquireAnswer> first = n2.acquire("printer", "b", TTL, LONG);
    awaitWaiters(1);
    CompletableFuture<AcquireAnswer> second = n2.acquire("printer", "b", TTL, LONG);
    nodes.send("n2", "GET", "/status", "");

    first.cancel(true);
    await("the disconnect").until(() -> cancelled("n2"));
    NodeClient.await(n1.release("printer", "a"));

    assertThat(NodeClient.await(second).acquired()).isTrue();
    assertThat(NodeClient.await(n2.find("printer", "b")).alive()).isTrue();
  }

  @Test
  void disconnectDuringARepeatedAcquireKeepsTheHold() {
    acquired(n2, "b");
    nodes.cluster.pause("n2");
    CompletableFuture<AcquireAnswer> confirming = n2.acquire("printer", "b", TTL, NONE);

    confirming.cancel(true);
    nodes.cluster.resume("n2");
    nodes.send("n2", "GET", "/status", "");

    assertThat(NodeClient.await(n2.find("printer", "b")).alive()).isTrue();
  }

  @Test
  void lostLeaseIsNotAliveAndItsReleaseReturnsFalse() {
    acquired(n1, "a");
    nodes.cluster.disconnect("n1");

    nodes.time.advance(TTL);

    HandleView view = NodeClient.await(n1.find("printer", "a"));
    assertThat(view.alive()).isFalse();
    assertThat(view.remainingMillis()).isZero();
    assertThat(view.fencingToken()).isNull();
    nodes.cluster.reconnect("n1");
    assertThat(NodeClient.await(n1.release("printer", "a")).released()).isFalse();
  }

  @Test
  void localHoldIsReportedWithoutTheStore() {
    acquired(n1, "a");
    nodes.cluster.disconnect("n1");

    HandleView view = NodeClient.await(n1.find("printer", "a"));

    assertThat(view.alive()).isTrue();
    assertThat(view.holder()).isEqualTo(new HolderView("a", "n1"));
  }

  @Test
  void handlesOfUnheldLeasesAreDropped() {
    for (int i = 0; i < 50; i++) {
      NodeClient.await(n1.acquire("lease-" + i, "a", TTL, NONE));
      NodeClient.await(n2.acquire("lease-" + i, "b", TTL, NONE));
      NodeClient.await(n1.release("lease-" + i, "a"));
    }
    acquired(n1, "lost");
    nodes.cluster.disconnect("n1");
    nodes.time.advance(TTL);

    await("handles dropped").until(() -> metrics("n1").contains("leasehold_http_handles 0.0"));
    assertThat(metrics("n2")).contains("leasehold_http_handles 0.0");
  }

  @Test
  void partitionedNodeRespondsUnavailableOrIndeterminate() {
    nodes.cluster.disconnect("n1");
    CompletableFuture<AcquireAnswer> acquiring = n1.acquire("printer", "a", TTL, NONE);
    await("the pending acquire").until(() -> metrics("n1").contains("leasehold_http_handles 1.0"));

    nodes.time.advance(Duration.ofMinutes(1));

    assertThat(acquiring)
        .failsWithin(Duration.ofSeconds(10))
        .withThrowableThat()
        .havingCause()
        .isInstanceOfSatisfying(
            NodeCallException.class,
            failure -> {
              assertThat(failure.status()).isEqualTo(503);
              assertThat(failure.error()).isIn("unavailable", "indeterminate");
            });
  }

  private static long acquired(NodeClient node, String owner) {
    AcquireAnswer answer = NodeClient.await(node.acquire("printer", owner, TTL, NONE));
    assertThat(answer.acquired()).isTrue();
    return requireNonNull(answer.fencingToken());
  }

  private void awaitWaiters(int count) {
    await(count + " waiters").until(() -> NodeClient.await(n1.find("printer")).waiters() == count);
  }

  private boolean cancelled(String node) {
    return metrics(node).contains("leasehold_http_acquires_total{outcome=\"cancelled\"} 1.0");
  }

  private String metrics(String node) {
    return nodes.send(node, "GET", "/metrics", "").body();
  }

  private String post(String path, String body) {
    return body(nodes.send("n1", "POST", path, body));
  }

  private String get(String path) {
    return body(nodes.send("n1", "GET", path, ""));
  }

  private static String body(HttpResponse<String> response) {
    return response.statusCode() + " " + response.body();
  }
}
