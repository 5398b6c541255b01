package io.leasehold.harness.check;

import java.util.List;

/**
 * S18: a singleton's tasks {@linkplain Succession follow one another}, and the lease is not
 * released while one runs, because another could begin beside it.
 */
final class SingletonTasks implements Check {

  @Override
  public void check(History history, Findings findings) {
    new Succession(Rule.S18, findings).check(history.tasks());
    for (TaskRun run : history.tasks()) {
      history.callsOf(run.handle()).stream()
          .filter(Call::isRelease)
          .forEach(release -> checkRelease(release, run, findings));
    }
  }

  private static void checkRelease(Call release, TaskRun run, Findings findings) {
    if (run.begunAt() < release.invokedAt() && release.handedAt() < run.seenUntil()) {
      findings.violated(
          Rule.S18,
          run.handle().lease(),
          run.seenUntil(),
          "the lease was released while the task with token %s ran".formatted(run.token()),
          List.of(
              Evidence.of("task", run.first()),
              Evidence.of("release", release),
              Evidence.of("task, still", run.last())));
    }
  }
}
