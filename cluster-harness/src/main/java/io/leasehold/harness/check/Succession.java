package io.leasehold.harness.check;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Checks that the tasks of each lease follow one another. Each has its own token, is alive only
 * after all tasks with lower tokens were last alive, and never revives. Within one process they do
 * not even run at the same time.
 */
final class Succession {

  private final Rule rule;
  private final Findings findings;

  Succession(Rule rule, Findings findings) {
    this.rule = rule;
    this.findings = findings;
  }

  void check(List<TaskRun> runs) {
    findings.checked(rule, runs.size());
    runs.forEach(this::checkNoRevival);
    groups(runs, run -> run.handle().lease()).forEach(this::checkTokens);
    groups(runs, TaskRun::handle).forEach(this::checkProcess);
  }

  private static Collection<List<TaskRun>> groups(
      List<TaskRun> runs, Function<TaskRun, Object> key) {
    Map<Object, List<TaskRun>> groups = new HashMap<>();
    runs.forEach(run -> groups.computeIfAbsent(key.apply(run), _ -> new ArrayList<>()).add(run));
    return groups.values();
  }

  /** Checks that a run is not alive again after it was over. */
  void checkNoRevival(TaskRun run) {
    if (run.over() != null && run.aliveUntil() > run.over().at()) {
      violated(
          run,
          run.aliveUntil(),
          "the task with token %s was alive again".formatted(run.token()),
          Evidence.of("no longer alive", run.over()),
          Evidence.of("alive", requireNonNull(run.lastAlive())));
    }
  }

  private void checkTokens(List<TaskRun> runs) {
    runs.sort(Comparator.comparingLong(TaskRun::token).thenComparingLong(TaskRun::begunAt));
    // Among the runs with greater tokens, the one that was sampled alive first.
    TaskRun next = null;
    for (int i = runs.size() - 1; i >= 0; i--) {
      TaskRun run = runs.get(i);
      if (i > 0 && runs.get(i - 1).token() == run.token()) {
        violated(
            run,
            run.begunAt(),
            "two tasks have token " + run.token(),
            Evidence.of("one task", runs.get(i - 1).first()),
            Evidence.of("other task", run.first()));
      }
      if (next != null && run.aliveUntil() > next.aliveAt()) {
        tooLong(run, next);
      }
      next = next == null || run.aliveAt() < next.aliveAt() ? run : next;
    }
  }

  private void tooLong(TaskRun run, TaskRun next) {
    boolean atOnce = next.aliveUntil() > run.aliveAt();
    violated(
        run,
        run.aliveUntil(),
        (atOnce
                ? "two tasks were alive at once, with tokens %s and %s"
                : "the task with token %s was alive after the one with token %s")
            .formatted(run.token(), next.token()),
        Evidence.of("earlier token", requireNonNull(run.firstAlive())),
        Evidence.of("later token", requireNonNull(next.firstAlive())),
        Evidence.of("later token", requireNonNull(next.lastAlive())),
        Evidence.of("earlier, still", requireNonNull(run.lastAlive())));
  }

  private void checkProcess(List<TaskRun> runs) {
    runs.sort(Comparator.comparingLong(TaskRun::begunAt));
    TaskRun longest = null;
    for (TaskRun run : runs) {
      if (longest != null && longest.seenUntil() > run.begunAt()) {
        violated(
            run,
            longest.seenUntil(),
            "two tasks ran at once in one process, with tokens %s and %s"
                .formatted(longest.token(), run.token()),
            Evidence.of("one task", longest.first()),
            Evidence.of("other task", run.first()),
            Evidence.of("one task, still", longest.last()));
      }
      longest = longest == null || run.seenUntil() > longest.seenUntil() ? run : longest;
    }
  }

  private void violated(TaskRun run, long at, String what, Evidence... evidence) {
    findings.violated(rule, run.handle().lease(), at, what, List.of(evidence));
  }
}
