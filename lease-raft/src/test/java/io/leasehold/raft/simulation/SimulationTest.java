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

/**
 * No seed violates a {@link Violation.Rule}, and together the seeds reach the required coverage
 * events. {@link PlantedFaultsTest} shows that the simulation can detect bugs.
 */
final class SimulationTest {

  private static final long FIRST = 1;
  private static final long COUNT = 2_000;

  private static final List<String> VIOLATIONS = Collections.synchronizedList(new ArrayList<>());
  private static final Map<Occurrence, Long> OCCURRENCES = new EnumMap<>(Occurrence.class);

  @BeforeAll
  static void runAllSeeds() {
    LoggedErrors.listen().close(); // initializes logging before the parallel runs
    LongStream.range(FIRST, FIRST + COUNT).parallel().forEach(SimulationTest::run);
  }

  private static void run(long seed) {
    try {
      Simulation.Result result = Simulation.run(seed);
      synchronized (OCCURRENCES) {
        result
            .occurrences()
            .forEach((occurrence, count) -> OCCURRENCES.merge(occurrence, count, Long::sum));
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
      mode = EnumSource.Mode.MATCH_NONE,
      names = {"TASK_.*", "STEPPED_DOWN", "LARGE_.*", "REMOTE_.*", "RECIPE_.*"})
  void seedsReachEveryCoverageEvent(Occurrence occurrence) {
    assertThat(OCCURRENCES.getOrDefault(occurrence, 0L)).isPositive();
  }

  @Test
  void sameSeedGivesTheSameResultAndTrace() {
    assertThat(Simulation.run(FIRST)).isEqualTo(Simulation.run(FIRST));
    assertThat(Simulation.trace(FIRST)).isEqualTo(Simulation.trace(FIRST)).hasSizeGreaterThan(100);
  }

  @Test
  void differentSeedsGiveDifferentFingerprints() {
    assertThat(Simulation.run(FIRST).fingerprint())
        .isNotEqualTo(Simulation.run(FIRST + 1).fingerprint());
  }

  @Test
  void violationNamesTheRuleStepSeedAndReplayCommand() {
    Violation violation =
        new Violation(Violation.Rule.EXCLUSION, "two holders").after(321).in(Plan.of(4711));

    assertThat(violation)
        .hasMessageContainingAll(
            "EXCLUSION: two holders",
            "at step 321 of seed 4711",
            "SimulationMain --trace 4711",
            Plan.of(4711).toString());
  }
}
