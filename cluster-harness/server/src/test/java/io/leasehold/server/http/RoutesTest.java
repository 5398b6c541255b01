package io.leasehold.server.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.raft.NodeHealth;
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
}
