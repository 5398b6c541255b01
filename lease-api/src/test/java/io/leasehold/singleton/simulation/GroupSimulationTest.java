package io.leasehold.singleton.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.singleton.simulation.GroupSimulation.Bug;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code -Dseeds=2000} runs more seeds, and {@code -Dseed=7} runs one. */
final class GroupSimulationTest {

  private static final long SEEDS = Long.getLong("seeds", 15);

  @Test
  void everyListedKeyRunsEachTickAndNoRetiredKeyReturns() {
    Long only = Long.getLong("seed");
    for (long seed : only == null ? LongStream.range(0, SEEDS).toArray() : new long[] {only}) {
      assertThat(new GroupSimulation(seed, Bug.NONE).run()).as("seed %s", seed).isEmpty();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "CACHED_SOURCE, recreated",
    "IGNORED_CHANGE, lost",
    "RESTART_AT_CHANGE, cancelled",
    "REMOVAL_AT_DEPARTURE, lost",
    "OTHER_NAMES, overlap",
    "OTHER_NAMES, repeated"
  })
  void plantedBugIsFound(Bug bug, String violation) {
    assertThat(
            LongStream.range(0, 100)
                .anyMatch(seed ->
                    new GroupSimulation(seed, bug)
                        .run().stream().anyMatch(it -> it.startsWith(violation + ":"))))
        .isTrue();
  }
}
