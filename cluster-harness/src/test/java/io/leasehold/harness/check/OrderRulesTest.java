package io.leasehold.harness.check;

import static io.leasehold.harness.check.HistoryBuilder.A;
import static io.leasehold.harness.check.HistoryBuilder.B;
import static io.leasehold.harness.check.HistoryBuilder.C;
import static io.leasehold.harness.check.HistoryBuilder.freed;
import static io.leasehold.harness.check.HistoryBuilder.held;
import static io.leasehold.harness.check.HistoryBuilder.nanos;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.LeaseEvent.Kind;
import io.leasehold.harness.check.history.Handle;
import io.leasehold.harness.check.history.HistoryEvent.Life;
import io.leasehold.harness.check.history.HistoryEvent.Read;
import io.leasehold.harness.check.history.HttpOwners;
import java.util.List;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The rules for ordering and time bounds: a violation of each, and the nearest valid history. */
class OrderRulesTest {

  private static final Handle OTHER_LEASE_OF_B = new Handle("n2", 1, "b", "scanner");

  /** B waits from 30 ms. A later call of its node returns at 50 ms, so B is queued by then. */
  private static HistoryBuilder queued() {
    return new HistoryBuilder().granted(A, 10, 20, 5).granted(OTHER_LEASE_OF_B, 40, 50, 6);
  }

  /** C's acquire, with this start and wait, is granted before that of the queued B. */
  private static Set<Rule> servedBeforeB(long from, long wait) {
    return queued()
        .released(A, 90, 100)
        .granted(C, from, 105, 7, wait)
        .released(C, 106, 110)
        .granted(B, 30, 120, 8, 500)
        .violatedRulesAt(200);
  }

  @Test
  @DisplayName("FIFO overtaking a queued waiter is a violation")
  void overtakingAQueuedWaiterIsAViolation() {
    assertThat(servedBeforeB(51, 500)).containsExactly(Rule.FIFO);
  }

  @Test
  @DisplayName("FIFO only a waiter whose own grant was revoked may be overtaken")
  void waiterWhoseGrantWasRevokedBeforeItArrivedMayBeOvertaken() {
    assertThat(overtakenAfterRevokedGrantOf(B)).doesNotContain(Rule.FIFO);
    assertThat(overtakenAfterRevokedGrantOf(C)).contains(Rule.FIFO);
  }

  private static Iterable<Rule> overtakenAfterRevokedGrantOf(Handle holder) {
    return queued()
        .revoked(new Handle("n3", 1, "operator", A.lease()), 95, 102, 7, false)
        .unreported(holder, 7, 100, 104, Kind.RELEASED)
        .released(A, 90, 100)
        .granted(C, 51, 105, 8, 500)
        .released(C, 106, 110)
        .granted(B, 30, 120, 9, 500)
        .violatedRulesAt(200);
  }

  @Test
  @DisplayName("FIFO concurrent waiters may be served in either order")
  void concurrentWaitersMayBeServedInEitherOrder() {
    assertThat(servedBeforeB(49, 500)).isEmpty();
  }

  @Test
  @DisplayName("FIFO overtaking without waiting is a violation")
  void nonWaitingAcquireThatOvertakesAWaiterIsAViolation() {
    assertThat(servedBeforeB(101, 0)).containsExactly(Rule.FIFO);
  }

  @Test
  @DisplayName("S15 abandoned lease that stays held is a violation")
  void abandonedLeaseThatStaysHeldIsAViolation() {
    // Abandoned at 100 ms and expired by 1200 ms; a response may take one more second.
    assertThat(abandoned().refused(B, 2_201, 2_210).violatedRulesAt(2_300)).contains(Rule.S15);
    assertThat(abandoned().refused(B, 2_199, 2_210).violatedRulesAt(2_300)).isEmpty();
  }

  @Test
  @DisplayName("S15 fault extends the time to free an abandoned lease")
  void faultExtendsTheTimeToFreeAnAbandonedLease() {
    assertThat(abandoned().fault(500, 5_500).refused(B, 7_199, 7_210).violatedRulesAt(7_300))
        .isEmpty();
    assertThat(abandoned().fault(500, 5_500).refused(B, 7_201, 7_210).violatedRulesAt(7_300))
        .contains(Rule.S15);
  }

  /**
   * C may have been granted the lease just before its wait timed out, which explains A's rejection.
   * The lease had been free only since A's own release, not since B's much earlier release.
   */
  @Test
  @DisplayName("S15 possible grant just before a wait timeout explains a rejection")
  void possibleGrantJustBeforeAWaitTimeoutExplainsARejection() {
    HistoryBuilder builder =
        new HistoryBuilder()
            .granted(B, 10, 20, 7)
            .released(B, 30, 40)
            .granted(A, 50, 60, 8)
            .refused(C, 600, 1_600, 1_000)
            .released(A, 1_590, 1_595);

    assertThat(builder.refused(A, 1_597, 1_605).violatedRulesAt(2_000)).isEmpty();
    assertThat(builder.refused(A, 2_601, 2_605).violatedRulesAt(3_000)).isNotEmpty();
  }

  @Test
  @DisplayName("S9 two waiters timing out on a free lease is a violation")
  void twoWaitersTimingOutOnAFreeLeaseIsAViolation() {
    assertThat(
            new HistoryBuilder()
                .granted(B, 10, 20, 7)
                .released(B, 30, 40)
                .refused(A, 600, 2_600, 2_000)
                .refused(C, 601, 2_601, 2_000)
                .watchedUntil(2_900)
                .violatedRulesAt(3_000))
        .containsExactly(Rule.S9, Rule.LIN);
    // Valid: B releases just before both waits end, so each waiter may have held the lease briefly.
    assertThat(
            new HistoryBuilder()
                .granted(B, 10, 20, 7)
                .released(B, 2_590, 2_595)
                .refused(A, 600, 2_600, 2_000)
                .refused(C, 601, 2_601, 2_000)
                .violatedRulesAt(3_000))
        .isEmpty();
  }

  @Test
  @DisplayName("S9 waiter timing out on a free lease explains no rejection")
  void waiterTimingOutOnAFreeLeaseExplainsNoRejection() {
    assertThat(
            freed()
                .refused(C, 600, 2_600, 2_000)
                .refused(B, 2_599, 2_605)
                .watchedUntil(2_900)
                .checkAt(3_000)
                .verdict()
                .rules()
                .get(Rule.S9))
        .isEqualTo(new Verdict.Score(2, 2));
  }

  @Test
  @DisplayName("S15 late grant to a waiter is a violation")
  void lateGrantToAWaiterIsAViolation() {
    assertThat(freed().granted(B, 35, 1_041, 8, 5_000).violatedRulesAt(2_000))
        .containsExactly(Rule.S15);
    assertThat(freed().granted(B, 35, 1_039, 8, 5_000).violatedRulesAt(2_000)).isEmpty();
  }

  @Test
  @DisplayName("S15 deadline of an acquire on a lease that has long been free follows the acquire")
  void deadlineOfAnAcquireOnAnIdleLeaseFollowsTheAcquire() {
    Violation late = onlyViolation(freed().fault(20_500, 22_500).granted(B, 20_000, 24_000, 8));

    assertThat(late.at()).isEqualTo(nanos(23_000));
    assertThat(late.what())
        .isEqualTo(
            "the lease should have been available by 23.000000 s: granted late, at 24.000000 s");
    assertThat(late.evidence())
        .extracting(Evidence::text)
        .contains(
            "1.000 s without a fault, once the lease had to be free and was requested:"
                + " 20.000000 s .. 23.000000 s");
  }

  @Test
  @DisplayName("S15 rejection long after the deadline is reported at the rejected call")
  void rejectionLongAfterTheDeadlineIsReportedAtTheCall() {
    Violation rejected = onlyViolation(abandoned().refused(B, 20_000, 20_010));

    assertThat(rejected.at()).isEqualTo(nanos(20_000));
    assertThat(rejected.what())
        .isEqualTo(
            "the lease should have been available by 2.200000 s: still rejected, at 20.000000 s");
  }

  private static HistoryBuilder abandoned() {
    return new HistoryBuilder().failed(A, 50, 100, false);
  }

  private static Violation onlyViolation(HistoryBuilder history) {
    List<Violation> violations = history.checkAt(30_000).verdict().violations();
    assertThat(violations).extracting(Violation::rule).containsExactly(Rule.S15);
    return violations.getFirst();
  }

  @Test
  @DisplayName("S15 HTTP acquire may wait until its own revoked grant expires")
  void httpAcquireMayWaitUntilItsOwnRevokedGrantExpires() {
    // Revoked at 210 ms and expired by 1310 ms; a response may take one more second.
    assertThat(repeatedAcquire(2_309, true)).isEmpty();
    assertThat(repeatedAcquire(2_311, true)).containsExactly(Rule.S15);
    assertThat(repeatedAcquire(2_309, false)).containsExactly(Rule.S15);
  }

  /** The acquire stays queued after A's release, unless it is granted token 8, which is revoked. */
  private static Iterable<Rule> repeatedAcquire(long grantedAt, boolean revoked) {
    Handle caller = new Handle("n2", 1, HttpOwners.name("n2", 4), "printer");
    HistoryBuilder builder = freed();
    if (revoked) {
      builder
          .unreported(caller, 8, 40, grantedAt - 1, Kind.EXPIRED)
          .revoked(C, 200, 210, 8, false)
          .observed(C, 210, Kind.REVOKED, caller, 8);
    }
    return builder
        .granted(caller, 25, grantedAt, 9, 5_000)
        .watchedUntil(2_900)
        .violatedRulesAt(3_000);
  }

  @Test
  @DisplayName("L1 late replacement of a dead holder is a violation")
  void lateReplacementOfADeadHolderIsAViolation() {
    LongFunction<HistoryBuilder> replacedAt =
        at -> held().life("n1", 1, 500, Life.Step.KILL).granted(B, 100, at, 8, 5_000);

    // Killed at 500 ms and expired by 1600 ms; a response may take one more second.
    assertThat(replacedAt.apply(2_601).violatedRulesAt(3_000)).containsExactly(Rule.L1);
    assertThat(replacedAt.apply(2_599).violatedRulesAt(3_000)).isEmpty();
  }

  @Test
  @DisplayName("L3 node that does not recover is a violation")
  void nodeThatDoesNotRecoverIsAViolation() {
    Supplier<HistoryBuilder> withoutC =
        () ->
            new HistoryBuilder()
                .faultsOver(100)
                .granted(A, 200, 210, 7)
                .released(A, 220, 230)
                .granted(B, 300, 310, 8)
                .released(B, 320, 330);

    assertThat(withoutC.get().violatedRulesAt(20_000)).containsExactly(Rule.L3);
    assertThat(withoutC.get().granted(C, 400, 410, 9).released(C, 420, 430).violatedRulesAt(20_000))
        .isEmpty();
  }

  @Test
  @DisplayName("S8 a grant that cannot have begun yet explains no rejection")
  void grantThatCannotHaveBegunYetExplainsNoRejection() {
    // A's grant cannot explain B's rejection, because B itself held the lease at that time.
    assertThat(
            new HistoryBuilder()
                .granted(B, 1, 2, 6)
                .alive(B, 6, 15)
                .refused(B, 10, 12)
                .released(B, 16, 17)
                .granted(A, 10, 20, 7)
                .violatedRulesAt(80))
        .containsExactly(Rule.S8, Rule.LIN);
    assertThat(
            new HistoryBuilder()
                .granted(B, 1, 2, 6)
                .released(B, 9, 17)
                .refused(B, 10, 12)
                .granted(A, 10, 20, 7)
                .violatedRulesAt(80))
        .isEmpty();
  }

  @Test
  @DisplayName("LIN individually possible results without a linearization are a violation")
  void individuallyPossibleResultsWithoutALinearizationAreAViolation() {
    assertThat(rejectedBesideAFreeRead(50)).containsExactly(Rule.LIN);
    assertThat(rejectedBesideAFreeRead(49)).isEmpty();
  }

  /** During A's release, a read finds the lease free by 49 ms, and B is rejected. */
  private static Iterable<Rule> rejectedBesideAFreeRead(long rejectedFrom) {
    return held()
        .released(A, 30, 100)
        .and(new Read(nanos(49), nanos(40), C, 0))
        .refused(B, rejectedFrom, 60)
        .violatedRulesAt(200);
  }
}
