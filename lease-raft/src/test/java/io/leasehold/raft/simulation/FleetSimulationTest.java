package io.leasehold.raft.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.raft.simulation.Fleet.Fault;
import io.leasehold.raft.simulation.Fleet.Scenario;
import io.leasehold.raft.simulation.Routes.Seed;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * No healthy client loses a lease while a minority of the members fails or restarts. {@code
 * -Dseeds=N} runs more seeds, and {@code -Dclients=N} larger fleets.
 */
final class FleetSimulationTest {

  /**
   * The number of combinations of fault, kind of seed address, cluster size, discovery setting and
   * role of the failed member.
   */
  private static final int COMBINATIONS = Fault.values().length * Seed.values().length * 8;

  private static final Duration TTL = Duration.ofSeconds(10);

  private static Optional<String> lossesIn(Scenario scenario, Fault fault, boolean withLeader) {
    Fleet fleet = new Fleet(scenario);
    if (scenario.seed() % 3 == 0) {
      fleet.advance(Duration.ofSeconds(6)); // most clients now have a standby
    }
    fleet.failMinority(fault, withLeader);
    fleet.advance(scenario.ttl().multipliedBy(4).dividedBy(3));
    return Optional.of(fleet.lost())
        .filter(lost -> lost > 0)
        .map(lost -> "%d lost: %s, leader %s, %s".formatted(lost, fault, withLeader, scenario));
  }

  private static Optional<String> lossesIn(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    int clients = (int) Math.pow(Integer.getInteger("clients", 100) + 1, random.nextDouble());
    Scenario scenario =
        new Scenario(
            seed,
            seed % 2 == 0 ? 3 : 5,
            clients,
            Duration.ofSeconds(random.nextBoolean() ? 5 : random.nextInt(5, 31)),
            List.of(Seed.values()).get((int) (seed / 8 % 4)),
            seed / 2 % 2 == 0,
            random.nextBoolean());
    return lossesIn(
        scenario, List.of(Fault.values()).get((int) (seed / 32 % 5)), seed / 4 % 2 == 0);
  }

  @Test
  void noMinorityFaultCostsALease() {
    LoggedErrors.listen().close(); // initializes logging before the parallel runs
    List<String> losses =
        LongStream.range(0, Long.getLong("seeds", COMBINATIONS))
            .parallel()
            .mapToObj(FleetSimulationTest::lossesIn)
            .flatMap(Optional::stream)
            .toList();

    assertThat(losses).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "3, 144, 10, BALANCER, true, SILENT",
    "3, 36, 10, BALANCER, false, SILENT",
    "3, 36, 10, BALANCER, true, PARTITIONED",
    "3, 27, 10, BALANCER, true, PARTITIONED",
    "5, 2000, 5, GATEWAY, true, SILENT"
  })
  void aBalancerThatPicksTheFailedFollowerAgainCostsNoLease(
      int members, int clients, int ttlSeconds, Seed route, boolean discovery, Fault fault) {
    Duration ttl = Duration.ofSeconds(ttlSeconds);
    Scenario scenario = new Scenario(1, members, clients, ttl, route, discovery, true);

    assertThat(lossesIn(scenario, fault, false)).isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void aRollingRestartDisconnectsNoClientAndTheClientsSpreadOutAgain(Seed route) {
    Fleet fleet = new Fleet(new Scenario(1, 3, 90, TTL, route, true, true));

    assertThat(fleet.restartEach()).isZero();
    fleet.advance(Duration.ofSeconds(90));

    assertThat(fleet.lost()).isZero();
    assertThat(fleet.clientsByMember()).allSatisfy(count -> assertThat(count).isBetween(18, 42));
  }
}
