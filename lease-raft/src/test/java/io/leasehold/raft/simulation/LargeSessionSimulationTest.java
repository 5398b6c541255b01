package io.leasehold.raft.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The simulation with small message limits. {@code -Dseeds=N} runs more seeds. */
final class LargeSessionSimulationTest {

  @Test
  void noSeedBreaksARuleAndSeedsReachTheLargeSessionCoverageEvents() {
    List<String> violations = new ArrayList<>();
    Set<Occurrence> seen = new HashSet<>();

    for (long i = 0; i < Long.getLong("seeds", 40); i++) {
      try {
        seen.addAll(Simulation.run(Plan.FIRST_LARGE_SEED + i).occurrences().keySet());
      } catch (Violation violation) {
        violations.add(violation.getMessage());
      }
    }

    assertThat(violations).isEmpty();
    assertThat(seen)
        .contains(
            Occurrence.LARGE_SESSION_ABANDONED,
            Occurrence.LARGE_SESSION_FORMAT_REJECTED,
            Occurrence.LARGE_SESSION_EVENTS_DROPPED,
            Occurrence.LARGE_SESSION_CLAIMS_PAGED);
  }
}
