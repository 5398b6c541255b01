package io.leasehold.harness.check;

import static io.leasehold.harness.check.HistoryBuilder.nanos;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.LeaseLost.Reason;
import io.leasehold.harness.check.Verdict.Score;
import io.leasehold.harness.check.history.Handle;
import io.leasehold.harness.check.history.HistoryEvent.Digest;
import io.leasehold.harness.check.history.HistoryEvent.Fault;
import io.leasehold.harness.check.history.HistoryEvent.Invoke;
import io.leasehold.harness.check.history.HistoryEvent.Life.Step;
import io.leasehold.harness.check.history.HistoryEvent.Return;
import io.leasehold.harness.check.history.SteadyLeases;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** L7 to L9, on three members. Times are in milliseconds. */
final class MinorityRulesTest {

  private static final Handle HOLDER = new Handle("n1", 1, "n1", SteadyLeases.held("n1", 1));
  private static final Handle PROBE = new Handle("n1", 1, "n1", SteadyLeases.probe("n1", 1));
  private static final long END = 60_000;

  private static final Score PASSED = new Score(1, 0);
  private static final Score VIOLATED = new Score(1, 1);
  private static final Score EXCUSED = new Score(0, 0);

  private final HistoryBuilder history = new HistoryBuilder();
  private int faults;

  @Test
  void holdThatOutlastsAMinorityFaultIsCounted() {
    hold(10_000).alive(HOLDER, 1, 100, 45_000);
    fault("partition", "n2", 30_000, 39_000);

    assertThat(score(Rule.L7)).isEqualTo(PASSED);
  }

  @ParameterizedTest
  @ValueSource(strings = {"kill", "restart", "partition", "pause", "lossy", "fsync"})
  void faultOnAnotherMemberExcusesNoLoss(String kind) {
    loseAt38Seconds(10_000);
    fault(kind, "n2", 30_000, 39_000);

    assertThat(score(Rule.L7)).isEqualTo(VIOLATED);
  }

  @Test
  void degradedLinkOfTheLeaderExcusesALoss() {
    loseAt38Seconds(10_000);
    fault("slow", "n2", 30_000, 39_000, Map.of(Fault.DEGRADED_LEADER, "true"));

    assertThat(score(Rule.L7)).isEqualTo(EXCUSED);
  }

  @Test
  void shorterTtlMayBeLost() {
    loseAt38Seconds(9_999);
    fault("kill", "n2", 30_000, 39_000);

    assertThat(score(Rule.L7)).isEqualTo(EXCUSED);
  }

  @Test
  void revocationExcusesALoss() {
    hold(10_000)
        .revoked(new Handle("n3", 1, "operator", HOLDER.lease()), 31_000, 31_010, 1, false)
        .lost(HOLDER, 1, 38_000, Reason.REVOKED);
    fault("kill", "n2", 30_000, 39_000);

    assertThat(score(Rule.L7)).isEqualTo(EXCUSED);
  }

  @ParameterizedTest
  @CsvSource({
    "partition, n1, 0", "partition, n3, 0", "stall, n1, 0", "stall, n3, 0",
    "partition, n2, 1", "drift, n1, 1", "wall, n3, 1", "transfer, n3, 1"
  })
  void secondFaultExcusesALossIfItHarmsTheHolderOrTheMajority(
      String kind, String target, long violations) {
    loseAt38Seconds(10_000);
    fault("kill", "n2", 30_000, 39_000);
    fault(kind, target, 28_500, 29_000);
    catchUp(target, 29_100);

    assertThat(score(Rule.L7).broken()).isEqualTo(violations);
  }

  @ParameterizedTest
  @CsvSource({"27000, 27500, 1", "28500, 27500, 0", "27000, 28500, 0"})
  void restartedMemberCountsOnceItIsReadyAndHasCaughtUp(
      long readyAt, long caughtUpAt, long violations) {
    loseAt38Seconds(10_000)
        .life("n3", 1, 5_000, Step.KILL)
        .life("n3", 2, 6_000, Step.START)
        .life("n3", 2, readyAt, Step.READY)
        .and(digest("n2", 20_000, 5))
        .and(digest("n3", 27_100, 5))
        .and(digest("n3", caughtUpAt, 6))
        .and(digest("n3", 29_000, 7));
    fault("kill", "n2", 30_000, 39_000);

    assertThat(score(Rule.L7).broken()).isEqualTo(violations);
  }

  @Test
  void clientsDoNotCountTowardsTheMajority() {
    loseAt38Seconds(10_000).clients("n3");
    fault("kill", "n2", 30_000, 39_000);

    assertThat(score(Rule.L7)).isEqualTo(EXCUSED);
  }

  @Test
  void remoteClientKeepsItsLeaseLikeAMember() {
    Handle client = new Handle("c1", 1, "c1", SteadyLeases.held("c1", 1));
    hold(client, 10_000).lost(client, 1, 38_000, Reason.UNREACHABLE).clients("c1,c2");
    fault("kill", "n2", 30_000, 39_000);
    fault("client-pause", "c2", 30_000, 39_000);

    assertThat(score(Rule.L7)).isEqualTo(VIOLATED);
  }

  @ParameterizedTest
  @CsvSource({"4600, 0", "4700, 1"})
  void writesMustResumeBeforeALeaseCouldBeLost(long pause, long violations) {
    probeWithPause(pause);
    fault("restart", "n2", 30_010, 32_000);

    assertThat(score(Rule.L8)).isEqualTo(new Score(1, violations));
  }

  @Test
  void writesThatNeverResumeAreAViolation() {
    history.granted(PROBE, 29_900, 29_950, 1).released(PROBE, 29_960, 30_000);
    fault("restart", "n2", 30_010, 32_000);

    assertThat(score(Rule.L8)).isEqualTo(VIOLATED);
  }

  @ParameterizedTest
  @CsvSource({"n1, 34000, 0", "n3, 34000, 0", "n3, 35000, 1"})
  void secondFaultExcusesAPauseOnlyBeforeTheLimit(String target, long at, long violations) {
    probeWithPause(9_000);
    fault("restart", "n2", 30_010, 32_000);
    fault("pause", target, at, 38_000);

    assertThat(score(Rule.L8).broken()).isEqualTo(violations);
  }

  @ParameterizedTest
  @CsvSource({"2 1 3 2, 4, 1", "2 2, 0, 0", "2 1 2 1 2 1, 6, 0", "1 1 1, 3, 0"})
  void mostLeaderKillsMustNeedOneElection(String elections, long checks, long violations) {
    List<String> counts = List.of(elections.split(" ", -1));
    for (int i = 0; i < counts.size(); i++) {
      fault("kill", "n2", 5_000L * i, 5_000L * i + 2_000, Map.of(Fault.ELECTIONS, counts.get(i)));
    }

    assertThat(score(Rule.L9)).isEqualTo(new Score(checks, violations));
  }

  @Test
  void electionDuringAStallIsNotCounted() {
    fault("kill", "n2", 5_000, 7_000, Map.of(Fault.ELECTIONS, "2"));
    fault(Fault.STALL, "n3", 5_100, 5_500);

    assertThat(score(Rule.L9)).isEqualTo(EXCUSED);
  }

  @ParameterizedTest
  @ValueSource(strings = {"stray", "clone"})
  void duplicateLeavesItsMemberHealthy(String kind) {
    loseAt38Seconds(10_000);
    fault(kind, "n1", 25_000, 40_000);
    fault("partition", "n2", 30_000, 39_000);

    assertThat(score(Rule.L7)).isEqualTo(VIOLATED);
  }

  private HistoryBuilder hold(long ttl) {
    return hold(HOLDER, ttl);
  }

  private HistoryBuilder hold(Handle holder, long ttl) {
    return history
        .and(Invoke.acquire(nanos(10), 1_000, holder, nanos(ttl), 0))
        .and(Return.granted(nanos(20), 1_000, 1));
  }

  private HistoryBuilder loseAt38Seconds(long ttl) {
    return hold(ttl).lost(HOLDER, 1, 38_000, Reason.UNREACHABLE);
  }

  private void probeWithPause(long pause) {
    history
        .granted(PROBE, 29_900, 29_950, 1)
        .released(PROBE, 29_960, 30_000)
        .failed(PROBE, 30_100, 32_000, false)
        .granted(PROBE, 32_100, 30_000 + pause, 2)
        .drained(30_100 + pause);
  }

  private void catchUp(String member, long at) {
    history.and(digest(member, at, 1));
  }

  private static Digest digest(String member, long at, long lastToken) {
    return new Digest(nanos(at), nanos(at), member, 1, lastToken, 0, lastToken, "digest");
  }

  private void fault(String kind, String target, long from, long to) {
    fault(kind, target, from, to, Map.of());
  }

  private void fault(String kind, String target, long from, long to, Map<String, String> measured) {
    int id = ++faults;
    List<String> targets = List.of(target);
    history
        .and(new Fault(nanos(from), id, true, kind, targets, Map.of(), true, true, "test"))
        .and(new Fault(nanos(to), id, false, kind, targets, measured, true, true, "test"));
  }

  private Score score(Rule rule) {
    return history.checkAt(END).verdict().rules().get(rule);
  }
}
