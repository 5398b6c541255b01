package io.leasehold.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class ArchiveSettingsTest {

  @Test
  void oneIdentityAdministersAndEveryClientReadsTheStatus() {
    Run run = Run.of("node", "--check", "--config=src/main/dist/leasehold.properties");

    assertThat(run.code()).as(run.err()).isZero();
    assertThat(run.out()).contains("client-admins=admin ", "client-monitors=* ");
  }
}
