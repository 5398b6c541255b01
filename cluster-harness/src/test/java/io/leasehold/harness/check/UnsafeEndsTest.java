package io.leasehold.harness.check;

import static io.leasehold.harness.check.HistoryBuilder.A;
import static io.leasehold.harness.check.HistoryBuilder.B;
import static io.leasehold.harness.check.HistoryBuilder.C;
import static io.leasehold.harness.check.HistoryBuilder.held;
import static io.leasehold.harness.check.HistoryBuilder.nanos;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.LeaseEvent;
import io.leasehold.LeaseLost.Reason;
import io.leasehold.harness.check.history.Handle;
import io.leasehold.harness.check.history.HistoryEvent.Invoke;
import io.leasehold.harness.check.history.HistoryEvent.Life.Step;
import io.leasehold.harness.check.history.HistoryEvent.Operation;
import io.leasehold.harness.check.history.HistoryEvent.Return;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Only a reclaim or unsafe revocation that can have ended a hold excuses an overlap. */
final class UnsafeEndsTest {

  private static final long CALL = 100;
  private static final Handle A_RESTARTED = new Handle("n1", 2, "a", "printer");
  private static final Handle A_ELSEWHERE = new Handle("n2", 1, "a", "printer");

  /** The holder has token 7 from 60 ms, and still considers it valid at 140 ms. */
  private static HistoryBuilder holding(Handle holder, long from) {
    return new HistoryBuilder()
        .granted(holder, from + 50, from + 60, 7)
        .alive(holder, 7, from + 140)
        .lost(holder, 7, from + 150, Reason.TAKEN_OVER);
  }

  private static Invoke reclaim(Handle by, long at) {
    return Invoke.acquire(nanos(at), CALL, by, nanos(1_000), 0).withReclaim(true);
  }

  private static HistoryBuilder reclaimed(Handle holder, Handle by, long from) {
    return holding(holder, from)
        .and(reclaim(by, from + 120))
        .and(Return.granted(nanos(from + 130), CALL, 8));
  }

  /** B is granted the lease at 130 ms, beside the given call. */
  private static Set<Rule> overlapWith(Invoke call, Return end) {
    return holding(A, 0).granted(B, 120, 130, 9).and(call).and(end).violatedRulesAt(400);
  }

  private static Invoke unsafeRevocation(long at) {
    return new Invoke(nanos(at), CALL, Operation.REVOKE, C, 0, 0, false, 7, true);
  }

  @Test
  void onlyALaterRunOfANodeMayReclaim() {
    assertThat(reclaimed(A, A_RESTARTED, 0).violatedRulesAt(400)).isEmpty();
    assertThat(reclaimed(A_RESTARTED, A, 0).violatedRulesAt(400)).contains(Rule.S1, Rule.S5);
  }

  @Test
  void rejectedReclaimExplainsAGrantOnlyIfAnotherProcessMayHaveTakenItOver() {
    assertThat(rejectedBeside(A_ELSEWHERE, 30, 8, true)).doesNotContain(Rule.S10);
    assertThat(rejectedBeside(A_ELSEWHERE, 30, 8, false)).as("no reclaim").contains(Rule.S10);
    assertThat(rejectedBeside(A_ELSEWHERE, 60, 8, true)).as("too late").contains(Rule.S10);
    assertThat(rejectedBeside(A_ELSEWHERE, 30, 6, true)).as("older token").contains(Rule.S10);
    assertThat(rejectedBeside(B, 30, 8, true)).as("another owner").contains(Rule.S10);
  }

  /** A's acquire is granted token 7 but returns false at 50 ms, and a rival reclaims. */
  private static Set<Rule> rejectedBeside(Handle rival, long at, long token, boolean reclaims) {
    return new HistoryBuilder()
        .and(reclaim(A, 10))
        .observed(C, 20, LeaseEvent.Kind.GRANTED, A, 7)
        .and(Return.answered(nanos(50), CALL, false))
        .and(Invoke.acquire(nanos(at), CALL + 1, rival, nanos(1_000), 0).withReclaim(reclaims))
        .and(Return.granted(nanos(at + 10), CALL + 1, token))
        .violatedRulesAt(400);
  }

  @Test
  void anotherOwnerMayNotReclaim() {
    assertThat(reclaimed(A, B, 0).violatedRulesAt(400)).contains(Rule.S1);
  }

  @Test
  void anotherNodeMayNotReclaimWithASessionThatIsCertainlyOlder() {
    assertThat(reclaimedFromAnotherNode(20, 0)).contains(Rule.S1);
    assertThat(reclaimedFromAnotherNode(5, 0)).as("it may have opened later").isEmpty();
    assertThat(reclaimedFromAnotherNode(20, 30_000)).as("it may have been replaced").isEmpty();
  }

  /** The caller's session is known to be open at 10 ms. */
  private static Set<Rule> reclaimedFromAnotherNode(long holderStartsAt, long silence) {
    Handle earlier = new Handle("n2", 1, "a", "scanner");
    return reclaimed(A, A_ELSEWHERE, silence)
        .granted(earlier, 1, 10, 1)
        .released(earlier, 11, 12)
        .life("n1", 1, holderStartsAt, Step.START)
        .violatedRulesAt(silence + 400);
  }

  @Test
  void reclaimWithoutAGrantExcusesAnOverlapOnlyIfItsOutcomeIsUnknown() {
    Invoke call = reclaim(A_RESTARTED, 100);

    assertThat(overlapWith(call, Return.failed(nanos(110), CALL, false, "timeout"))).isEmpty();
    assertThat(overlapWith(call, Return.failed(nanos(110), CALL, true, "closed")))
        .contains(Rule.S1);
    assertThat(overlapWith(call, Return.answered(nanos(110), CALL, false))).contains(Rule.S1);
  }

  @Test
  void reclaimExcusesNoOverlapIfTheWatchShowsThatItHadNoGrant() {
    HistoryBuilder history =
        holding(A, 0)
            .granted(B, 120, 130, 9)
            .and(reclaim(A_RESTARTED, 100))
            .and(Return.failed(nanos(110), CALL, false, "timeout"));

    assertThat(history.watchedUntil(300).violatedRulesAt(400)).contains(Rule.S1);
  }

  @Test
  void unsafeRevocationExcusesAnOverlapOnlyIfItMayHaveTakenEffect() {
    Invoke call = unsafeRevocation(100);

    assertThat(overlapWith(call, Return.failed(nanos(110), CALL, false, "timeout"))).isEmpty();
    assertThat(overlapWith(call, Return.failed(nanos(110), CALL, true, "denied")))
        .contains(Rule.S1);
    assertThat(overlapWith(call, Return.answered(nanos(110), CALL, false))).contains(Rule.S1);
  }

  @Test
  void callAfterTheNextGrantExcusesNothing() {
    for (boolean certainly : new boolean[] {true, false}) {
      Return end = Return.failed(nanos(210), CALL, certainly, "failure");

      assertThat(overlapWith(unsafeRevocation(200), end)).contains(Rule.S1, Rule.S5);
      assertThat(overlapWith(reclaim(A_RESTARTED, 200), end)).contains(Rule.S1, Rule.S5);
    }
  }

  @Test
  void reclaimMayBypassWaitersAndItsVictimMayReleaseBeforeItLearnsOfIt() {
    Handle other = new Handle("n2", 1, "b", "scanner");
    HistoryBuilder history =
        held()
            .granted(B, 30, 210, 10, 5_000)
            .granted(other, 40, 50, 8)
            .and(reclaim(A_RESTARTED, 120))
            .and(Return.granted(nanos(130), CALL, 9))
            .released(A, 131, 135)
            .released(A_RESTARTED, 200, 205);

    assertThat(history.violatedRulesAt(400)).isEmpty();
  }
}
