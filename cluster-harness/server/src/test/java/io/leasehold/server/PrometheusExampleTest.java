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

  @Test
  void exportOfASingletonsMetersCompiles(@TempDir Path directory) throws IOException {
    List<Path> pages = List.of(Path.of("../../docs/deployment.md"));

    assertThat(
            DocumentedJava.assertCompiles(
                pages, code -> code.contains("PrometheusMeterRegistry"), "", directory))
        .isPositive();
  }
}
