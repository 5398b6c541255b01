package io.leasehold.harness.check;

import static io.leasehold.harness.check.HistoryBuilder.A;
import static io.leasehold.harness.check.HistoryBuilder.B;
import static io.leasehold.harness.check.HistoryBuilder.C;
import static io.leasehold.harness.check.HistoryBuilder.freed;
import static io.leasehold.harness.check.HistoryBuilder.held;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.LeaseEvent.Kind;
import io.leasehold.LeaseLost.Reason;
import io.leasehold.harness.check.history.HistoryEvent.Life;
import java.util.Set;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The rules for losses and watch events: a violation of each, and the nearest valid history. */
class LossRulesTest {

  private static HistoryBuilder heldDuringFault() {
    return new HistoryBuilder().fault(0, 3_000).granted(A, 10, 20, 7).alive(A, 7, 30);
  }

  /** A finds at 900 ms that its lease is no longer valid. */
  private static HistoryBuilder lapsed() {
    return heldDuringFault().notAlive(A, 900);
  }

  /** Adds the call of A's loss handler, and returns the violated rules. */
  private static Set<Rule> reportedAt(long at, HistoryBuilder history) {
    return history.lost(A, 7, at, Reason.UNREACHABLE).violatedRulesAt(4_000);
  }

  @Test
  @DisplayName("S13 unreported loss is a violation")
  void unreportedLossIsAViolation() {
    assertThat(lapsed().violatedRulesAt(4_000)).containsExactly(Rule.S13);
    assertThat(reportedAt(950, lapsed())).isEmpty();
  }

  @Test
  @DisplayName("L10 unreported loss is allowed if the process died within the time limit")
  void unreportedLossIsAllowedIfTheProcessDiedWithinTheTimeLimit() {
    assertThat(lapsed().life("n1", 1, 999, Life.Step.KILL).violatedRulesAt(4_000)).isEmpty();
    assertThat(lapsed().life("n1", 1, 1_001, Life.Step.KILL).violatedRulesAt(4_000))
        .containsExactly(Rule.L10);
  }

  @Test
  @DisplayName("S13 paused time does not count toward the notification delay")
  void pausedTimeDoesNotCountTowardTheNotificationDelay() {
    HistoryBuilder builder =
        lapsed().life("n1", 1, 950, Life.Step.PAUSE).life("n1", 1, 2_950, Life.Step.RESUME);

    assertThat(reportedAt(3_000, builder)).isEmpty();
  }

  @Test
  @DisplayName("S13 unreported loss is allowed if the process was paused until killed")
  void unreportedLossIsAllowedIfTheProcessWasPausedUntilKilled() {
    HistoryBuilder builder = lapsed();

    assertThat(
            builder
                .life("n1", 1, 950, Life.Step.PAUSE)
                .life("n1", 1, 3_950, Life.Step.KILL)
                .violatedRulesAt(6_000))
        .isEmpty();
    assertThat(
            lapsed()
                .life("n1", 1, 950, Life.Step.PAUSE)
                .life("n1", 1, 2_950, Life.Step.RESUME)
                .life("n1", 1, 3_950, Life.Step.KILL)
                .violatedRulesAt(6_000))
        .containsExactly(Rule.S13);
  }

  @Test
  @DisplayName("S13 unreported takeover before the release is a violation")
  void unreportedTakeoverBeforeTheReleaseIsAViolation() {
    assertThat(
            heldDuringFault()
                .granted(B, 2_000, 2_010, 8)
                .released(A, 2_500, 2_600)
                .violatedRulesAt(4_000))
        .containsExactly(Rule.S13);
    assertThat(
            heldDuringFault()
                .granted(B, 2_000, 2_010, 8)
                .released(A, 2_005, 2_600)
                .violatedRulesAt(4_000))
        .isEmpty();
  }

  @Test
  @DisplayName("S13 new token without a release or reported loss is a violation")
  void newTokenWithoutAReleaseOrReportedLossIsAViolation() {
    assertThat(heldDuringFault().granted(A, 2_000, 2_010, 8).violatedRulesAt(4_000))
        .containsExactly(Rule.S13);
  }

  @Test
  @DisplayName("S13 loss of a nonexistent hold is a violation")
  void lossOfANonexistentHoldIsAViolation() {
    assertThat(
            new HistoryBuilder()
                .fault(0, 100)
                .refused(A, 10, 20)
                .granted(B, 5, 30, 6)
                .lost(A, 7, 40, Reason.EXPIRED)
                .violatedRulesAt(200))
        .contains(Rule.S13);
  }

  @Test
  @DisplayName("L10 loss before a release may be reported after it")
  void lossBeforeAReleaseMayBeReportedAfterIt() {
    assertThat(reportedAt(2_100, lapsed().released(A, 901, 910))).isEmpty();
    assertThat(reportedAt(2_100, heldDuringFault().released(A, 901, 910)))
        .containsExactly(Rule.L10);
  }

  @Test
  @DisplayName("L10 late loss notification is a violation even after a release")
  void lateLossNotificationIsAViolationEvenAfterARelease() {
    // The fault ends at 905 ms, and the handler must be called within 100 ms of that.
    assertThat(reportedAt(1_006, lostJustBeforeFaultEnds())).containsExactly(Rule.L10);
    assertThat(reportedAt(1_005, lostJustBeforeFaultEnds())).isEmpty();
    assertThat(reportedAt(1_006, lostJustBeforeFaultEnds().released(A, 902, 910)))
        .containsExactly(Rule.L10);
    assertThat(reportedAt(1_005, lostJustBeforeFaultEnds().released(A, 902, 910))).isEmpty();
  }

  private static HistoryBuilder lostJustBeforeFaultEnds() {
    return new HistoryBuilder().fault(0, 905).granted(A, 10, 20, 7).notAlive(A, 900);
  }

  @Test
  @DisplayName("L10 sample after the release does not prove an earlier loss")
  void sampleAfterTheReleaseDoesNotProveAnEarlierLoss() {
    assertThat(reportedAt(2_100, heldDuringFault().released(A, 901, 910).notAlive(A, 901)))
        .containsExactly(Rule.L10);
  }

  @Test
  @DisplayName("L10 loss reported long after a release is a violation")
  void lossReportedLongAfterAReleaseIsAViolation() {
    assertThat(reportedAt(201, heldDuringFault().released(A, 100, 110))).containsExactly(Rule.L10);
    // The loss may have preceded the release, with the handler called slightly later.
    assertThat(reportedAt(199, heldDuringFault().released(A, 100, 110))).isEmpty();
  }

  @Test
  @DisplayName("L2 loss without a fault is a violation")
  void lossWithoutAFaultIsAViolation() {
    HistoryBuilder faultFree = held();

    assertThat(faultFree.lost(A, 7, 2_000, Reason.UNREACHABLE).violatedRulesAt(3_000))
        .containsExactly(Rule.L2);
    assertThat(
            held().fault(500, 1_001).lost(A, 7, 2_000, Reason.UNREACHABLE).violatedRulesAt(3_000))
        .isEmpty();
  }

  @Test
  @DisplayName("L2 revocation without a revoke call is a violation")
  void revocationWithoutARevokeCallIsAViolation() {
    assertThat(held().lost(A, 7, 50, Reason.REVOKED).violatedRulesAt(3_000))
        .containsExactly(Rule.L2);
    assertThat(
            held()
                .revoked(C, 40, 60, 7, false)
                .lost(A, 7, 50, Reason.REVOKED)
                .violatedRulesAt(3_000))
        .isEmpty();
  }

  @Test
  @DisplayName("S13 reordered or duplicate watch event is a violation")
  void reorderedOrDuplicateWatchEventIsAViolation() {
    HistoryBuilder builder = freed().granted(B, 50, 60, 8);

    assertThat(
            builder
                .observed(C, 70, Kind.GRANTED, B, 8)
                .observed(C, 80, Kind.RELEASED, A, 7)
                .violatedRulesAt(100))
        .containsExactly(Rule.S13);
    assertThat(
            held()
                .observed(C, 70, Kind.GRANTED, A, 7)
                .observed(C, 80, Kind.GRANTED, A, 7)
                .violatedRulesAt(100))
        .containsExactly(Rule.S13);
    assertThat(
            held()
                .observed(C, 70, Kind.GRANTED, A, 7)
                .observed(C, 80, Kind.CURRENT, A, 7)
                .observed(B, 75, Kind.GRANTED, A, 7)
                .violatedRulesAt(100))
        .isEmpty();
  }

  @Test
  @DisplayName("S13 watch event with the wrong holder is a violation")
  void watchEventWithTheWrongHolderIsAViolation() {
    assertThat(held().released(A, 50, 60).observed(C, 70, Kind.RELEASED, B, 7).violatedRulesAt(100))
        .containsExactly(Rule.S13);
  }

  @Test
  @DisplayName("S10 grant to a definitely failed acquire is a violation")
  void grantToADefinitelyFailedAcquireIsAViolation() {
    assertThat(
            new HistoryBuilder()
                .failed(A, 10, 20, true)
                .observed(C, 30, Kind.GRANTED, A, 7)
                .violatedRulesAt(100))
        .containsExactly(Rule.S10);
    assertThat(
            new HistoryBuilder()
                .failed(A, 10, 20, false)
                .observed(C, 30, Kind.GRANTED, A, 7)
                .violatedRulesAt(100))
        .isEmpty();
  }
}
