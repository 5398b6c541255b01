package io.leasehold.raft.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.EnumSet;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/**
 * The simulation with remote clients, on the production transport, port and combiner. {@code
 * -Dseeds=N} runs more seeds; {@code -Dclients=N -Dmembers=N} sizes the {@link SessionScale} run.
 */
final class RemoteSimulationTest {

  @Test
  void noSeedBreaksARuleAndSeedsReachTheRemoteCoverageEvents() {
    LoggedErrors.listen().close(); // initializes logging before the parallel runs
    Set<Occurrence> seen =
        LongStream.range(0, Long.getLong("seeds", 30))
            .parallel()
            .mapToObj(i -> Simulation.run(Plan.FIRST_REMOTE_SEED + i))
            .flatMap(result -> result.occurrences().keySet().stream())
            .collect(Collectors.toSet());

    assertThat(seen)
        .containsAll(
            EnumSet.range(Occurrence.REMOTE_ENTRY_COMBINED, Occurrence.REMOTE_MEMBER_BEHIND))
        .contains(Occurrence.LARGE_SESSION_EVENTS_DROPPED);
  }

  @Test
  void sameSeedGivesTheSameRun() {
    assertThat(Simulation.run(Plan.FIRST_REMOTE_SEED + 1))
        .isEqualTo(Simulation.run(Plan.FIRST_REMOTE_SEED + 1));
  }

  @Test
  void idleClientsShareEntriesAndSurviveALeaderFailure() {
    int clients = Integer.getInteger("clients", 1_000);

    SessionScale.Result result = SessionScale.run(clients, Integer.getInteger("members", 5));

    System.out.println(result);
    assertThat(result.atRest().entries()).isLessThanOrEqualTo(50);
    assertThat(result.held()).isEqualTo((long) clients * SessionScale.LEASES_PER_CLIENT);
    assertThat(result.losses()).isZero();
  }
}
