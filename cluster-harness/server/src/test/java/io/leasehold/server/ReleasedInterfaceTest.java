package io.leasehold.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ReleasedInterfaceTest {

  private static final String TEST_TOOLING = "command leasehold (chaos|check|demo|drill|up)( .*)?";

  @Test
  void serverKeepsEveryReleasedCommandFlagRouteAndJsonField() throws IOException {
    List<String> missing = new ArrayList<>(ServerInterface.released());
    assertThat(missing).contains("route GET /health", "json HealthView needsRestart");

    missing.removeAll(ServerInterface.current());
    missing.removeIf(line -> line.matches(TEST_TOOLING));

    assertThat(missing).as("removed since a release").isEmpty();
  }
}
