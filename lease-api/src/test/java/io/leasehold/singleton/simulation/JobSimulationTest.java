package io.leasehold.singleton.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code -Dseeds=2000} runs more seeds. {@code -Dseed=7} runs one, and prints its history. */
final class JobSimulationTest {

  static final @Nullable Long SEED = Long.getLong("seed");

  private static final long SEEDS = Long.getLong("seeds", 40);

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void everyTickRunsAsPromisedOrIsTrulyReported(boolean atLeastOnce) {
    Set<Fault> occurred = EnumSet.noneOf(Fault.class);
    List<String> failures = new ArrayList<>();
    for (long seed : SEED == null ? LongStream.range(0, SEEDS).toArray() : new long[] {SEED}) {
      JobSimulation simulation = new JobSimulation(seed, atLeastOnce, PlantedBug.NONE);
      simulation.run().stream()
          .findFirst()
          .ifPresent(it -> failures.add("seed %s: %s".formatted(seed, it)));
      occurred.addAll(simulation.occurred);
    }

    assertThat(failures).isEmpty();
    if (SEED == null) {
      assertThat(occurred).containsExactly(Fault.values());
    }
  }

  @ParameterizedTest
  @CsvSource({
    "EARLY_CONFIRMATION, false, repeated",
    "STALE_READ, false, repeated",
    "STALE_READ, true, repeated",
    "FORGOTTEN_RECORD, true, lost",
    "SWALLOWED_FAILURE, true, lost",
    "SWALLOWED_FAILURE, false, false success",
    "LOST_REPORT, false, lost",
    "LOST_REPORT, true, lost",
    "WRONG_MODE, false, repeated",
    "WRONG_MODE, true, given up early",
    "HIDDEN_REQUEST, true, lost request",
    "STALE_PAUSE, true, started while paused",
    "UNFENCED_POSITION, false, stale position"
  })
  void plantedBugIsFound(PlantedBug bug, boolean atLeastOnce, String violation) {
    assertThat(
            LongStream.range(0, 40)
                .anyMatch(seed ->
                    new JobSimulation(seed, atLeastOnce, bug)
                        .run().stream().anyMatch(it -> it.startsWith(violation + ":"))))
        .isTrue();
  }
}
