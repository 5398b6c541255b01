package io.leasehold.harness.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class WarmUpTest {

  private final WarmUp warmUp = new WarmUp(Duration.ofMillis(25));

  @Test
  void fastMachineIsWarmAfterThreeSecondsOnTarget() {
    assertThat(secondsUntilSettled(second -> second <= 2 ? 300 : 5)).isEqualTo(5);
  }

  @Test
  void slowMachineIsWarmTenSecondsAfterItsLatencyStoppedFalling() {
    assertThat(secondsUntilSettled(second -> Math.max(100, 3_200 >> second))).isEqualTo(15);
  }

  @Test
  void noiseIsNeitherProgressNorSuccess() {
    assertThat(secondsUntilSettled(second -> second % 2 == 0 ? 24 : 28)).isEqualTo(11);
  }

  @Test
  void steadyOverloadHasNotSettled() {
    assertThat(secondsUntilSettled(second -> second < 30 ? 4_000 : 100)).isEqualTo(40);
  }

  private int secondsUntilSettled(IntUnaryOperator millisAt) {
    return IntStream.rangeClosed(1, 60)
        .filter(second ->
            warmUp.hasSettled(
                Duration.ofSeconds(second), Duration.ofMillis(millisAt.applyAsInt(second))))
        .findFirst()
        .orElseThrow();
  }
}
