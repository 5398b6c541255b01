package io.leasehold.harness.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.raft.NodeHealth;
import io.leasehold.testing.RecordedLog;
import java.net.http.HttpResponse;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class RoutesTest {

  @AutoClose private final HttpNodes nodes = new HttpNodes();

  @Test
  void headHasTheStatusAndHeadersOfGet() {
    nodes.health.put("n2", NodeHealth.State.NOT_SERVING);
    for (String path :
        List.of(
            "/", "/status", "/health", "/live", "/metrics", "/digest", "/leases", "/leases/a")) {
      for (String node : List.of("n1", "n2")) {
        HttpResponse<String> head = nodes.send(node, "HEAD", path, "");
        HttpResponse<String> get = nodes.send(node, "GET", path, "");

        assertThat(head.statusCode())
            .as(path)
            .isEqualTo(node.equals("n2") && path.equals("/health") ? 503 : 200);
        assertThat(head.headers()).as(path).isEqualTo(get.headers());
        assertThat(head.headers().firstValueAsLong("Content-Length"))
            .hasValue(get.body().getBytes(UTF_8).length);
      }
    }
  }

  @Test
  void headStartsNoStreamOrBackup() {
    assertThat(nodes.send("n1", "HEAD", "/events", "").statusCode()).isEqualTo(405);
    assertThat(nodes.send("n1", "HEAD", "/backup", "").statusCode()).isEqualTo(405);
  }

  @Test
  void administrativeRequestsAreLoggedWithTheirRemoteAddress() {
    RecordedLog log = RecordedLog.of(Routes.class);
    try (log) {
      nodes.send("n1", "GET", "/status", "");
      nodes.send("n1", "POST", "/leases/a/release", "{\"owner\":\"me\"}");
      nodes.send("n1", "DELETE", "/leases/a%0Ab", "");
      nodes.send("n1", "POST", "/transfer", "{\"to\":\"n2\"}");
      nodes.send("n1", "POST", "/members", "{\"id\":\"n1\",\"address\":\"127.0.0.1:9001\"}");
      nodes.send("n1", "DELETE", "/members/n2", "");
      nodes.send("n1", "POST", "/snapshot", "");
      nodes.send("n1", "GET", "/backup", "");
    }

    assertThat(log.messages())
        .map(line -> line.replaceFirst("^Administrative HTTP request from 127.0.0.1:\\d+: ", ""))
        .containsExactly(
            "DELETE /leases/a\\u000ab",
            "POST /transfer",
            "POST /members",
            "DELETE /members/n2",
            "POST /snapshot",
            "GET /backup");
  }
}
