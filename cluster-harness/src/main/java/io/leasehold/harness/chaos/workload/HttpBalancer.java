package io.leasehold.harness.chaos.workload;

import io.leasehold.harness.process.JsonClient;
import io.leasehold.store.Member;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import tools.jackson.databind.JsonNode;

/**
 * A round-robin balancer without health checks or retries. It rotates per request, because a TCP
 * balancer would keep a holder on one member. It runs in the client's process, so that the client's
 * network faults apply. Thread-safe.
 */
final class HttpBalancer implements LeaseEndpoint {

  /** Not a secret: the members listen on loopback or in private network namespaces. */
  static final String TOKEN = "leasehold-chaos-token";

  private final List<JsonClient> backends;
  private final AtomicInteger rotation = new AtomicInteger();

  HttpBalancer(HttpClient http, String scheme, List<Member> members) {
    Map<String, String> headers = Map.of("Authorization", "Bearer " + TOKEN);
    this.backends =
        members.stream()
            .map(member ->
                JsonClient.of(http, scheme + "://" + member.address()).withHeaders(headers))
            .toList();
  }

  @Override
  public CompletionStage<JsonNode> post(
      String lease, String action, Map<String, String> body, Duration timeout) {
    return backends
        .get(Math.floorMod(rotation.getAndIncrement(), backends.size()))
        .withTimeout(timeout)
        .post("/leases/" + lease + "/" + action, body)
        .thenApply(JsonClient::json)
        // The request's own timeout does not cover the response's body.
        .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS);
  }
}
