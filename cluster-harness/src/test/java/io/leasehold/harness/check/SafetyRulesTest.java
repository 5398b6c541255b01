package io.leasehold.harness.check;

import static io.leasehold.harness.check.HistoryBuilder.A;
import static io.leasehold.harness.check.HistoryBuilder.B;
import static io.leasehold.harness.check.HistoryBuilder.C;
import static io.leasehold.harness.check.HistoryBuilder.freed;
import static io.leasehold.harness.check.HistoryBuilder.held;
import static io.leasehold.harness.check.HistoryBuilder.nanos;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.LeaseLost.Reason;
import io.leasehold.harness.check.history.Handle;
import io.leasehold.harness.check.history.HistoryEvent;
import io.leasehold.harness.check.history.HistoryEvent.Digest;
import io.leasehold.harness.check.history.HistoryEvent.Guarded;
import io.leasehold.harness.check.history.HistoryEvent.Invoke;
import io.leasehold.harness.check.history.HistoryEvent.Life;
import io.leasehold.harness.check.history.HistoryEvent.Outcome;
import io.leasehold.harness.check.history.HistoryEvent.Return;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each rule of safety: a history that breaks it, and the nearest one that does not. */
class SafetyRulesTest {

  /** A holds token 7 from 20 ms. B acquires the lease at 2020 ms, well after A's TTL. */
  private static HistoryBuilder takeover() {
    return held()
        .alive(A, 7, 30, 700)
        .fault(100, 5_000)
        .granted(B, 2_000, 2_020, 8)
        .alive(B, 8, 2_030);
  }

  @Test
  @DisplayName("S1 hold alive after the next grant is a violation")
  void holdAliveAfterTheNextGrantIsAViolation() {
    assertThat(takeover().alive(A, 7, 2_021).violatedRulesAt(6_000)).contains(Rule.S1);
    assertThat(
            takeover().alive(A, 7, 2_019).lost(A, 7, 2_020, Reason.EXPIRED).violatedRulesAt(6_000))
        .doesNotContain(Rule.S1);
  }

  @Test
  @DisplayName("S1 overlap is detected before the next acquire returns")
  void overlapIsDetectedBeforeTheNextAcquireReturns() {
    HistoryBuilder builder =
        held().fault(100, 5_000).granted(B, 2_000, 2_500, 8).alive(B, 8, 2_100);

    assertThat(builder.alive(A, 7, 2_101).violatedRulesAt(2_600)).contains(Rule.S1);
  }

  @Test
  @DisplayName("S1 confirmation after the next grant is a violation")
  void confirmationAfterTheNextGrantIsAViolation() {
    assertThat(takeover().granted(A, 2_030, 2_040, 7).violatedRulesAt(2_050)).contains(Rule.S1);
    assertThat(takeover().granted(A, 1_900, 2_010, 7).violatedRulesAt(2_050))
        .doesNotContain(Rule.S1);
  }

  @Test
  @DisplayName("S1 overlap after an unsafe revocation is allowed")
  void overlapAfterAnUnsafeRevocationIsAllowed() {
    HistoryBuilder builder =
        held()
            .revoked(C, 100, 110, 7, true)
            .granted(B, 120, 130, 8)
            .alive(A, 7, 140)
            .lost(A, 7, 150, Reason.REVOKED);

    assertThat(builder.violatedRulesAt(400)).isEmpty();
  }

  @Test
  @DisplayName("S2 later acquire with a smaller token is a violation")
  void laterAcquireWithASmallerTokenIsAViolation() {
    Handle other = new Handle("n2", 1, "b", "scanner");

    assertThat(held().granted(other, 21, 30, 6).violatedRulesAt(40)).containsExactly(Rule.S2);
    assertThat(held().granted(other, 19, 30, 6).violatedRulesAt(40)).isEmpty();
  }

  @Test
  @DisplayName("S3 token with two holders is a violation")
  void tokenWithTwoHoldersIsAViolation() {
    Handle other = new Handle("n2", 1, "b", "scanner");

    assertThat(held().granted(other, 15, 30, 7).violatedRulesAt(40)).contains(Rule.S3);
  }

  @Test
  @DisplayName("S3 token reused after its release is a violation")
  void tokenReusedAfterItsReleaseIsAViolation() {
    assertThat(freed().granted(A, 50, 60, 7).violatedRulesAt(70)).contains(Rule.S3);
    assertThat(held().granted(A, 50, 60, 7).violatedRulesAt(70)).isEmpty();
  }

  @Test
  @DisplayName("S3 token without an acquire is a violation")
  void tokenWithoutAnAcquireIsAViolation() {
    assertThat(new HistoryBuilder().refused(A, 10, 20).alive(A, 7, 30).violatedRulesAt(40))
        .contains(Rule.S3);
    assertThat(new HistoryBuilder().failed(A, 10, 20, false).alive(A, 7, 15).violatedRulesAt(40))
        .isEmpty();
  }

  @Test
  @DisplayName("S3 acquisition with two tokens is a violation")
  void acquisitionWithTwoTokensIsAViolation() {
    HistoryBuilder builder = new HistoryBuilder().granted(A, 10, 20, 5).released(A, 30, 40);
    for (int call = 100; call < 102; call++) {
      long at = nanos(call * 10L);
      builder
          .and(Invoke.acquire(at, call, call == 100 ? B : C, nanos(1_000), 0))
          .and(new Return(at + 1, call, Outcome.OK, true, call, 0, "x1", null));
    }

    assertThat(builder.violatedRulesAt(3_000)).contains(Rule.S3);
  }

  @Test
  @DisplayName("S4 smaller token after a restart is a violation")
  void smallerTokenAfterARestartIsAViolation() {
    HistoryBuilder builder =
        held().released(A, 25, 30).life("n2", 2, 40, Life.Step.START).granted(B, 50, 60, 6);

    assertThat(builder.violatedRulesAt(70)).contains(Rule.S4).doesNotContain(Rule.S2);
  }

  @Test
  @DisplayName("S5 takeover before the TTL minus drift is a violation")
  void takeoverBeforeTheTtlMinusDriftIsAViolation() {
    LongFunction<HistoryBuilder> takenAt =
        at -> held().granted(B, 900, at, 8).lost(A, 7, at + 1, Reason.TAKEN_OVER).fault(100, 950);

    // 1000 ms / 1.1 after the invocation at 10 ms is 919.09 ms.
    assertThat(takenAt.apply(919).violatedRulesAt(1_100)).contains(Rule.S5);
    assertThat(takenAt.apply(920).violatedRulesAt(1_100)).isEmpty();
  }

  @Test
  @DisplayName("S5 TTL counts from the last confirmation unless released")
  void ttlCountsFromTheLastConfirmationUnlessReleased() {
    assertThat(
            held()
                .granted(A, 800, 810, 7)
                .granted(B, 900, 1_500, 8)
                .lost(A, 7, 1_501, Reason.TAKEN_OVER)
                .fault(100, 1_550)
                .violatedRulesAt(1_700))
        .contains(Rule.S5);
    assertThat(held().released(A, 100, 300).granted(B, 150, 200, 8).violatedRulesAt(400)).isEmpty();
  }

  @Test
  @DisplayName("S6 becoming alive again is a violation")
  void becomingAliveAgainIsAViolation() {
    HistoryBuilder builder = held().alive(A, 7, 30).notAlive(A, 40);

    assertThat(builder.alive(A, 7, 41).violatedRulesAt(50)).contains(Rule.S6);
    assertThat(
            new HistoryBuilder()
                .notAlive(A, 5)
                .granted(A, 10, 20, 7)
                .notAlive(A, 19)
                .alive(A, 7, 41)
                .violatedRulesAt(50))
        .isEmpty();
  }

  @Test
  @DisplayName("S6 second notification or alive sample after a loss is a violation")
  void secondNotificationOrAliveSampleAfterALossIsAViolation() {
    Supplier<HistoryBuilder> lost = () -> held().fault(0, 100).lost(A, 7, 50, Reason.UNREACHABLE);

    assertThat(lost.get().lost(A, 7, 60, Reason.EXPIRED).violatedRulesAt(200))
        .containsExactly(Rule.S6);
    assertThat(lost.get().alive(A, 7, 51).violatedRulesAt(200)).containsExactly(Rule.S6);
  }

  @Test
  @DisplayName("S7 hold alive after the release call is a violation")
  void holdAliveAfterTheReleaseCallIsAViolation() {
    HistoryBuilder builder = held().released(A, 50, 90);

    assertThat(builder.alive(A, 7, 52).violatedRulesAt(100)).contains(Rule.S7);
    assertThat(held().alive(A, 7, 51).released(A, 50, 90).violatedRulesAt(100)).isEmpty();
  }

  @Test
  @DisplayName("S8 rejection on a free lease is a violation")
  void rejectionOnAFreeLeaseIsAViolation() {
    assertThat(new HistoryBuilder().refused(A, 10, 20).granted(B, 21, 30, 7).violatedRulesAt(40))
        .contains(Rule.S8);
    assertThat(new HistoryBuilder().refused(A, 10, 20).granted(B, 20, 30, 7).violatedRulesAt(40))
        .isEmpty();
  }

  @Test
  @DisplayName("S8 only a possible hold of another owner explains a rejection")
  void onlyAPossibleHoldOfAnotherOwnerExplainsARejection() {
    assertThat(held().refused(A, 30, 40).violatedRulesAt(50)).contains(Rule.S8);
    assertThat(new HistoryBuilder().failed(B, 10, 20, false).refused(A, 30, 40).violatedRulesAt(50))
        .isEmpty();
    assertThat(new HistoryBuilder().failed(B, 10, 20, true).refused(A, 30, 40).violatedRulesAt(50))
        .contains(Rule.S8);
  }

  @Test
  @DisplayName("S9 rejection after a completed release is a violation")
  void rejectionAfterACompletedReleaseIsAViolation() {
    assertThat(freed().refused(B, 41, 50).violatedRulesAt(60)).contains(Rule.S9);
    assertThat(freed().refused(B, 39, 50).violatedRulesAt(60)).isEmpty();
  }

  @Test
  @DisplayName("S9 rejection of a waiter is checked at the end of its wait")
  void rejectionOfAWaiterIsCheckedAtTheEndOfItsWait() {
    assertThat(freed().refused(B, 35, 140, 100).watchedUntil(145).violatedRulesAt(150))
        .contains(Rule.S9);
  }

  @Test
  @DisplayName("S11 different digests at the same index are a violation")
  void differentDigestsAtTheSameIndexAreAViolation() {
    Digest first = replica("n1", 1, 50, 0, 0, "aa");

    assertThat(only(first, replica("n2", 2, 50, 0, 0, "ab"))).containsExactly(Rule.S11);
    assertThat(only(first, replica("n1", 2, 50, 0, 0, "ab"))).containsExactly(Rule.S11);
    assertThat(only(first, replica("n2", 2, 50, 0, 0, "aa"), replica("n2", 3, 51, 0, 0, "ab")))
        .isEmpty();
  }

  @Test
  @DisplayName("S12 lease time decreasing along the log is a violation")
  void leaseTimeDecreasingAlongTheLogIsAViolation() {
    Digest later = replica("n1", 1_000, 51, 500, 0, "ab");

    assertThat(only(later, replica("n2", 1_001, 50, 501, 0, "aa"))).containsExactly(Rule.S12);
    assertThat(only(later, replica("n2", 1_001, 50, 500, 0, "aa"))).isEmpty();
  }

  @Test
  @DisplayName("S12 lease time exceeding the drift bound is a violation")
  void leaseTimeExceedingTheDriftBoundIsAViolation() {
    assertThat(only(replica("n1", 1_000, 50, 1_101, 0, "aa"))).containsExactly(Rule.S12);
    assertThat(only(replica("n1", 1_000, 50, 1_100, 0, "aa"))).isEmpty();
  }

  @Test
  @DisplayName("S14 acknowledged grant missing from a replica is a violation")
  void acknowledgedGrantMissingFromAReplicaIsAViolation() {
    assertThat(held().and(replica("n2", 1_021, 50, 0, 6, "aa")).violatedRulesAt(2_000))
        .containsExactly(Rule.S14);
    assertThat(held().and(replica("n2", 1_021, 50, 0, 7, "aa")).violatedRulesAt(2_000)).isEmpty();
  }

  @Test
  @DisplayName("S14 replica gets time without faults to apply a grant")
  void replicaGetsTimeWithoutFaultsToApplyAGrant() {
    assertThat(lacksTheGrantAt(1_020, held())).isEmpty();
    assertThat(lacksTheGrantAt(1_520, held().fault(100, 600))).isEmpty();
    assertThat(lacksTheGrantAt(1_521, held().fault(100, 600))).containsExactly(Rule.S14);
  }

  @Test
  @DisplayName("S14 restarted replica gets time to catch up")
  void restartedReplicaGetsTimeToCatchUp() {
    assertThat(lacksTheGrantAt(2_110, restarted())).isEmpty();
    assertThat(lacksTheGrantAt(2_111, restarted())).containsExactly(Rule.S14);
  }

  /** Part of a real run, in which n1 was still catching up 10 s after it was ready. */
  @Test
  @DisplayName("S14 slow catch-up after a restart is no violation")
  void slowCatchUpAfterARestartIsNoViolation() throws Exception {
    Path history = Histories.recorded("slow-catch-up");

    Verdict.Score score = HistoryChecker.check(history).verdict().rules().get(Rule.S14);

    assertThat(score.judged()).isPositive();
    assertThat(score.broken()).isZero();
  }

  @ParameterizedTest(name = "S14 restarted replica {0}")
  @CsvSource({
    "advances, 2000, 6, 5000, 51, false",
    "is stuck, 2000, 6, 5000, 50, true",
    "is just before the grant, 2000, 6, 5000, 59, false",
    "has reached the grant, 2000, 6, 5000, 60, true",
    "has passed the grant, 2000, 6, 5000, 61, true",
    "takes too long, 2000, 6, 11111, 51, true",
    "had caught up, 2500, 7, 5000, 51, true"
  })
  void onlyAFirstCatchUpThatAdvancesGetsMoreTime(
      String name, long firstAt, long token, long secondAt, long index, boolean violates) {
    HistoryBuilder history =
        restarted()
            .and(replica("n2", firstAt, 50, 0, token, "aa"))
            .granted(C, 3_000, 3_010, 8)
            .and(replica("n3", 3_020, 60, 0, 8, "bb"))
            .and(replica("n2", secondAt, index, 0, token, "aa"));

    assertThat(history.violatedRulesAt(12_000).contains(Rule.S14)).as(name).isEqualTo(violates);
  }

  private static HistoryBuilder restarted() {
    return held().life("n2", 1, 1_100, Life.Step.START).life("n2", 1, 1_110, Life.Step.READY);
  }

  private static Set<Rule> lacksTheGrantAt(long at, HistoryBuilder history) {
    return history.and(replica("n2", at, 50, 0, 6, "aa")).violatedRulesAt(3_000);
  }

  /** Returns the rules that a history of only these events violates. */
  private static Set<Rule> only(HistoryEvent... events) {
    HistoryBuilder history = new HistoryBuilder();
    List.of(events).forEach(history::and);
    return history.violatedRulesAt(2_000);
  }

  private static Digest replica(
      String node, long at, long index, long leaseTime, long lastToken, String digest) {
    return new Digest(nanos(at), nanos(at), node, 1, index, nanos(leaseTime), lastToken, digest);
  }

  @Test
  @DisplayName("S17 accepted stale token or lost write is a violation")
  void acceptedStaleTokenOrLostWriteIsAViolation() {
    assertThat(only(write(7, 1), write(6, 2))).containsExactly(Rule.S17);
    assertThat(only(write(7, 1), write(7, 1))).containsExactly(Rule.S17);
    assertThat(only(write(6, 1), write(7, 2))).isEmpty();
  }

  private static Guarded write(long token, long count) {
    return new Guarded(2, 1, "n1", 1, "counter", token, true, count);
  }

  @Test
  @DisplayName("H1 duplicate return or return before invocation is a violation")
  void duplicateReturnOrReturnBeforeInvocationIsAViolation() {
    assertThat(held().and(Return.granted(nanos(25), 1, 7)).violatedRulesAt(30))
        .containsExactly(Rule.H1);
    assertThat(new HistoryBuilder().granted(A, 30, 20, 7).violatedRulesAt(40)).contains(Rule.H1);
  }
}
