package io.leasehold.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.raft.MemberConfig;
import io.leasehold.raft.RemoteLeasesConfig;
import io.leasehold.server.HostPort;
import io.leasehold.server.client.NodeClient;
import io.leasehold.server.http.HttpNodes;
import io.leasehold.server.http.OpenApi;
import io.leasehold.server.http.OpenApi.Operation;
import io.leasehold.server.wire.EventView;
import io.leasehold.server.wire.HoldAnswer;
import io.leasehold.server.wire.Wire;
import io.leasehold.store.Member;
import io.leasehold.testing.FreePorts;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Validates the responses of a real member and a client node against docs/openapi.yaml. */
final class OpenApiIT {
  private final HttpClient http = NodeClient.newHttp();
  private final Set<Operation> succeeded = new HashSet<>();
  private OpenApi api;
  private HostPort at;

  @Test
  @Timeout(120)
  void everyOperationRespondsAsDescribed(@TempDir Path directory) throws Exception {
    api = new OpenApi();
    Member n1 = new Member("n1", HostPort.LOOPBACK, FreePorts.next());
    int clientPort = FreePorts.next();
    MemberConfig config =
        MemberConfig.of("test", "n1", List.of(n1), directory).withClientPort(clientPort);
    RemoteLeasesConfig remote = RemoteLeasesConfig.of("test", HostPort.LOOPBACK + ":" + clientPort);
    try (ServerNode member =
        ServerNode.start(NodeSettings.member(config, HttpNodes.ANY_PORT, Optional.empty()))) {
      use(member);
      useLeasesWhileWatching();
      administer(n1);
      sendBadRequests();
      try (ServerNode client =
          ServerNode.start(NodeSettings.client(remote, HttpNodes.ANY_PORT, Optional.empty()))) {
        use(client);
        call(200, "GET /health", "");
        call(409, "GET /status", "");
        call(409, "POST /leases/a/renew", "{'holdId':'x'}");
      }
      use(member);
      member.backend().close();
      call(503, "GET /health", "");
      call(503, "GET /leases", "");
      call(200, "GET /leases/a?owner=other", "");
    }
    // Test removal on two fake members, because the real cluster's only member cannot be removed.
    try (HttpNodes twoMembers = new HttpNodes()) {
      at = twoMembers.address("n1");
      call(200, "DELETE /members/n2", "");
      twoMembers.setStatus("n1", Optional.empty(), Optional.of("the disk is full"));
      call(200, "GET /status", "");
      call(503, "GET /live", "");
    }

    assertThat(succeeded).containsExactlyInAnyOrderElementsOf(api.operations());
  }

  private void use(ServerNode node) {
    at = node.http();
    await().atMost(Duration.ofMinutes(1)).until(NodeClient.of(at)::isHealthy);
  }

  private void useLeasesWhileWatching() throws Exception {
    HttpResponse<Stream<String>> response =
        http.send(request("GET /events", "").build(), BodyHandlers.ofLines());
    Operation watch = new Operation("GET", "/events");
    String described = api.response(watch, response.statusCode());
    api.assertResponse(described, response.headers(), "");
    try (Stream<String> lines = response.body()) {
      renewAsCaller();
      renewOnNode();
      Iterator<String> data = lines.filter(line -> line.startsWith("data: ")).iterator();
      Set<String> missing = new HashSet<>(Set.of("leader", "granted", "revoked", "lost"));
      while (!missing.isEmpty()) {
        String json = data.next().substring("data: ".length());
        api.assertValid(described + "/content/text~1event-stream/x-data-schema", json);
        missing.remove(Wire.read(json, EventView.class).event());
      }
    }
    succeeded.add(watch);
  }

  private void renewAsCaller() throws Exception {
    String acquire = "{'owner':'me','ttl':'1m','wait':'0s','value':'v','renewal':'caller'}";
    HoldAnswer hold = Wire.read(call(200, "POST /leases/a/acquire", acquire), HoldAnswer.class);
    String id = "{'holdId':'" + hold.holdId() + "'}";
    assertThat(call(200, "POST /leases/a/acquire", acquire)).contains("holder");
    String repeatable =
        "{'owner':'me','ttl':'%s','wait':'1ms','renewal':'caller','requestId':'0123456789abcdef012345'}";
    assertThat(call(200, "POST /leases/a/acquire", repeatable.formatted("1m")))
        .isEqualTo("{\"acquired\":false,\"queued\":true}");
    assertThat(call(400, "POST /leases/a/acquire", repeatable.formatted("2m")))
        .contains("requestId", "another ttl");
    assertThat(call(200, "POST /leases/a/acquire", repeatable.formatted("1m").replace("1ms", "0s")))
        .isEqualTo("{\"acquired\":false,\"queued\":false}");
    assertThat(call(200, "POST /leases/a/renew", id)).contains("validMillis");
    assertThat(call(200, "GET /leases?prefix=a&limit=1", "")).contains("value");
    call(200, "POST /leases/a/release", id);
    assertThat(call(200, "POST /leases/a/renew", id)).contains("false");
    call(200, "GET /leases/a", "");
    call(200, "DELETE /leases/a", "");
  }

  private void renewOnNode() throws Exception {
    call(
        200,
        "POST /leases/b/acquire",
        "{'owner':'me','ttl':'1m','releaseOnShutdown':true,'renewal':'node'}");
    call(200, "GET /leases/b", "");
    call(200, "GET /leases/b?owner=me", "");
    call(200, "GET /leases/b?owner=other", "");
    call(200, "DELETE /leases/b?unsafe=true", "");
    await().until(() -> call(200, "GET /leases/b?owner=me", "").contains("false"));
    call(200, "POST /leases/b/release", "{'owner':'me'}");
  }

  private void administer(Member n1) throws Exception {
    for (Operation operation : api.operations()) {
      if (operation.method().equals("HEAD")) {
        call(200, "HEAD " + operation.pathWith("a"), "");
        call(200, "GET " + operation.pathWith("a"), "");
      }
    }
    call(200, "GET /status?tolerance=true", "");
    call(200, "POST /transfer", "{'to':'n1'}");
    call(200, "POST /members", "{'id':'n1','address':'" + n1.address() + "'}");
    call(200, "POST /snapshot", "");
    call(200, "GET /backup", "");
  }

  private void sendBadRequests() throws Exception {
    call(400, "POST /leases/a/acquire", "{'owner':'me','ttl':'soon'}");
    call(400, "DELETE /members/n1", "");
    check(403, request("GET /status", "").header("Origin", "null").build(), "");
    call(404, "GET /unknown", "");
    call(405, "PUT /status", "");
    call(413, "POST /transfer", " ".repeat(20_000));
  }

  private String call(int status, String line, String singleQuoted) throws Exception {
    String body = singleQuoted.replace('\'', '"');
    return check(status, request(line, body).build(), body);
  }

  private HttpRequest.Builder request(String line, String body) {
    String[] words = line.split(" ", 2);
    return HttpRequest.newBuilder(at.uri().resolve(words[1]))
        .method(words[0], BodyPublishers.ofString(body));
  }

  private String check(int status, HttpRequest request, String body) throws Exception {
    HttpResponse<String> response = http.send(request, BodyHandlers.ofString());
    assertThat(response.statusCode()).as("%s: %s", request, response.body()).isEqualTo(status);
    Optional<Operation> operation =
        api.operations().stream()
            .filter(each -> each.method().equals(request.method()))
            .filter(each -> request.uri().getPath().matches(each.pathWith("[^/]+")))
            .findFirst();
    api.assertResponse(
        operation.map(each -> api.response(each, status)).orElse("/components/responses/Rejected"),
        response.headers(),
        response.body());
    if (status == 200) {
      succeeded.add(operation.orElseThrow());
      if (!body.isEmpty()) {
        api.assertValid(api.requestSchema(operation.orElseThrow()), body);
      }
    }
    return response.body();
  }
}
