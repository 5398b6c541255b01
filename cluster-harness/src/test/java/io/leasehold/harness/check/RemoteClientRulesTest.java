package io.leasehold.harness.check;

import static io.leasehold.harness.check.HistoryBuilder.A;
import static io.leasehold.harness.check.HistoryBuilder.B;
import static io.leasehold.harness.check.HistoryBuilder.C;
import static io.leasehold.harness.check.HistoryBuilder.held;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.LeaseLost.Reason;
import io.leasehold.harness.check.history.Handle;
import io.leasehold.harness.check.history.HistoryEvent.Life.Step;
import org.junit.jupiter.api.Test;

/**
 * Adding remote clients to a run does not loosen its checks. A is on a member; B and C are remote.
 */
final class RemoteClientRulesTest {

  @Test
  void clientFaultExcusesOnlyItsOwnLoss() {
    assertThat(lossOf(C).fault(500, 1_500, C.node()).violatedRulesAt(3_000)).isEmpty();
    assertThat(lossOf(B).fault(500, 1_500, C.node()).violatedRulesAt(3_000))
        .containsExactly(Rule.L2);
    assertThat(lossOf(A).fault(500, 1_500, C.node()).violatedRulesAt(3_000))
        .containsExactly(Rule.L2);
    assertThat(lossOf(A).life(C.node(), 1, 1_500, Step.PAUSE).violatedRulesAt(3_000))
        .containsExactly(Rule.L2);
  }

  @Test
  void memberFaultExcusesAClientsLoss() {
    assertThat(lossOf(C).fault(500, 1_500, A.node()).violatedRulesAt(3_000)).isEmpty();
  }

  @Test
  void linearizabilityIsStillCheckedAfterManyConcurrentRefusals() {
    HistoryBuilder builder = held();
    for (int owner = 0; owner < 30; owner++) {
      builder.refused(new Handle(B.node(), 1, "owner" + owner, B.lease()), 30, 40 + owner);
    }

    assertThat(builder.released(A, 100, 110).refused(C, 200, 210).violatedRulesAt(300))
        .contains(Rule.LIN);
  }

  private static HistoryBuilder lossOf(Handle holder) {
    return new HistoryBuilder()
        .clients(B.node() + "," + C.node())
        .granted(holder, 10, 20, 7)
        .lost(holder, 7, 2_000, Reason.UNREACHABLE);
  }
}
