package io.leasehold.server.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.argumentSet;

import io.leasehold.server.HostPort;
import io.leasehold.server.wire.Wire;
import java.io.IOException;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Every invalid request gets an error response in the documented format. */
final class InvalidRequestsTest {

  @AutoClose private static final HttpNodes NODES = new HttpNodes();
  private static final String ACQUIRE = "/leases/printer/acquire";
  private static final String GOOD = "{\"owner\":\"a\",\"ttl\":\"3s\",\"renewal\":\"node\"}";

  static Stream<Arguments> invalidRequests() {
    return Stream.of(
        row("a transfer without a target", "POST", "/transfer", "{}", 400, "to"),
        row("a transfer to a non-member", "POST", "/transfer", "{\"to\":\"n9\"}", 400, "to"),
        row("an unknown transfer field", "POST", "/transfer", "{\"to\":\"n1\",\"x\":1}", 400, "x"),
        row("a snapshot with a query", "POST", "/snapshot?x=1", "", 400, "x"),
        row("no body", "POST", ACQUIRE, "", 400, "body"),
        row("no JSON", "POST", ACQUIRE, "garbage", 400, "body"),
        row("truncated JSON", "POST", ACQUIRE, "{\"owner\":", 400, "body"),
        row("two JSON objects", "POST", ACQUIRE, GOOD + GOOD, 400, "body"),
        row("an array", "POST", ACQUIRE, "[1]", 400, "body"),
        row("null", "POST", ACQUIRE, "null", 400, "body"),
        row("deep nesting", "POST", ACQUIRE, "[".repeat(10_000), 400, "body"),
        row("a field twice", "POST", ACQUIRE, "{\"owner\":\"a\",\"owner\":\"b\"}", 400, "body"),
        row("no owner", "POST", ACQUIRE, "{\"ttl\":\"3s\"}", 400, "owner"),
        row("no ttl", "POST", ACQUIRE, "{\"owner\":\"a\"}", 400, "ttl"),
        row("a number for the owner", "POST", ACQUIRE, with("owner", "7"), 400, "owner"),
        row("null for the owner", "POST", ACQUIRE, with("owner", "null"), 400, "owner"),
        row("a blank owner", "POST", ACQUIRE, with("owner", "\" \""), 400, "owner"),
        row("a control character", "POST", ACQUIRE, with("owner", "\"a\\u0000\""), 400, "owner"),
        row("a lone surrogate", "POST", ACQUIRE, with("owner", "\"\\ud800\""), 400, "owner"),
        row(
            "a long owner",
            "POST",
            ACQUIRE,
            with("owner", "\"" + "a".repeat(257) + "\""),
            400,
            "owner"),
        row("a ttl without unit", "POST", ACQUIRE, with("ttl", "\"3\""), 400, "ttl"),
        row("a number for the ttl", "POST", ACQUIRE, with("ttl", "3"), 400, "ttl"),
        row("a negative ttl", "POST", ACQUIRE, with("ttl", "\"-3s\""), 400, "ttl"),
        row("a zero ttl", "POST", ACQUIRE, with("ttl", "\"0s\""), 400, "ttl"),
        row("a short ttl", "POST", ACQUIRE, with("ttl", "\"99ms\""), 400, "ttl"),
        row("a long ttl", "POST", ACQUIRE, with("ttl", "\"25h\""), 400, "ttl"),
        row("a huge ttl", "POST", ACQUIRE, with("ttl", "\"999999999999h\""), 400, "ttl"),
        row(
            "a ttl beyond long",
            "POST",
            ACQUIRE,
            with("ttl", "\"99999999999999999999s\""),
            400,
            "ttl"),
        row("a bad wait", "POST", ACQUIRE, with("wait", "\"soon\""), 400, "wait"),
        row("a long wait", "POST", ACQUIRE, with("wait", "\"25h\""), 400, "wait"),
        row("a text for reclaim", "POST", ACQUIRE, with("reclaim", "\"true\""), 400, "reclaim"),
        row("an unknown field", "POST", ACQUIRE, with("wiat", "\"1s\""), 400, "wiat"),
        row("null for the renewal", "POST", ACQUIRE, with("renewal", "null"), 400, "renewal"),
        row("an acquire with a query", "POST", ACQUIRE + "?wait=10s", GOOD, 400, "wait"),
        row(
            "a release with a query",
            "POST",
            "/leases/printer/release?token=1",
            "{\"owner\":\"a\"}",
            400,
            "token"),
        row("a removal with a field", "DELETE", "/members/n2", "{\"dryRun\":true}", 400, "dryRun"),
        row("a snapshot with a field", "POST", "/snapshot", "member=n2", 400, "member"),
        row("a blank name", "POST", "/leases/%20/acquire", GOOD, 400, "name"),
        row("an empty name", "POST", "/leases//acquire", GOOD, 400, "name"),
        row("a NUL in the name", "POST", "/leases/a%00b/acquire", GOOD, 400, "name"),
        row("a long name", "POST", "/leases/" + "a".repeat(513) + "/acquire", GOOD, 400, "name"),
        row("a name that is not UTF-8", "GET", "/leases/%ff", "", 400, "path"),
        row("release without owner", "POST", "/leases/printer/release", "{}", 400, "owner"),
        row("release with a ttl", "POST", "/leases/printer/release", GOOD, 400, "ttl"),
        row("a blank owner parameter", "GET", "/leases/printer?owner=", "", 400, "owner"),
        row("two owner parameters", "GET", "/leases/printer?owner=a&owner=b", "", 400, "owner"),
        row("an unknown query", "GET", "/leases/printer?ownr=a", "", 400, "ownr"),
        row("an unknown list parameter", "GET", "/leases?x=1", "", 400, "x"),
        row("a non-numeric token", "DELETE", "/leases/printer?token=x", "", 400, "token"),
        row("token 0", "DELETE", "/leases/printer?token=0", "", 400, "token"),
        row(
            "a huge token",
            "DELETE",
            "/leases/printer?token=99999999999999999999",
            "",
            400,
            "token"),
        row("a bad flag", "DELETE", "/leases/printer?unsafe=yes", "", 400, "unsafe"),
        row(
            "a long reason",
            "DELETE",
            "/leases/printer?reason=" + "a".repeat(1001),
            "",
            400,
            "reason"),
        row("no such path", "GET", "//", "", 404, "path"),
        row("no such resource", "GET", "/lease", "", 404, "path"),
        row("an empty segment in a name", "POST", "/leases/a//b/acquire", GOOD, 404, "path"),
        row("a short request id", "POST", ACQUIRE, with("requestId", "\"1234\""), 400, "requestId"),
        row(
            "a request id with renewal by the node",
            "POST",
            ACQUIRE,
            with("requestId", "\"" + "x".repeat(22) + "\""),
            400,
            "requestId"),
        row("no such verb", "POST", "/leases/printer/extend", GOOD, 404, "path"),
        row("get an acquire", "GET", ACQUIRE, "", 405, "method"),
        row("put a lease", "PUT", "/leases/printer", GOOD, 405, "method"),
        row("post to the list", "POST", "/leases", GOOD, 405, "method"),
        row("delete the status", "DELETE", "/status", "", 405, "method"),
        row("a huge body", "POST", ACQUIRE, " ".repeat(16 * 1024) + GOOD, 413, "body"),
        row("a very huge body", "POST", ACQUIRE, " ".repeat(4_000_000), 413, "body"));
  }

  @ParameterizedTest
  @MethodSource("invalidRequests")
  void invalidRequestIsRejectedWithItsStatusAndField(
      String method, String path, String body, int status, String field) throws IOException {
    HttpResponse<String> response = NODES.send("n1", method, path, body);

    assertThat(response.statusCode()).isEqualTo(status);
    assertThat(response.headers().firstValue("Content-Type"))
        .hasValue("application/json; charset=utf-8");
    JsonNode error = Wire.tree(response.body().getBytes(StandardCharsets.UTF_8));
    assertThat(error.path("error").asString()).isEqualTo("invalid");
    assertThat(error.path("field").asString()).isEqualTo(field);
    assertThat(error.path("message").asString()).isNotBlank().doesNotContain("\n", "Exception");
  }

  @Test
  void acquireWithoutRenewalGrantsNothingAndExplainsBothValues() {
    HttpResponse<String> response =
        NODES.send("n1", "POST", "/leases/forever/acquire", "{\"owner\":\"a\",\"ttl\":\"3s\"}");

    assertThat(response.statusCode()).isEqualTo(400);
    assertThat(Wire.read(response.body(), JsonNode.class).path("message").asString())
        .contains("\"renewal\":\"caller\"", "\"renewal\":\"node\"");
    assertThat(NODES.send("n1", "GET", "/leases/forever", "").body()).contains("\"holder\":null");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "{}", "\n"})
  void changeWithoutArgumentsAcceptsAnEmptyBody(String body) {
    assertThat(NODES.send("n1", "POST", "/snapshot", body).statusCode()).isEqualTo(200);
    assertThat(NODES.send("n1", "DELETE", "/members/n2", body).statusCode()).isEqualTo(200);
  }

  @Test
  void wrongMethodListsTheAllowedOnes() {
    HttpResponse<String> response = NODES.send("n1", "PUT", "/leases/printer", GOOD);

    assertThat(response.headers().firstValue("Allow")).hasValue("DELETE, GET, HEAD");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "nonsense\r\n\r\n",
        "GET /leases/%zz HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n",
        "GET /leases/% HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n",
        "POST /leases/x/acquire HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Length: -1\r\n\r\n",
      })
  void malformedRequestIsRejected(String request) throws IOException {
    assertThat(raw(request)).startsWith("HTTP/1.").contains(" 400 ").doesNotContain("Exception");
  }

  @Test
  void errorEscapesBidiControlsAndLineBreaks() {
    HttpResponse<String> member =
        NODES.send("n1", "POST", "/transfer", "{\"to\":\"n\u202e9\u2028\"}");
    HttpResponse<String> field = NODES.send("n1", "POST", "/transfer", "{\"t\u2066o\":\"n9\"}");

    assertThat(Wire.read(member.body(), JsonNode.class).path("message").asString())
        .endsWith("one of the members: n\\u202e9\\u2028");
    assertThat(Wire.read(field.body(), JsonNode.class).path("field").asString())
        .isEqualTo("t\\u2066o");
  }

  @Test
  void oversizedHeadersAreRejected() throws IOException {
    assertThat(raw("GET /leases/" + "a".repeat(20_000) + " HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n"))
        .contains(" 400 ", "\"error\":\"invalid\"", "16 KiB");
  }

  @Test
  void unencodedBytesOfANameAreTakenAsUtf8() throws IOException {
    String request = "GET /leases/größe HTTP/1.1\r\nHost: 127.0.0.1\r\nConnection: close\r\n\r\n";

    assertThat(raw(request)).contains("\"name\":\"größe\"");
  }

  @Test
  void malformedRequestsAreCounted() throws IOException {
    double before = unreadable();

    assertThat(raw("nonsense\r\n\r\n")).contains("400");

    assertThat(unreadable()).isEqualTo(before + 1);
  }

  private static double unreadable() {
    String metrics = NODES.send("n1", "GET", "/metrics", "").body();
    return Double.parseDouble(
        metrics.replaceFirst("(?s).*\nleasehold_http_unreadable_total (\\S+).*", "$1"));
  }

  private static String raw(String request) throws IOException {
    HostPort at = NODES.address("n1");
    try (Socket socket = new Socket(at.host(), at.port())) {
      socket.setSoTimeout(10_000);
      socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
      socket.getOutputStream().flush();
      socket.shutdownOutput();
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private static Arguments row(
      String what, String method, String path, String body, int status, String field) {
    return argumentSet(what, method, path, body, status, field);
  }

  private static String with(String field, String value) {
    return switch (field) {
      case "owner" -> "{\"owner\":" + value + ",\"ttl\":\"3s\"}";
      case "ttl" -> "{\"owner\":\"a\",\"ttl\":" + value + "}";
      case "renewal" -> GOOD.replace("\"node\"", value);
      default -> GOOD.replace("}", ",\"" + field + "\":" + value + "}");
    };
  }

  @Test
  void conflictingRenewalFieldsAreRejected() {
    String acquire = "{\"owner\":\"a\",\"ttl\":\"3s\",\"renewal\":";
    assertThat(NODES.send("n1", "POST", "/leases/a/acquire", acquire + "\"client\"}").body())
        .contains("renewal must be caller or node");
    assertThat(
            NODES
                .send(
                    "n1",
                    "POST",
                    "/leases/a/acquire",
                    acquire + "\"caller\",\"releaseOnShutdown\":true}")
                .body())
        .contains("omit releaseOnShutdown");
    assertThat(
            NODES
                .send("n1", "POST", "/leases/a/release", "{\"owner\":\"a\",\"holdId\":\"secret\"}")
                .body())
        .contains("omit owner")
        .doesNotContain("secret");
  }
}
