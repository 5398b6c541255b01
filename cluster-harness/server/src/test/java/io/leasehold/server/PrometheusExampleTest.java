package io.leasehold.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.testing.DocumentedJava;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compiles the manual's example that needs Micrometer's registry for Prometheus. */
final class PrometheusExampleTest {

  private static final String CONTEXT =
      """
      import com.sun.net.httpserver.HttpServer;
      import io.leasehold.raft.*;
      import io.leasehold.singleton.*;
      import io.micrometer.core.instrument.Metrics;
      import io.micrometer.prometheusmetrics.*;
      import java.net.InetSocketAddress;
      import java.nio.charset.StandardCharsets;
      class Context {
        MemberConfig config;
        io.leasehold.LeaseSettings settings;
        SingletonTask task;
        String host;
        int port;
      """;

  @Test
  void exportOfASingletonsMetersCompiles(@TempDir Path directory) throws IOException {
    List<Path> pages = List.of(Path.of("../../docs/monitoring.md"));

    assertThat(
            DocumentedJava.assertCompiles(
                pages, code -> code.contains("PrometheusMeterRegistry"), CONTEXT, directory))
        .isPositive();
  }
}
