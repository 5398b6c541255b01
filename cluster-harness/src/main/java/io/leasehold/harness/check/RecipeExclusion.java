package io.leasehold.harness.check;

import static java.util.Objects.requireNonNull;

import io.leasehold.harness.check.history.Recipe;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * S19 to S22: the recipes' exclusion. The holders of one partition, of one permit's slot, of the
 * write lease and of one scope's name must {@linkplain Succession follow one another}. A scope
 * reports its own validity for each of its names, so a name that it does not hold shows as an
 * overlap with that name's holder.
 */
final class RecipeExclusion implements Check {

  @Override
  public void check(History history, Findings findings) {
    new Succession(Rule.S19, findings).check(history.grantsOf(Recipe.PARTITION));
    new Succession(Rule.S20, findings).check(history.grantsOf(Recipe.PERMIT));
    new Succession(Rule.S21, findings).check(history.grantsOf(Recipe.WRITER));
    new Succession(Rule.S22, findings).check(history.grantsOf(Recipe.SCOPE));
    checkPermitCount(history.grantsOf(Recipe.PERMIT), findings);
    checkReaders(history.grantsOf(Recipe.READER), history.grantsOf(Recipe.WRITER), findings);
  }

  private static void checkPermitCount(List<TaskRun> permits, Findings findings) {
    forEachOverlap(
        permits.stream(),
        (permit, others) -> {
          if (others.size() >= Recipe.PERMITS) {
            String what =
                "%s permits were valid at once, but the semaphore has %s"
                    .formatted(others.size() + 1, Recipe.PERMITS);
            violated(Rule.S20, what, permit, others, findings);
          }
        });
  }

  private static void checkReaders(
      List<TaskRun> readers, List<TaskRun> writers, Findings findings) {
    findings.checked(Rule.S21, readers.size());
    readers.forEach(new Succession(Rule.S21, findings)::checkNoRevival);
    forEachOverlap(
        Stream.concat(readers.stream(), writers.stream()),
        (grant, others) -> {
          List<TaskRun> ofOtherKind =
              others.stream().filter(other -> isWriter(other) != isWriter(grant)).toList();
          if (!ofOtherKind.isEmpty()) {
            violated(
                Rule.S21, "a writer and a reader were valid at once", grant, ofOtherKind, findings);
          }
        });
  }

  private static boolean isWriter(TaskRun grant) {
    return Recipe.of(grant.handle().lease()).orElseThrow() == Recipe.WRITER;
  }

  /** Calls the action with each grant and the earlier grants that certainly overlapped it. */
  private static void forEachOverlap(
      Stream<TaskRun> grants, BiConsumer<TaskRun, List<TaskRun>> action) {
    List<TaskRun> open = new ArrayList<>();
    for (TaskRun grant : grants.sorted(Comparator.comparingLong(TaskRun::aliveAt)).toList()) {
      open.removeIf(other -> other.aliveUntil() <= grant.aliveAt());
      action.accept(
          grant, open.stream().filter(other -> other.aliveAt() < grant.aliveUntil()).toList());
      open.add(grant);
    }
  }

  private static void violated(
      Rule rule, String what, TaskRun grant, List<TaskRun> others, Findings findings) {
    List<Evidence> evidence = new ArrayList<>();
    for (TaskRun each : Stream.concat(others.stream(), Stream.of(grant)).toList()) {
      String word = Recipe.of(each.handle().lease()).orElseThrow().word();
      evidence.add(Evidence.of(word, requireNonNull(each.firstAlive())));
      evidence.add(Evidence.of(word + ", still", requireNonNull(each.lastAlive())));
    }
    findings.violated(rule, grant.handle().lease(), grant.aliveAt(), what, evidence);
  }
}
