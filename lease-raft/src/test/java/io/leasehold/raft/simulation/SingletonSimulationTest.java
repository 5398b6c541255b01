package io.leasehold.raft.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.EnumSource.Mode;

/**
 * Nodes that each run a singleton are killed, paused, suspended, partitioned and closed. At most
 * one task runs under a live lease, no lease is released while its task runs, and exactly one task
 * runs at the end. {@code SingletonSimulation.trace} returns the events of a seed.
 */
final class SingletonSimulationTest {

  private static final long FIRST = 1;
  private static final long COUNT = 500;

  private static final List<String> VIOLATIONS = Collections.synchronizedList(new ArrayList<>());
  private static final Map<Occurrence, Long> OCCURRENCES = new EnumMap<>(Occurrence.class);

  @BeforeAll
  static void runAllSeeds() {
    LoggedErrors.listen().close(); // initializes logging before the parallel runs
    LongStream.range(FIRST, FIRST + COUNT).parallel().forEach(SingletonSimulationTest::run);
  }

  private static void run(long seed) {
    try {
      Map<Occurrence, Long> occurrences = SingletonSimulation.run(seed);
      synchronized (OCCURRENCES) {
        occurrences.forEach((each, count) -> OCCURRENCES.merge(each, count, Long::sum));
      }
    } catch (Violation violation) {
      VIOLATIONS.add(violation.getMessage());
    }
  }

  @Test
  void noSeedBreaksARule() {
    assertThat(VIOLATIONS).isEmpty();
  }

  /** Keeps the simulation from losing fault coverage unnoticed. */
  @ParameterizedTest
  @EnumSource(
      mode = Mode.MATCH_ANY,
      names = {"TASK_.*", "STEPPED_DOWN", "PAUSED_.*", "CRASHED"})
  void seedsReachEveryCoverageEvent(Occurrence occurrence) {
    assertThat(OCCURRENCES.getOrDefault(occurrence, 0L)).isPositive();
  }
}
