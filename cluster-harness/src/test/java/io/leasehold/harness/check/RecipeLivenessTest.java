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
 * s, some process must get a grant every 4 s, and each process every 6 s.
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
  void processWithoutPartitionsCountsTowardTheImbalance() {
    assertThat(score(Rule.L4, assigned(END, 6, 6, 0))).isEqualTo(new Score(1, 1));
  }

  @Test
  void unassignedPartitionFails() {
    assertThat(messages(Rule.L4, assigned(END, 4, 4, 3)))
        .containsExactly(
            "11 of 12 partitions were assigned at the end, with the loads {n1=4, n2=4, n3=3}");
  }

  @Test
  void earlierBalanceCountsOnlyIfAFaultOverlapsTheLastSecond() {
    assertThat(score(Rule.L4, assigned(18_000, 4, 4, 4))).isEqualTo(new Score(1, 1));
    assertThat(score(Rule.L4, assigned(18_000, 4, 4, 4).fault(17_000, 19_500)))
        .isEqualTo(new Score(1, 0));
    assertThat(score(Rule.L4, assigned(18_000, 5, 4, 3).fault(17_000, 19_500)))
        .isEqualTo(new Score(1, 1));
  }

  @ParameterizedTest
  @EnumSource(Recipe.class)
  void recipeWithoutAnyGrantFailsDespiteFaults(Recipe idle) {
    HistoryBuilder builder = started().fault(0, END);
    for (Recipe recipe : Recipe.values()) {
      if (recipe != idle) {
        builder.valid("n1", recipe.lease(0), 1, 100, 200);
      }
    }

    assertThat(messages(Rule.L5, builder)).containsExactly("no " + idle.word() + " was ever valid");
  }

  @Test
  void interruptedRunIsNotChecked() {
    assertThat(started().checkAt(END).verdict().rules())
        .containsEntry(Rule.L4, new Score(0, 0))
        .containsEntry(Rule.L5, new Score(0, 0));
  }

  @Test
  void regularGrantsPass() {
    assertThat(messages(Rule.L5, stalling(Recipe.SCOPE, END))).isEmpty();
  }

  @ParameterizedTest
  @EnumSource(names = {"PERMIT", "READER", "WRITER", "SCOPE"})
  void oneProcessWaitingTooLongForAGrantIsAViolation(Recipe recipe) {
    assertThat(messages(Rule.L5, starving(recipe)))
        .singleElement()
        .asString()
        .startsWith("n1 had no " + recipe.word() + " grant in 6");
  }

  @Test
  void longWaitIsAllowedIfAFaultOrTheWaitersDeathExplainsIt() {
    assertThat(messages(Rule.L5, starving(Recipe.SCOPE).fault(13_000, 15_100))).isEmpty();
    assertThat(messages(Rule.L5, starving(Recipe.SCOPE).fault(13_000, 14_900))).hasSize(1);
    assertThat(messages(Rule.L5, starving(Recipe.SCOPE).life("n1", 1, 16_000, Step.KILL)))
        .isEmpty();
  }

  @Test
  void onlyACompetingLongHoldExcusesAWait() {
    HistoryBuilder reading = starving(Recipe.WRITER);
    HistoryBuilder unrelated = starving(Recipe.WRITER);
    reading.valid("n2", Recipe.READER.lease(0), 99, 12_500, 14_900);
    unrelated.valid("n2", Recipe.PERMIT.lease(1), 99, 12_500, 14_900);

    assertThat(messages(Rule.L5, reading)).isEmpty();
    assertThat(messages(Rule.L5, unrelated)).hasSize(1);
  }

  @Test
  void slowStoreResponsesExtendTheAllowedWaitForAGrant() {
    HistoryBuilder builder = starving(Recipe.WRITER).refused(HistoryBuilder.B, 13_000, 13_100);

    assertThat(messages(Rule.L5, builder)).isEmpty();
  }

  @ParameterizedTest
  @EnumSource(names = {"PERMIT", "SCOPE"})
  void waitOfAllProcessesIsAViolationSoonerThanAWaitOfOne(Recipe recipe) {
    assertThat(messages(Rule.L5, stalling(recipe, 15_000)))
        .singleElement()
        .asString()
        .startsWith("all processes had no " + recipe.word() + " grant in 4");
  }

  private static HistoryBuilder started() {
    return new HistoryBuilder()
        .life("n1", 1, 0, Step.READY)
        .granted(HistoryBuilder.A, 10, 20, 1)
        .released(HistoryBuilder.A, 30, 40)
        .faultsOver(1_000);
  }

  /** The nodes run the given numbers of partitions until the given time. */
  private static HistoryBuilder assigned(long until, int... loads) {
    HistoryBuilder builder = started();
    int partition = 0;
    for (int node = 0; node < loads.length; node++) {
      for (int i = 0; i < loads[node]; i++) {
        builder.valid("n" + (node + 1), Recipe.PARTITION.lease(partition++), 1, 2_000, until);
      }
    }
    return builder;
  }

  /** Grants n1 each recipe every 3 s. The grants of {@code stalled} stop after {@code until}. */
  private static HistoryBuilder stalling(Recipe stalled, long until) {
    HistoryBuilder builder = started();
    for (Recipe recipe : Recipe.values()) {
      for (long at = 3_000; at <= (recipe == stalled ? until : END); at += 3_000) {
        builder.valid("n1", recipe.lease(0), at, at, at + 10);
      }
    }
    return builder;
  }

  /** Grants the recipe to n1 until 12 s, and only to n2 after that. */
  private static HistoryBuilder starving(Recipe recipe) {
    return stalling(recipe, 12_000)
        .valid("n2", recipe.lease(0), 15_500, 15_500, 15_510)
        .valid("n2", recipe.lease(0), 18_500, 18_500, 18_510);
  }

  private static Score score(Rule rule, HistoryBuilder builder) {
    return builder.drained(END).checkAt(END + 100).verdict().rules().get(rule);
  }

  private static List<String> messages(Rule rule, HistoryBuilder builder) {
    return builder.drained(END).checkAt(END + 100).verdict().violations().stream()
        .filter(violation -> violation.rule() == rule)
        .map(Violation::what)
        .toList();
  }
}
