package io.leasehold.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.raft.MemberConfig;
import io.leasehold.server.HostPort;
import io.leasehold.server.client.NodeClient;
import io.leasehold.server.http.IdentityTokens;
import io.leasehold.server.wire.Wire;
import io.leasehold.store.Member;
import io.leasehold.store.member.storage.StoreLocation;
import io.leasehold.testing.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** The rights and limits of several applications on one member's HTTP port. */
final class HttpCallersIT {

  private static final HttpClient HTTP = NodeClient.newHttp();
  private static final String SHARED = "shared";

  @TempDir private Path directory;
  @AutoClose private ServerNode node;

  @BeforeEach
  void start() throws IOException {
    Member n1 = new Member("n1", HostPort.LOOPBACK, FreePorts.next());
    MemberConfig config =
        MemberConfig.of("test", "n1", List.of(n1), StoreLocation.storeIn(directory))
            .withClientPort(FreePorts.next())
            .withClientAdmins(Set.of("ops"))
            .withClientPrefixes(Map.of("a", Set.of("a."), "b", Set.of("b."), "*", Set.of("c.")))
            .withClientQuotas(Map.of("b.leases", 2, "b.watches", 1, "c.connections", 1));
    Optional<String> shared = Optional.of(token(SHARED));
    IdentityTokens tokens =
        new IdentityTokens(save("a", "b", "c", "ops"), Files::readString, shared);
    node =
        ServerNode.start(
            NodeSettings.member(config, new HostPort(HostPort.LOOPBACK, 0), shared)
                .protectedBy(new HttpProtection(true, Optional.empty(), Optional.of(tokens))));
    await().atMost(Duration.ofMinutes(1)).until(NodeClient.of(node.http())::isHealthy);
  }

  @Test
  void identitySeesAndUsesOnlyItsPrefixes() {
    Stream.of("a.1", "b.1", "c.1", "c.2").forEach(name -> acquire(SHARED, name, "node"));

    assertThat(names("a", "/leases")).containsExactly("a.1", "c.1", "c.2");
    assertThat(names("a", "/leases?limit=2")).containsExactly("a.1", "c.1");
    assertThat(names("a", "/leases?after=c.1")).containsExactly("c.2");
    assertThat(names("ops", "/leases")).hasSize(4).isEqualTo(names(SHARED, "/leases"));
    try (Stream<String> events = events("a").body()) {
      assertThat(events.takeWhile(line -> !line.contains("c.2")))
          .anyMatch(line -> line.contains("a.1"))
          .noneMatch(line -> line.contains("b.1"));
    }
    assertThat(acquire("a", "b.2", "caller").body()).contains("no right", "client-prefixes");
    for (String request :
        List.of(
            "GET /leases/b.1",
            "GET /leases/b.1?owner=me",
            "GET /leases?prefix=b",
            "GET /events?prefix=b",
            "DELETE /leases/a.1",
            "GET /backup",
            "GET /digest",
            "POST /snapshot",
            "POST /transfer",
            "POST /members",
            "DELETE /members/n1")) {
      assertThat(send("a", request, "").statusCode()).as(request).isEqualTo(403);
      assertThat(send("unknown", request, "").statusCode()).as(request).isEqualTo(401);
    }
    assertThat(send("ops", "DELETE /leases/b.1", "").body()).contains("\"revoked\":true");
  }

  @Test
  void identitiesWithOneOwnerNameCannotTakeEachOthersLease() {
    acquire("a", "c.node", "node");
    acquire("a", "c.hold", "caller");
    String reclaim = "{'owner':'me','ttl':'1m','reclaim':true,'renewal':'%s'}";

    assertThat(acquire("b", "c.node", "node").statusCode()).isEqualTo(403);
    assertThat(send("b", "GET /leases/c.node?owner=me", "").statusCode()).isEqualTo(403);
    assertThat(send("b", "POST /leases/c.node/release", "{'owner':'me'}").statusCode())
        .isEqualTo(403);
    for (String name : List.of("c.node", "c.hold")) {
      String request = "POST /leases/" + name + "/acquire";
      assertThat(send("ops", request, reclaim.formatted("node")).statusCode()).isEqualTo(403);
      assertThat(send("b", request, reclaim.formatted("caller")).body())
          .contains("\"acquired\":false");
    }
    assertThat(send("a", "GET /leases/c.node?owner=me", "").body()).contains("\"alive\":true");
  }

  @Test
  void releaseOutsideThePrefixesDoesNotRevealTheOwner() {
    acquire("b", "b.held", "node");

    for (String name : List.of("b.held", "b.free")) {
      HttpResponse<String> response =
          send("a", "POST /leases/" + name + "/release", "{'owner':'me'}");
      assertThat(response.statusCode()).as(name).isEqualTo(200);
      assertThat(response.body()).isEqualTo("{\"released\":false}");
    }
    assertThat(send("b", "POST /leases/b.held/release", "{'owner':'me'}").body())
        .isEqualTo("{\"released\":true}");
  }

  @Test
  void quotaRejectsAcquiresAndStreamsButNotRenewalsOrOthers() {
    String hold = holdOf(acquire("b", "b.1", "caller"));
    acquire("b", "b.2", "node");

    for (String renewal : List.of("node", "caller")) {
      HttpResponse<String> excess = acquire("b", "b.3", renewal);
      assertThat(excess.statusCode()).isEqualTo(503);
      assertThat(excess.headers().firstValue("Retry-After")).contains("1");
      assertThat(excess.body()).contains("b.leases", "client-quotas");
    }
    assertThat(send("b", "POST /leases/b.1/renew", hold).body()).contains("\"alive\":true");
    assertThat(acquire("a", "a.1", "caller").statusCode()).isEqualTo(200);
    assertThat(events("b").statusCode()).isEqualTo(200);
    assertThat(events("b").statusCode()).isEqualTo(503);

    send("b", "POST /leases/b.2/release", "{'owner':'me'}");
    assertThat(acquire("b", "b.3", "caller").statusCode()).isEqualTo(200);
  }

  @Test
  void repeatFindsItsGrantAtTheQuotaAndOnlyForItsIdentity() {
    String body =
        "{'owner':'me','ttl':'10m','renewal':'caller','requestId':'%s'}".formatted("r".repeat(22));
    acquire("b", "b.1", "node");
    String hold = holdOf(send("b", "POST /leases/c.1/acquire", body));

    assertThat(holdOf(send("b", "POST /leases/c.1/acquire", body))).isEqualTo(hold);
    assertThat(send("b", "POST /leases/c.2/acquire", body).body()).contains("client-quotas");
    assertThat(send("a", "POST /leases/c.1/acquire", body).body()).contains("\"acquired\":false");
  }

  @Test
  void connectionBeyondTheQuotaMayOnlyRenewAndRelease() {
    String hold = holdOf(acquire("a", "c.1", "caller"));
    try (Stream<String> occupied = events("c").body()) {
      assertThat(occupied.iterator().next()).isEqualTo("event: leader");

      HttpResponse<String> excess = acquire("c", "c.2", "caller");
      assertThat(excess.statusCode()).isEqualTo(503);
      assertThat(excess.body()).contains("c.connections", "client-quotas");
      assertThat(send("c", "POST /leases/c.1/renew", hold).body()).contains("\"alive\":true");
      assertThat(send("c", "POST /leases/c.1/release", hold).body()).contains("\"released\":true");
    }
    await().until(() -> acquire("c", "c.2", "caller").statusCode() == 200);
  }

  @Test
  void withdrawnTokenLosesItsEventStreamAndOthersKeepTheirs() throws IOException {
    Iterator<String> kept = events("a").body().iterator();
    Stream<String> withdrawn = events("b").body();

    save("a");

    assertThat(CompletableFuture.runAsync(() -> withdrawn.forEach(_ -> {})))
        .failsWithin(Duration.ofSeconds(40))
        .withThrowableOfType(ExecutionException.class)
        .withCauseInstanceOf(UncheckedIOException.class);
    acquire("a", "a.later", "node");
    assertThat(Stream.generate(kept::next).limit(100).anyMatch(line -> line.contains("a.later")))
        .isTrue();
  }

  @Test
  void oneIdentityCannotTakeAllStreams() {
    assertThat(Stream.generate(() -> events("a").statusCode()).limit(33)).endsWith(200, 503);
    assertThat(events("b").statusCode()).isEqualTo(200);
  }

  @Test
  void pollerIsDeniedWithoutASessionUntilTheLeaseIsFree() {
    String hold = holdOf(acquire("a", "c.1", "caller"));
    long before = appliedIndex();
    for (int i = 0; i < 20; i++) {
      assertThat(acquire("b", "c.1", "caller").body()).contains("\"acquired\":false", "a/n1");
    }
    assertThat(appliedIndex() - before).as("an attempt takes four entries").isLessThan(60);

    send("a", "POST /leases/c.1/release", hold);
    assertThat(acquire("b", "c.1", "caller").body()).contains("\"acquired\":true");
  }

  @Test
  void changedFileAppliesWithoutARestart() throws IOException {
    save("a", "new");
    await().until(() -> send("new", "GET /leases", "").statusCode() == 200);
    assertThat(send("b", "GET /leases", "").statusCode()).isEqualTo(401);

    save("not valid");
    await().until(() -> send("unknown", "GET /health", "").body().contains("line 1"));
    assertThat(send("new", "GET /leases", "").statusCode()).isEqualTo(200);
  }

  private Path save(String... identities) throws IOException {
    return Files.write(
        directory.resolve("identities"),
        Stream.of(identities).map(identity -> identity + "=" + token(identity)).toList());
  }

  private static String token(String identity) {
    return "0123456789abcdef-" + identity;
  }

  private long appliedIndex() {
    return json(send("a", "GET /status", "")).get("appliedIndex").asLong();
  }

  private static String holdOf(HttpResponse<String> grant) {
    return "{'holdId':%s}".formatted(json(grant).get("holdId"));
  }

  private List<String> names(String identity, String path) {
    return json(send(identity, "GET " + path, "")).findValuesAsString("name");
  }

  private static JsonNode json(HttpResponse<String> response) {
    return Wire.read(response.body(), JsonNode.class);
  }

  private HttpResponse<String> acquire(String identity, String name, String renewal) {
    String body = "{'owner':'me','ttl':'1m','renewal':'%s'}".formatted(renewal);
    return send(identity, "POST /leases/" + name + "/acquire", body);
  }

  private HttpResponse<Stream<String>> events(String identity) {
    return HTTP.sendAsync(request(identity, "GET /events", ""), BodyHandlers.ofLines()).join();
  }

  private HttpResponse<String> send(String identity, String line, String body) {
    return HTTP.sendAsync(request(identity, line, body), BodyHandlers.ofString()).join();
  }

  private HttpRequest request(String identity, String line, String body) {
    String[] parts = line.split(" ", 2);
    return HttpRequest.newBuilder(node.http().uri().resolve(parts[1]))
        .header("Authorization", "Bearer " + token(identity))
        .method(parts[0], BodyPublishers.ofString(body.replace('\'', '"')))
        .build();
  }
}
