package io.leasehold.raft.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.raft.simulation.Fleet.Fault;
import io.leasehold.raft.simulation.Fleet.Scenario;
import io.leasehold.raft.simulation.PortCpu.Model;
import io.leasehold.raft.simulation.Routes.Seed;
import java.time.Duration;
import java.util.Collections;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Fleets on members whose CPU time is limited. */
final class FleetOverloadTest {
  private static final Duration TTL = Duration.ofSeconds(10);
  private static final Duration SETTLE = Duration.ofSeconds(50);

  private static Fleet settled(int clients, Seed route, Model model) {
    Scenario scenario =
        new Scenario(Long.getLong("seed", 1), 3, clients, TTL, route, route == Seed.DIRECT, true);
    Fleet fleet = new Fleet(scenario, model, Duration.ofMillis(25L * clients));
    fleet.advance(SETTLE);
    assertThat(fleet.lost()).isZero();
    return fleet;
  }

  @Test
  void withoutStandbysAndAHandshakeLimitACrashAlsoLosesLeasesOnHealthyMembers() {
    Fleet fleet = settled(1_000, Seed.DIRECT, Model.SHARED_LOOP);
    int mostOnOneMember = Collections.max(fleet.clientsByMember());

    fleet.failMinority(Fault.KILLED, true);
    fleet.advance(TTL.multipliedBy(2));

    assertThat(fleet.lost()).isGreaterThan(mostOnOneMember);
  }

  @ParameterizedTest
  @CsvSource({"DIRECT,KILLED", "BALANCER,SILENT"})
  void aCrashOfTheLeaderAndAFaultOfTheNextCostNoLease(Seed route, Fault second) {
    Fleet fleet = settled(1_000, route, Model.BOUNDED);
    int before = fleet.handshakes();

    fleet.failMinority(Fault.KILLED, true);
    fleet.advance(Duration.ofSeconds(4));
    assertThat(fleet.handshakes() - before).isLessThan(30);
    fleet.restartKilled();
    fleet.advance(SETTLE);
    fleet.failMinority(second, true);
    fleet.advance(TTL.multipliedBy(2));

    assertThat(fleet.lost()).isZero();
  }

  @Test
  void aBurstOfNewClientsIsServedAndCostsNoLease() {
    Fleet fleet = settled(300, Seed.DIRECT, Model.BOUNDED);
    int before = fleet.handshakes();

    fleet.addClients(1_000, Duration.ZERO);

    assertThat(fleet.lost()).isZero();
    assertThat(fleet.handshakes() - before).as("attempts, with standbys").isLessThan(6_000);
  }

  static LongStream seeds() {
    return LongStream.range(0, Long.getLong("seeds", 1)).map(i -> i + Long.getLong("seed", 1));
  }

  /** {@code -Dseeds=N} runs more seeds. */
  @ParameterizedTest
  @MethodSource("seeds")
  void holdersKeepTheirLeasesAmongAsManyNewcomersAndAllRecoverFromAPause(long seed) {
    Scenario scenario = new Scenario(seed, 3, 400, TTL, Seed.DIRECT, true, true);
    Fleet fleet = new Fleet(scenario, Model.QUARTER_CORE, Duration.ofSeconds(20), 10);
    assertThat(fleet.lost()).as("at the start").isZero();

    fleet.addClients(400, Duration.ZERO);
    fleet.advance(TTL);
    assertThat(fleet.lost(400)).as("among newcomers").isZero();

    fleet.pauseAll(TTL.plusSeconds(2));
    assertThat(fleet.awaitServed()).isLessThan(Duration.ofSeconds(70));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void slowCommitsCauseNoNewConnections(boolean afterACrash) {
    Fleet fleet = settled(100, Seed.DIRECT, Model.BOUNDED);
    if (afterACrash) { // two thirds of the clients have no standby
      fleet.failMinority(Fault.KILLED, true);
      fleet.advance(Duration.ofSeconds(1));
    }
    fleet.slowDown(Duration.ofSeconds(3));
    fleet.advance(Duration.ofSeconds(5));
    int before = fleet.handshakes();

    fleet.advance(Duration.ofMinutes(1));

    assertThat(fleet.handshakes()).isEqualTo(before);
    assertThat(fleet.lost()).isZero();
  }
}
