package io.leasehold.harness.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.harness.chaos.FaultPlan.Planned;
import io.leasehold.harness.check.history.HistoryHeader.Parameters;
import io.leasehold.harness.check.history.SteadyLeases;
import java.time.Duration;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A plan is deterministic, and has enough faults and enough fault-free time. */
class FaultPlanTest {

  private static final Set<FaultKind> ALL = EnumSet.allOf(FaultKind.class);
  private static final Duration TWO_MINUTES = Duration.ofMinutes(2);
  private static final Duration TTL = Duration.ofSeconds(2);

  @Test
  void serialPlanHasEveryFaultThatCanTargetOneNode() {
    List<Planned> faults = FaultPlan.serial(7, TWO_MINUTES, ALL, 3, TTL, false);

    assertThat(faults).isEqualTo(FaultPlan.serial(7, TWO_MINUTES, ALL, 3, TTL, false));
    assertThat(faults).noneMatch(fault -> fault.parameter("scope").equals("all"));
    assertThat(faults.stream().map(Planned::kind).distinct())
        .containsExactlyInAnyOrderElementsOf(
            EnumSet.complementOf(
                EnumSet.of(FaultKind.RESTART_ALL, FaultKind.DRIFT, FaultKind.LARGE_SESSION)));
  }

  @Test
  void onPodsTheLeaderStopsAfterAFormerLeadersPeerHasMoved() {
    List<Planned> faults =
        FaultPlan.serial(7, TWO_MINUTES, Set.of(FaultKind.RESTART), 3, TTL, true).subList(0, 4);

    assertThat(faults)
        .extracting(Planned::kind)
        .containsExactly(
            FaultKind.TRANSFER, FaultKind.TRANSFER, FaultKind.RESTART, FaultKind.RESTART);
    assertThat(faults.subList(0, 3))
        .extracting(fault -> fault.victim() % 3)
        .doesNotHaveDuplicates();
    assertThat(faults)
        .extracting(Planned::targetsLeader)
        .containsExactly(false, false, false, true);
  }

  @Test
  void seedDeterminesThePlan() {
    FaultPlan plan = FaultPlan.of(7, TWO_MINUTES, ALL, 3, TTL);

    assertThat(FaultPlan.of(7, TWO_MINUTES, ALL, 3, TTL)).isEqualTo(plan);
    assertThat(FaultPlan.of(8, TWO_MINUTES, ALL, 3, TTL)).isNotEqualTo(plan);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10})
  void hasTwentyFaultsOfManyKindsInTwoMinutes(long seed) {
    FaultPlan plan = FaultPlan.of(seed, TWO_MINUTES, ALL, 3, TTL);

    assertThat(plan.faults()).hasSizeGreaterThanOrEqualTo(20);
    assertThat(plan.faults().stream().map(Planned::kind).collect(Collectors.toSet()))
        .isEqualTo(EnumSet.complementOf(EnumSet.of(FaultKind.DRIFT, FaultKind.LARGE_SESSION)));
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10})
  void planEndsWithAFaultFreePeriod(long seed) {
    FaultPlan plan = FaultPlan.of(seed, TWO_MINUTES, ALL, 3, TTL);

    assertThat(plan.end()).isEqualTo(Duration.ofSeconds(95));
    assertThat(plan.faults())
        .allSatisfy(fault -> assertThat(fault.until()).isLessThanOrEqualTo(plan.end()));
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5})
  void burstsHaveTwelveMemberFaultsAndAPauseBetweenThem(long seed) {
    FaultPlan plan = FaultPlan.of(seed, Duration.ofMinutes(10), ALL, 3, TTL);
    List<List<Planned>> bursts = plan.burstsFrom(Duration.ZERO);

    assertThat(bursts.stream().flatMap(List::stream)).containsExactlyElementsOf(plan.faults());
    assertThat(bursts).hasSizeGreaterThan(5);
    for (int i = 1; i < bursts.size(); i++) {
      List<Planned> previous = bursts.get(i - 1);
      assertThat(previous).filteredOn(fault -> !fault.kind().targetsClient()).hasSize(12);
      assertThat(bursts.get(i).getFirst().at().minus(FaultPlan.latestEnd(previous)))
          .isBetween(Duration.ofSeconds(18), Duration.ofSeconds(21));
    }
  }

  @Test
  void clientFaultsLeaveTheMembersScheduleUnchanged() {
    Set<FaultKind> ofMembers = EnumSet.copyOf(ALL);
    ofMembers.removeIf(FaultKind::targetsClient);

    assertThat(FaultPlan.of(7, TWO_MINUTES, ALL, 3, TTL).faults())
        .filteredOn(fault -> !fault.kind().targetsClient())
        .isEqualTo(FaultPlan.of(7, TWO_MINUTES, ofMembers, 3, TTL).faults());
    assertThat(FaultPlan.of(7, TWO_MINUTES, Set.of(FaultKind.CLIENT_KILL), 3, TTL).faults())
        .extracting(Planned::kind)
        .containsOnly(FaultKind.CLIENT_KILL);
  }

  @Test
  void planContainsOnlyRequestedKinds() {
    Set<FaultKind> asked = EnumSet.of(FaultKind.KILL, FaultKind.PAUSE);

    assertThat(FaultPlan.of(1, TWO_MINUTES, asked, 3, TTL).faults())
        .isNotEmpty()
        .allSatisfy(fault -> assertThat(asked).contains(fault.kind()));
    assertThat(FaultPlan.of(1, TWO_MINUTES, Set.of(), 3, TTL).faults()).isEmpty();
    assertThat(FaultPlan.of(1, TWO_MINUTES, EnumSet.of(FaultKind.DRIFT), 3, TTL).faults())
        .isEmpty();
  }

  @Test
  void aboutHalfOfKillsPausesAndPartitionsTargetTheSingleton() {
    Set<FaultKind> asked = EnumSet.of(FaultKind.KILL, FaultKind.PAUSE, FaultKind.PARTITION);
    List<Planned> faults = FaultPlan.of(7, Duration.ofMinutes(10), asked, 3, TTL).faults();
    int third = faults.size() / 3;

    assertThat(faults).filteredOn(Planned::targetsSingleton).hasSizeBetween(third, 2 * third);
    assertThat(FaultPlan.of(7, TWO_MINUTES, EnumSet.of(FaultKind.WALL), 3, TTL).faults())
        .noneMatch(Planned::targetsSingleton);
  }

  @Test
  void aboutHalfOfBlockedLogsTargetTheLeader() {
    List<Planned> faults =
        FaultPlan.of(7, Duration.ofMinutes(10), Set.of(FaultKind.LOG), 3, TTL).faults();
    int third = faults.size() / 3;

    assertThat(faults).filteredOn(Planned::targetsLeader).hasSizeBetween(third, 2 * third);
  }

  @ParameterizedTest
  @ValueSource(longs = {2, 30})
  void lockedLogLastsUntilAnUnreportedLossViolatesS13(long ttlSeconds) {
    Duration ttl = Duration.ofSeconds(ttlSeconds);
    Parameters limits = Parameters.defaults();
    Duration longest = Collections.max(List.of(ttl, SteadyLeases.TTL));
    Duration needed = longest.plusNanos(limits.settleNanos() + limits.answerNanos());
    List<Planned> faults =
        FaultPlan.serial(7, TWO_MINUTES, Set.of(FaultKind.LOCKED_LOG), 3, ttl, false);

    assertThat(faults).allSatisfy(fault -> assertThat(fault.length()).isGreaterThan(needed));
    assertThat(faults).extracting(Planned::targetsLeader).contains(true, false);
  }

  @Test
  void onlyLongRunsHaveLongPauses() {
    Set<FaultKind> pauses = EnumSet.of(FaultKind.PAUSE);

    assertThat(FaultPlan.of(1, Duration.ofMinutes(30), pauses, 3, TTL).faults())
        .extracting(Planned::length)
        .contains(Duration.ofSeconds(1), Duration.ofSeconds(12), Duration.ofSeconds(70));
    assertThat(FaultPlan.of(1, Duration.ofSeconds(60), pauses, 3, TTL).faults())
        .allSatisfy(fault -> assertThat(fault.length()).isLessThan(Duration.ofSeconds(6)));
  }

  @Test
  void everyKindHasAParsableNameAndADescription() {
    for (FaultKind kind : FaultKind.values()) {
      assertThat(FaultKind.of(kind.word())).contains(kind);
      assertThat(kind.meaning()).isNotBlank();
    }
    assertThat(FaultKind.of("earthquake")).isEmpty();
  }
}
