package io.leasehold.harness.check;

import static io.leasehold.harness.check.HistoryBuilder.nanos;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.harness.check.Verdict.Score;
import io.leasehold.harness.check.history.HistoryEvent.Fault;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** S26. */
final class IgnoredDuplicatesTest {

  @Test
  void cloneThatKnewALeaderViolatesSafety() {
    Judgement judgement = cloneEndsWith(Map.of(Fault.KNEW_LEADER, "true"));

    assertThat(judgement.verdict().rules()).containsEntry(Rule.S26, new Score(1, 1));
    assertThat(judgement.passes(true)).isFalse();
  }

  @Test
  void cloneThatKnewNoLeaderPasses() {
    Judgement judgement = cloneEndsWith(Map.of(Fault.KNEW_LEADER, "false"));

    assertThat(judgement.verdict().rules()).containsEntry(Rule.S26, new Score(1, 0));
    assertThat(judgement.passes(true)).isTrue();
  }

  @Test
  void cloneThatDidNotCompleteItsStartIsNotCounted() {
    assertThat(cloneEndsWith(Map.of()).verdict().rules()).containsEntry(Rule.S26, new Score(0, 0));
  }

  private static Judgement cloneEndsWith(Map<String, String> measured) {
    List<String> targets = List.of("n2");
    return new HistoryBuilder()
        .and(new Fault(nanos(1_000), 1, true, "clone", targets, Map.of(), false, true, ""))
        .and(new Fault(nanos(9_000), 1, false, "clone", targets, measured, false, true, ""))
        .checkAt(10_000);
  }
}
