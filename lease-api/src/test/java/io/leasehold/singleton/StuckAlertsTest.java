package io.leasehold.singleton;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@NullMarked
final class StuckAlertsTest {

  @ParameterizedTest
  @ValueSource(strings = {"LeaseholdSingletonStuck", "LeaseholdPartitionsStuck"})
  void remedyAgreesWithTroubleshooting(String alert) throws IOException {
    String remedy =
        Files.readAllLines(Path.of("../docs/prometheus-alerts.yml")).stream()
            .dropWhile(line -> !line.endsWith("alert: " + alert))
            .filter(line -> line.contains("remedy:"))
            .findFirst()
            .orElseThrow();

    assertThat(remedy).contains(TroubleshootingAdvice.forStuckTask());
  }
}
