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

  private static Scenario direct(long seed, int clients) {
    return new Scenario(seed, 3, clients, TTL, Seed.DIRECT, true, true);
  }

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
  void allClientsRecoverFromAPauseOfAllMembers(long seed) {
    Fleet fleet = new Fleet(direct(seed, 400), Model.QUARTER_CORE, Duration.ofSeconds(20), 10);
    assertThat(fleet.lost()).as("at the start").isZero();

    fleet.addClients(400, Duration.ZERO);
    fleet.advance(TTL);

    fleet.pauseAll(TTL.plusSeconds(2));
    assertThat(fleet.awaitServed()).isLessThan(Duration.ofSeconds(70));
  }

  /**
   * The newcomers' acquires are more than a TTL of the log's time. The holders depend on the
   * members' {@code Throttle}, and serving everyone also depends on the clients' {@code
   * CommandPause}.
   */
  @ParameterizedTest
  @MethodSource("seeds")
  void holdersKeepTheirLeasesAmongNewcomers(long seed) {
    Fleet fleet = new Fleet(direct(seed, 200), Model.QUARTER_CORE, Duration.ofSeconds(20), 40);
    assertThat(fleet.lost()).as("at the start").isZero();

    fleet.startClients(400, Duration.ZERO);
    fleet.advance(TTL.multipliedBy(3));
    assertThat(fleet.lost(200)).as("among newcomers").isZero();

    fleet.awaitServed();
    assertThat(fleet.lost(200)).as("once all are served").isZero();
  }

  /**
   * Guards the spread of reconnections and of probes in {@code FailoverPolicy}. The seed is fixed:
   * this one needs both rules, and some others lose a few leases this close to capacity.
   */
  @Test
  void nearCapacityACrashOfTheLeaderCostsNoLease() {
    Fleet fleet = new Fleet(direct(1, 1_600), Model.QUARTER_CORE, Duration.ofSeconds(32));

    fleet.failMinority(Fault.KILLED, true);
    fleet.advance(Duration.ofSeconds(16));

    assertThat(fleet.lost()).isZero();
  }

  /**
   * Guards {@code MemberSelector.isMerelySlow} and {@code FailoverBudget.resendNanos}. With this
   * seed, every lease is lost if either rule is missing. Most seeds need only the first.
   */
  @Test
  void nearCapacitySlowCommitsAfterACrashCostFewLeases() {
    Fleet fleet = new Fleet(direct(5, 1_350), Model.BOUNDED, Duration.ofMillis(25L * 1_350));
    fleet.advance(Duration.ofSeconds(20));

    fleet.failMinority(Fault.KILLED, true);
    fleet.advance(Duration.ofSeconds(1));
    fleet.slowDown(Duration.ofSeconds(3));
    fleet.advance(Duration.ofSeconds(30));

    assertThat(fleet.lost()).isLessThan(1_350 / 10);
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
