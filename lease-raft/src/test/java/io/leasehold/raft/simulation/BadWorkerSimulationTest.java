package io.leasehold.raft.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs {@link BadWorkerSimulation}; {@code -Dseeds=100} runs more seeds. */
final class BadWorkerSimulationTest {

  private static final int SEEDS = Integer.getInteger("seeds", 2);

  @ParameterizedTest
  @EnumSource
  void workRunsElsewhereWhileTheFaultLasts(BadWorkerSimulation.Fault fault) {
    List<String> violations = new ArrayList<>();
    for (int i = 0; i < SEEDS; i++) {
      long first = i % 2 == 0 ? 1 : Plan.FIRST_REMOTE_SEED;
      try {
        BadWorkerSimulation.run(first + i + 10_000L * (fault.name().hashCode() & 0xFF), fault);
      } catch (AssertionError violation) {
        violations.add(violation.getMessage());
      }
    }
    assertThat(violations).isEmpty();
  }
}
