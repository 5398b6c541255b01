package io.leasehold.harness.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.leasehold.raft.NodeHealth;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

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
    List<String> lines = new CopyOnWriteArrayList<>();
    AppenderBase<ILoggingEvent> appender =
        new AppenderBase<>() {
          @Override
          protected void append(ILoggingEvent event) {
            lines.add(event.getFormattedMessage());
          }
        };
    appender.start();
    Logger logger = (Logger) LoggerFactory.getLogger(Routes.class);
    logger.setLevel(Level.INFO);
    logger.addAppender(appender);
    try {
      nodes.send("n1", "GET", "/status", "");
      nodes.send("n1", "POST", "/leases/a/release", "{\"owner\":\"me\"}");
      nodes.send("n1", "DELETE", "/leases/a%0Ab", "");
      nodes.send("n1", "POST", "/transfer", "{\"to\":\"n2\"}");
      nodes.send("n1", "POST", "/members", "{\"id\":\"n1\",\"address\":\"127.0.0.1:9001\"}");
      nodes.send("n1", "DELETE", "/members/n2", "");
      nodes.send("n1", "POST", "/snapshot", "");
      nodes.send("n1", "GET", "/backup", "");
    } finally {
      logger.detachAppender(appender);
      logger.setLevel(null);
    }

    assertThat(lines)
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
