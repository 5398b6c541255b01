package io.leasehold.harness.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.harness.check.Verdict.Score;
import io.leasehold.harness.check.history.HistoryEvent.Life.Step;
import io.leasehold.harness.check.history.Recipe;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * L4 and L5: a planted violation of each statement, and the nearest valid history. With a TTL of 1
 * s, a rebalance is due after 3 s, and a process' next grant after 5 s.
 */
final class RecipeLivenessTest {

  private static final long END = 20_000;

  @Test
  void equalLoadsPass() {
    assertThat(score(Rule.L4, assigned(END, 4, 4, 4))).isEqualTo(new Score(1, 0));
  }

  @Test
  void loadsThatDifferByTwoFail() {
    assertThat(messages(Rule.L4, assigned(END, 5, 4, 3)))
        .containsExactly(
            "12 of 12 partitions were assigned at the end, with the loads {n1=5, n2=4, n3=3}");
  }

  @Test
  void idleProcessCountsAsLoadZero() {
    assertThat(score(Rule.L4, assigned(END, 6, 6, 0))).isEqualTo(new Score(1, 1));
  }

  @Test
  void unassignedPartitionFails() {
    assertThat(messages(Rule.L4, assigned(END, 4, 4, 3)))
        .containsExactly(
            "11 of 12 partitions were assigned at the end, with the loads {n1=4, n2=4, n3=3}");
  }

  @Test
  void balanceMustLastUnlessTheEndIsDisturbed() {
    assertThat(score(Rule.L4, assigned(18_000, 4, 4, 4))).isEqualTo(new Score(1, 1));
    assertThat(score(Rule.L4, assigned(18_000, 4, 4, 4).fault(17_000, 19_000)))
        .isEqualTo(new Score(1, 0));
    assertThat(score(Rule.L4, assigned(18_000, 5, 4, 3).fault(17_000, 19_000)))
        .isEqualTo(new Score(1, 1));
  }

  @Test
  void imbalanceIsNotCheckedBeforeARebalanceIsDue() {
    assertThat(score(Rule.L4, assigned(END, 6, 6, 0).faultsOver(16_600)))
        .isEqualTo(new Score(0, 0));
    assertThat(score(Rule.L4, assigned(END, 6, 6, 0).faultsOver(16_400)))
        .isEqualTo(new Score(1, 1));
  }

  @ParameterizedTest
  @EnumSource(Recipe.class)
  void recipeWithoutAnyGrantFailsDespiteFaults(Recipe idle) {
    Story story = started().fault(0, END);
    for (Recipe recipe : Recipe.values()) {
      if (recipe != idle) {
        story.valid("n1", recipe.lease(0), 1, 100, 200);
      }
    }

    assertThat(messages(Rule.L5, story)).containsExactly("no " + idle.word() + " was ever valid");
  }

  @Test
  void interruptedRunIsNotChecked() {
    assertThat(started().judged(END).verdict().rules())
        .containsEntry(Rule.L4, new Score(0, 0))
        .containsEntry(Rule.L5, new Score(0, 0));
  }

  @Test
  void regularGrantsPass() {
    assertThat(messages(Rule.L5, stalling(Recipe.SCOPE, END))).isEmpty();
  }

  @ParameterizedTest
  @EnumSource(names = {"PERMIT", "READER", "WRITER", "SCOPE"})
  void deadlockOrStarvationFails(Recipe recipe) {
    assertThat(messages(Rule.L5, stalling(recipe, 12_000)))
        .singleElement()
        .asString()
        .startsWith("n1 had no " + recipe.word() + " grant in 5");
  }

  @Test
  void faultAndEndOfTheProcessExcuseAWait() {
    assertThat(messages(Rule.L5, stalling(Recipe.SCOPE, 12_000).fault(13_000, 16_100))).isEmpty();
    assertThat(messages(Rule.L5, stalling(Recipe.SCOPE, 12_000).fault(13_000, 15_900))).hasSize(1);
    assertThat(messages(Rule.L5, stalling(Recipe.SCOPE, 12_000).life("n1", 1, 16_000, Step.KILL)))
        .isEmpty();
  }

  @Test
  void onlyACompetingLongHoldExcusesAWait() {
    Story reading = stalling(Recipe.WRITER, 12_000);
    Story unrelated = stalling(Recipe.WRITER, 12_000);
    reading.valid("n2", Recipe.READER.lease(0), 99, 13_000, 17_000);
    unrelated.valid("n2", Recipe.PERMIT.lease(1), 99, 13_000, 17_000);

    assertThat(messages(Rule.L5, reading)).isEmpty();
    assertThat(messages(Rule.L5, unrelated)).hasSize(1);
  }

  @Test
  void slowStoreExtendsBothBounds() {
    Story waiting = stalling(Recipe.WRITER, 12_000).refused(Story.B, 13_000, 13_100);
    Story unbalanced = assigned(END, 6, 6, 0).refused(Story.B, 13_000, 14_000);

    assertThat(messages(Rule.L5, waiting)).isEmpty();
    assertThat(score(Rule.L4, unbalanced)).isEqualTo(new Score(0, 0));
  }

  private static Story started() {
    return new Story()
        .life("n1", 1, 0, Step.READY)
        .granted(Story.A, 10, 20, 1)
        .released(Story.A, 30, 40)
        .faultsOver(1_000);
  }

  /** The nodes run the given numbers of partitions until the given time. */
  private static Story assigned(long until, int... loads) {
    Story story = started();
    int partition = 0;
    for (int node = 0; node < loads.length; node++) {
      for (int i = 0; i < loads[node]; i++) {
        story.valid("n" + (node + 1), Recipe.PARTITION.lease(partition++), 1, 2_000, until);
      }
    }
    return story;
  }

  /** n1 gets each recipe every 4 s, but the given one only until the given time. */
  private static Story stalling(Recipe stalled, long until) {
    Story story = started();
    for (Recipe recipe : Recipe.values()) {
      for (long at = 4_000; at <= (recipe == stalled ? until : END); at += 4_000) {
        story.valid("n1", recipe.lease(0), at, at, at + 10);
      }
    }
    return story;
  }

  private static Score score(Rule rule, Story story) {
    return story.drained(END).judged(END + 100).verdict().rules().get(rule);
  }

  private static List<String> messages(Rule rule, Story story) {
    return story.drained(END).judged(END + 100).verdict().violations().stream()
        .filter(violation -> violation.rule() == rule)
        .map(Violation::what)
        .toList();
  }
}
