package io.leasehold.server.http;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.Lease;
import io.leasehold.LeaseLimits;
import io.leasehold.LeaseLost;
import io.leasehold.LeaseSettings;
import io.leasehold.server.client.NodeClient;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RevocationTest {

  private static final Duration TTL = Duration.ofSeconds(3);

  @AutoClose private final HttpNodes nodes = new HttpNodes();
  private final NodeClient n1 = nodes.client("n1");
  private final NodeClient n2 = nodes.client("n2");

  @Test
  void revocationWithoutATokenTargetsTheCurrentHold() {
    long token = acquired(n1, "a");

    assertThat(body(nodes.send("n2", "DELETE", "/leases/printer?reason=for+a%20test", "")))
        .isEqualTo("200 {\"revoked\":true,\"fencingToken\":" + token + "}");

    assertThat(NodeClient.await(n1.find("printer", "a")).alive()).isFalse();
    assertThat(body(nodes.send("n2", "DELETE", "/leases/printer", "")))
        .isEqualTo("200 {\"revoked\":false}");
  }

  @Test
  void revocationOfAnotherTokenLeavesTheHoldAlone() {
    long token = acquired(n1, "a");

    assertThat(NodeClient.await(n2.revoke("printer", token + 1, "for a test", false)).revoked())
        .isFalse();
    assertThat(NodeClient.await(n1.find("printer", "a")).alive()).isTrue();
    assertThat(NodeClient.await(n2.revoke("printer", token, "for a test", true)).revoked())
        .isTrue();
    assertThat(NodeClient.await(n1.find("printer", "a")).alive()).isFalse();
  }

  /** Returns bodies in JSON and form encoding, with either field name. */
  private static Stream<String> bodiesWith(Object token) {
    return Stream.of(
            "{\"NAME\":VALUE}",
            "{\"reason\":\"stuck\",\"NAME\":\"VALUE\"}",
            "{\"token\":VALUE,\"fencingToken\":VALUE}",
            "NAME=VALUE\n",
            "reason=stuck&NAME=VALUE")
        .flatMap(body -> Stream.of("token", "fencingToken").map(it -> body.replace("NAME", it)))
        .map(body -> body.replace("VALUE", token.toString()));
  }

  @Test
  void revocationWithTheHoldersTokenInTheBodySucceeds() {
    for (String body : bodiesWith("VALUE").toList()) {
      long token = acquired(n1, "a");

      assertThat(revoke("", body.replace("VALUE", Long.toString(token))))
          .as(body)
          .isEqualTo("200 {\"revoked\":true,\"fencingToken\":" + token + "}");
      assertThat(NodeClient.await(n1.find("printer", "a")).alive()).isFalse();
      NodeClient.await(n1.release("printer", "a"));
    }
  }

  @Test
  void revocationWithAFormerHoldersTokenInTheBodySparesTheSuccessor() {
    long former = acquired(n1, "a");
    NodeClient.await(n1.release("printer", "a"));
    acquired(n1, "b");

    for (String query : List.of("", "?unsafe=true", "?token=" + former)) {
      for (String body : bodiesWith(former).toList()) {
        assertThat(revoke(query, body))
            .as(body)
            .isEqualTo("200 {\"revoked\":false,\"fencingToken\":" + former + "}");
      }
    }
    assertThat(NodeClient.await(n1.find("printer", "b")).alive()).isTrue();
  }

  @Test
  void revocationWithAnInvalidTokenInTheBodyIsRejected() {
    assertThat(acquired(n1, "a")).isEqualTo(1);

    for (String token : List.of("0", "-1", "1.5", "true", "[1]", "9".repeat(19))) {
      for (String body : bodiesWith(token).toList()) {
        String field = body.contains("token") ? "token" : "fencingToken";
        assertThat(revoke("", body))
            .as(body)
            .startsWith("400 ")
            .contains("\"field\":\"" + field + "\"", field + " must be a positive number");
      }
    }
    assertThat(NodeClient.await(n1.find("printer", "a")).alive()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"null", "\"\"", "\" \"", "[]", "{}"})
  void revocationWithANullOrEmptyTokenSparesTheHolder(String token) {
    acquired(n1, "a");

    for (String field : List.of("token", "fencingToken")) {
      assertThat(revoke("?unsafe=true", "{\"%s\":%s}".formatted(field, token)))
          .startsWith("400 ")
          .contains("\"field\":\"" + field + "\"", "omit the field");
    }
    assertThat(NodeClient.await(n1.find("printer", "a")).alive()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"?token", "?token=", "?token=null", "?unsafe", "?unsafe=", "/"})
  void revocationWithAnEmptyPartInItsUrlSparesTheHolder(String suffix) {
    acquired(n1, "a");

    assertThat(revoke(suffix, "")).matches("40[04] .*");
    assertThat(NodeClient.await(n1.find("printer", "a")).alive()).isTrue();
  }

  @Test
  void revocationWithTokensThatDisagreeIsRejected() {
    assertThat(acquired(n1, "a")).isEqualTo(1);

    assertThat(
            List.of(
                revoke("?token=1", "{\"token\":2}"),
                revoke("?token=1", "{\"fencingToken\":2}"),
                revoke("", "{\"token\":1,\"fencingToken\":2}"),
                revoke("", "token=1&fencingToken=2")))
        .allSatisfy(response ->
            assertThat(response)
                .startsWith("400 ")
                .contains("two different fencing tokens, 1 and 2"));
    assertThat(NodeClient.await(n1.find("printer", "a")).alive()).isTrue();
  }

  private String revoke(String query, String body) {
    return body(nodes.send("n2", "DELETE", "/leases/printer" + query, body));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--x\r\nContent-Disposition: form-data; name=\"token\"\r\n\r\n7\r\n--x--\r\n",
        "{\"fencing_token\":7}",
        "fencing_token=7",
        "{\"a\":{\"token\":7}}",
        "{\"token\":7,\"token\":1}",
        "token=7&token=1",
        "token=",
        "token=null",
        "{token: 1}",
        "7",
        "[7]",
        "the token is 7",
        "{\"unsafe\":true}",
        "token=1&unsafe=true",
        "{\"reason\":7}",
        "{\"reason\":\" \"}",
        "reason=%ff"
      })
  void revocationWithAnUnreadableBodyOrAnUnknownFieldChangesNothing(String body) {
    acquired(n1, "a");

    assertThat(revoke("", body)).startsWith("400 ");
    assertThat(NodeClient.await(n1.find("printer", "a")).alive()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"{\"reason\":\"größe = 7\"}", "reason=gr%C3%B6%C3%9Fe+%3D+7", "reason=größe = 7"})
  void reasonInTheBodyReachesTheHolder(String body) {
    Lease lease = nodes.cluster.node("n3").lease(LeaseSettings.of("printer", "a", TTL));
    CompletableFuture<LeaseLost> lost = new CompletableFuture<>();
    var _ = lease.onLost(lost::complete);
    assertThat(lease.acquire()).succeedsWithin(Duration.ofSeconds(10)).isEqualTo(true);

    assertThat(revoke("?reason=other", body)).startsWith("400 ").contains("different reasons");
    assertThat(revoke("", body)).startsWith("200 ");

    assertThat(lost.thenApply(LeaseLost::message))
        .succeedsWithin(Duration.ofSeconds(10))
        .asString()
        .contains("größe = 7");
  }

  @Test
  void longestNameAndReasonFitTheRequestLine() {
    String name = "é".repeat(LeaseLimits.NAME_BYTES_MAX / 2);
    String reason = "锁".repeat(LeaseLimits.REASON_CHARS_MAX);
    Long token = NodeClient.await(n1.acquire(name, "a", TTL, Duration.ZERO)).fencingToken();

    assertThat(NodeClient.await(n2.revoke(name, token, reason, true)).revoked()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"{}", "\n", "{\"reason\":null}", "{\"reason\":\"a, token: 7\"}"})
  void bodyWithoutATokenTargetsTheCurrentHold(String body) {
    long token = acquired(n1, "a");

    assertThat(body(nodes.send("n2", "DELETE", "/leases/printer", body)))
        .isEqualTo("200 {\"revoked\":true,\"fencingToken\":" + token + "}");
  }

  @ParameterizedTest
  @ValueSource(strings = {"{\"token\":1}", "{\"token\":\"1\"}", "token=1", "fencingToken=01"})
  void bodyOfARevocationMayRepeatTheTokenOfTheQuery(String body) {
    assertThat(acquired(n1, "a")).isEqualTo(1);

    assertThat(body(nodes.send("n2", "DELETE", "/leases/printer?token=1", body)))
        .isEqualTo("200 {\"revoked\":true,\"fencingToken\":1}");
  }

  private static long acquired(NodeClient node, String owner) {
    return requireNonNull(
        NodeClient.await(node.acquire("printer", owner, TTL, Duration.ZERO)).fencingToken());
  }

  private static String body(HttpResponse<String> response) {
    return response.statusCode() + " " + response.body();
  }
}
