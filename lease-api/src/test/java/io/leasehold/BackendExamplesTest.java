package io.leasehold;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.testing.DocumentedJava;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compiles the backends' examples here, because only this module has their client libraries. */
final class BackendExamplesTest {

  private static final String CONTEXT =
      """
      import io.etcd.jetcd.Client;
      import io.fabric8.kubernetes.client.*;
      import io.leasehold.*;
      import io.leasehold.etcd.*;
      import io.leasehold.kubernetes.*;
      import java.time.Duration;
      class Context {
      """;

  @Test
  void examplesCompile(@TempDir Path directory) throws IOException {
    List<Path> page = List.of(Path.of("../docs/integrations.md"));

    assertThat(
            DocumentedJava.assertCompiles(
                page, code -> code.contains("Leases.on(client"), CONTEXT, directory))
        .isEqualTo(2);
  }
}
