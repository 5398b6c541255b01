package io.leasehold.harness.check;

import static io.leasehold.harness.check.HistoryBuilder.A;
import static io.leasehold.harness.check.HistoryBuilder.B;
import static io.leasehold.harness.check.HistoryBuilder.C;
import static io.leasehold.harness.check.HistoryBuilder.held;
import static io.leasehold.harness.check.HistoryBuilder.nanos;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.LeaseEvent.Kind;
import io.leasehold.LeaseLost.Reason;
import io.leasehold.harness.check.Verdict.Score;
import io.leasehold.harness.check.history.Handle;
import io.leasehold.harness.check.history.HistoryEvent.Invoke;
import io.leasehold.harness.check.history.HistoryEvent.Life.Step;
import io.leasehold.harness.check.history.HistoryEvent.Read;
import io.leasehold.harness.check.history.HistoryEvent.Return;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The rules that rely on the watches' events: a violation, and the nearest correct history. */
final class WatchRulesTest {

  private static final long CALL = 100;

  /** A holds token 7 from 20 ms, and has released it by 110 ms. */
  private static HistoryBuilder released() {
    return held().alive(A, 7, 30, 99).released(A, 100, 110);
  }

  private static Set<Rule> violated(HistoryBuilder history) {
    return history.watchedUntil(4_000).violatedRulesAt(5_000);
  }

  @Test
  void waitMayTimeOutWhileItsGrantIsOnTheWay() {
    assertThat(violated(released().refused(B, 50, 3_060, 3_000)))
        .containsExactly(Rule.S9, Rule.LIN);
    assertThat(
            violated(
                released()
                    .refused(B, 50, 3_060, 3_000)
                    .unreported(B, 8, 110, 3_059, Kind.RELEASED)))
        .isEmpty();
  }

  @Test
  void waiterWhoseGrantIsRevokedBeforeItArrivesMayGetAGreaterToken() {
    assertThat(violated(grantedTwice())).containsExactly(Rule.S10);
    assertThat(
            violated(
                grantedTwice().revoked(C, 120, 130, 8, false).observed(C, 130, Kind.REVOKED, B, 8)))
        .isEmpty();
  }

  private static HistoryBuilder grantedTwice() {
    return released().unreported(B, 8, 110, 300, Kind.RELEASED).granted(B, 50, 310, 9, 1_000);
  }

  @Test
  void grantThatExpiresBeforeItArrivesNeedsACallOfOneTtl() {
    assertThat(violated(expiredUnreported(900))).containsExactly(Rule.S10);
    assertThat(violated(expiredUnreported(1_000))).isEmpty();
  }

  private static HistoryBuilder expiredUnreported(long at) {
    return released().unreported(B, 8, 110, at - 1, Kind.EXPIRED).granted(B, 50, at, 9, 2_000);
  }

  @Test
  void earlierCallsExcuseNoGrantToAFailedCall() {
    assertThat(violated(grantedAfterC(released().refused(B, 30, 90, 50))))
        .containsExactly(Rule.S10);
    assertThat(violated(grantedAfterC(released().failed(B, 30, 40, false).refused(B, 50, 60))))
        .containsExactly(Rule.S10);
    assertThat(violated(grantedAfterC(released().failed(B, 30, 40, false))))
        .as("its request may still be in transit")
        .isEmpty();
  }

  private static HistoryBuilder grantedAfterC(HistoryBuilder history) {
    return history
        .granted(C, 200, 210, 8)
        .released(C, 220, 230)
        .failed(B, 300, 310, true)
        .unreported(B, 9, 305, 320, Kind.RELEASED);
  }

  @Test
  void waiterOfAKilledProcessMayGetAGrantButNotReleaseIt() {
    assertThat(violated(grantedToKilledWaiter(Kind.EXPIRED))).isEmpty();
    assertThat(violated(grantedToKilledWaiter(Kind.RELEASED))).containsExactly(Rule.S10);
  }

  private static HistoryBuilder grantedToKilledWaiter(Kind ending) {
    return held()
        .and(Invoke.acquire(nanos(30), CALL, B, nanos(1_000), nanos(2_000)))
        .life(B.node(), 1, 50, Step.KILL)
        .refused(new Handle(B.node(), 2, B.owner(), B.lease()), 60, 70)
        .granted(new Handle("n3", 1, "c", "scanner"), 80, 90, 8)
        .released(A, 100, 110)
        .unreported(B, 9, 110, 1_050, ending);
  }

  @Test
  void unknownCallExcusesARejectionOnlyInAGapOfTheWatches() {
    assertThat(violated(rejectedAfterAnUnknownCall())).containsExactly(Rule.S9, Rule.LIN);

    Judgement restarted =
        rejectedAfterAnUnknownCall()
            .observed(C, 400, Kind.FREE, A, 0)
            .watchedUntil(4_000)
            .checkAt(5_000);

    assertThat(restarted.verdict().violations()).isEmpty();
    assertThat(restarted.verdict().rules().get(Rule.S8)).isEqualTo(new Score(0, 0));
    assertThat(Histories.text(restarted))
        .contains("no watch covered 1 of the rejections of lease printer");
  }

  private static HistoryBuilder rejectedAfterAnUnknownCall() {
    return released().failed(C, 120, 130, false).refused(B, 300, 310);
  }

  @Test
  void watchMustNotSkipAGrantWithoutRestarting() {
    assertThat(skippedGrant().violatedRulesAt(400)).containsExactly(Rule.S13);
    assertThat(skippedGrant().observed(C, 225, Kind.FREE, A, 0).violatedRulesAt(400)).isEmpty();
  }

  private static HistoryBuilder skippedGrant() {
    return released()
        .observed(C, 20, Kind.GRANTED, A, 7)
        .granted(B, 200, 210, 8)
        .released(B, 215, 220)
        .granted(A, 230, 240, 9)
        .observed(C, 240, Kind.GRANTED, A, 9);
  }

  @Test
  void holdMustNotBeAliveAfterAWatchHasReportedItsEnd() {
    assertThat(violated(expiredAt(1_499))).contains(Rule.S1);
    assertThat(violated(expiredAt(1_501))).isEmpty();
  }

  @Test
  void watchMustNotReportAnExpiryBeforeTheTtl() {
    assertThat(violated(released().observed(C, 105, Kind.EXPIRED, A, 7))).containsExactly(Rule.S5);
    assertThat(violated(released().observed(C, 105, Kind.RELEASED, A, 7))).isEmpty();
  }

  @Test
  void lateLossExcusesNoTakeoverBeforeTheTtl() {
    assertThat(violated(lostAfterItEndedAs(Kind.TAKEN_OVER))).containsExactly(Rule.S5);
    assertThat(violated(lostAfterItEndedAs(Kind.RELEASED))).isEmpty();
  }

  private static HistoryBuilder lostAfterItEndedAs(Kind ending) {
    return new HistoryBuilder()
        .fault(100, 2_000)
        .granted(A, 10, 20, 7)
        .alive(A, 7, 90)
        .observed(C, 850, ending, A, 7)
        .lost(A, 7, 1_510, Reason.UNREACHABLE);
  }

  @Test
  void missingLossViolatesSafetyOnceTheProcessHasCompletedALaterCall() {
    HistoryBuilder lost = held().notAlive(A, 100);

    assertThat(lost.violatedRulesAt(400)).containsExactly(Rule.L10);
    assertThat(lost.released(A, 300, 310).violatedRulesAt(400)).containsExactly(Rule.S13);
  }

  private static HistoryBuilder expiredAt(long at) {
    return new HistoryBuilder()
        .fault(100, 2_000)
        .granted(A, 10, 20, 7)
        .alive(A, 7, 1_500)
        .lost(A, 7, 1_510, Reason.UNREACHABLE)
        .observed(C, at, Kind.EXPIRED, A, 7);
  }

  @Test
  void waitMustLastItsLengthLessTheDrift() {
    assertThat(violated(held().refused(B, 100, 999, 1_000))).containsExactly(Rule.S23);
    assertThat(violated(held().refused(B, 100, 1_000, 1_000))).isEmpty();
  }

  @Test
  void readMustReturnAStateFromWithinTheCall() {
    assertThat(read(110, 120, 7)).isEmpty();
    assertThat(read(111, 120, 7)).as("a released token").containsExactly(Rule.S24, Rule.LIN);
    assertThat(read(5, 9, 7)).as("a future token").containsExactly(Rule.S24, Rule.LIN);
    assertThat(read(200, 210, 8))
        .as("a token that no watch saw")
        .containsExactly(Rule.S24, Rule.LIN);
    assertThat(read(21, 100, 0)).isEmpty();
    assertThat(read(21, 99, 0)).as("free while held").containsExactly(Rule.S24, Rule.LIN);
  }

  private static Set<Rule> read(long from, long to, long token) {
    return violated(released().and(new Read(nanos(to), nanos(from), B, token)));
  }

  @Test
  void revokedHoldMustEndWithinItsTtl() {
    assertThat(violated(revoked().alive(A, 7, 1_211))).containsExactly(Rule.S25);
    assertThat(violated(revoked().alive(A, 7, 1_210))).isEmpty();
  }

  @Test
  void revokedHoldMustNotBeConfirmed() {
    assertThat(violated(revoked().granted(A, 111, 120, 7))).containsExactly(Rule.S25);
    assertThat(violated(revoked().granted(A, 110, 120, 7))).isEmpty();
  }

  private static HistoryBuilder revoked() {
    return held().revoked(C, 100, 110, 7, false);
  }

  @Test
  void revocationsAndTheirEventsMustMatch() {
    assertThat(violated(revoked().observed(C, 130, Kind.RELEASED, A, 7))).containsExactly(Rule.S25);
    assertThat(violated(released().observed(C, 50, Kind.REVOKED, A, 7))).containsExactly(Rule.S10);
    assertThat(
            violated(
                revoked()
                    .observed(C, 120, Kind.REVOKED, A, 7)
                    .observed(C, 130, Kind.RELEASED, A, 7)))
        .isEmpty();
  }

  @Test
  void revocationMustReturnWhetherTheGrantExisted() {
    assertThat(revocationAt(40, false)).containsExactly(Rule.S25, Rule.LIN);
    assertThat(revocationAt(111, true)).containsExactly(Rule.S25, Rule.LIN);
    assertThat(revocationAt(95, false)).isEmpty();
    assertThat(revocationAt(95, true)).isEmpty();
  }

  private static Set<Rule> revocationAt(long at, boolean result) {
    return violated(
        released()
            .and(Invoke.revoke(nanos(at), CALL, C, 7))
            .and(Return.answered(nanos(at + 10), CALL, result)));
  }
}
