package io.leasehold.harness.check;

import static io.leasehold.harness.check.history.Recipe.PARTITION;
import static io.leasehold.harness.check.history.Recipe.PERMIT;
import static io.leasehold.harness.check.history.Recipe.READER;
import static io.leasehold.harness.check.history.Recipe.SCOPE;
import static io.leasehold.harness.check.history.Recipe.WRITER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.leasehold.harness.check.history.Handle;
import io.leasehold.harness.check.history.HistoryEvent.Task;
import io.leasehold.harness.check.history.HistoryEvent.Task.Moment;
import io.leasehold.harness.check.history.Recipe;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** S19 to S22: a planted violation of each statement, and the nearest valid history. */
final class RecipeExclusionTest {

  @ParameterizedTest
  @CsvSource({"PARTITION, S19", "PERMIT, S20", "WRITER, S21", "SCOPE, S22"})
  void holdersOfOneLeaseFollowInTokenOrder(Recipe recipe, Rule rule) {
    String lease = recipe.lease(0);
    Verdict valid = first(lease).valid("n2", lease, 8, 201, 300).checkAt(900).verdict();

    assertThat(valid.violations()).isEmpty();
    assertThat(valid.rules()).containsEntry(rule, new Verdict.Score(2, 0));
    assertThat(first(lease).valid("n2", lease, 8, 199, 300).violatedRulesAt(900))
        .containsExactly(rule);
    assertThat(first(lease).valid("n2", lease, 6, 201, 300).violatedRulesAt(900))
        .containsExactly(rule);
  }

  @ParameterizedTest
  @CsvSource({"PARTITION, S19", "PERMIT, S20", "READER, S21", "WRITER, S21", "SCOPE, S22"})
  void grantMustNotRevive(Recipe recipe, Rule rule) {
    Handle handle = new Handle("n1", 1, "n1", recipe.lease(0));
    HistoryBuilder builder =
        new HistoryBuilder()
            .task(handle, 1, 7, 100, Moment.NOT_ALIVE)
            .task(handle, 1, 7, 200, Moment.ALIVE);

    assertThat(builder.violatedRulesAt(900)).containsExactly(rule);
  }

  @Test
  void differentPartitionsMayOverlapAndDoNotCountAsSingletonTasks() {
    Verdict verdict =
        first(PARTITION.lease(0))
            .valid("n1", PARTITION.lease(1), 3, 50, 300)
            .checkAt(900)
            .verdict();

    assertThat(verdict.violations()).isEmpty();
    assertThat(verdict.totals().taskRuns()).isZero();
  }

  @Test
  void threeValidPermitsOfATwoPermitSemaphoreAreAViolation() {
    assertThat(twoPermits().valid("n3", PERMIT.lease(2), 9, 201, 400).violatedRulesAt(900))
        .isEmpty();
    assertThat(
            twoPermits()
                .valid("n3", PERMIT.lease(2), 9, 199, 400)
                .checkAt(900)
                .verdict()
                .violations())
        .extracting(Violation::rule, Violation::what)
        .containsExactly(tuple(Rule.S20, "3 permits were valid at once, but the semaphore has 2"));
  }

  @Test
  void overlappingReadersAreAllowed() {
    HistoryBuilder builder =
        first(READER.lease(0))
            .valid("n2", READER.lease(0), 6, 150, 300)
            .valid("n3", WRITER.lease(0), 9, 301, 400);

    assertThat(builder.violatedRulesAt(900)).isEmpty();
  }

  @Test
  void writerAndReaderMustNotOverlapInEitherOrder() {
    assertThat(
            first(READER.lease(0)).valid("n2", WRITER.lease(0), 8, 199, 300).violatedRulesAt(900))
        .containsExactly(Rule.S21);
    assertThat(
            first(WRITER.lease(0)).valid("n2", READER.lease(0), 8, 199, 300).violatedRulesAt(900))
        .containsExactly(Rule.S21);
  }

  @Test
  void singleSampleProvesAnOverlapOnlyIfItLiesWhollyWithinTheOtherGrant() {
    assertThat(readerSampledOnce(150, 199).violatedRulesAt(900)).containsExactly(Rule.S21);
    assertThat(readerSampledOnce(150, 201).violatedRulesAt(900)).isEmpty();
    assertThat(readerSampledOnce(99, 199).violatedRulesAt(900)).isEmpty();
  }

  @Test
  void twoValidScopesThatShareALeaseNameAreAViolation() {
    HistoryBuilder builder =
        first(SCOPE.lease(0))
            .valid("n1", SCOPE.lease(1), 8, 100, 200)
            .valid("n2", SCOPE.lease(1), 9, 150, 300)
            .valid("n2", SCOPE.lease(2), 10, 150, 300);

    assertThat(builder.checkAt(900).verdict().violations())
        .extracting(Violation::rule, Violation::lease)
        .containsExactly(tuple(Rule.S22, SCOPE.lease(1)));
  }

  private static HistoryBuilder first(String lease) {
    return new HistoryBuilder().valid("n1", lease, 7, 100, 200);
  }

  private static HistoryBuilder twoPermits() {
    return first(PERMIT.lease(0)).valid("n2", PERMIT.lease(1), 8, 150, 300);
  }

  private static HistoryBuilder readerSampledOnce(long from, long to) {
    Handle reader = new Handle("n2", 1, "n2", READER.lease(0));
    return first(WRITER.lease(0))
        .and(
            new Task(
                HistoryBuilder.nanos(from), HistoryBuilder.nanos(to), 1, reader, 8, Moment.ALIVE));
  }
}
