package io.leasehold.harness.check;

import io.leasehold.harness.check.Calm.Disturbance;
import io.leasehold.harness.check.History.NodeRun;
import io.leasehold.harness.check.history.Recipe;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * L5: each recipe has had a valid grant by the end of the workload, and no process waits too long
 * for its next permit, read lease, write lease or scope. Every process asks for each continuously,
 * so a deadlock, a lost wake-up, a leaked grant or starvation shows as such a wait. Only calm time
 * counts, and not the time in which another process deliberately held the recipe for long.
 */
final class RecipeProgress implements Check {

  /** What each process may add to a wait with its short holds and its requests. */
  private static final long TURN_NANOS = 1_000_000_000L;

  private static final int TURN_ROUND_TRIPS = 20;

  private static final long LONG_HOLD_NANOS = 400_000_000L;

  @Override
  public void judge(History history, Findings findings) {
    if (history.drainedAt() == Call.NEVER) {
      return;
    }
    for (Recipe recipe : Recipe.values()) {
      List<TaskRun> grants =
          history.grantsOf(recipe).stream().filter(grant -> grant.firstAlive() != null).toList();
      findings.judged(Rule.L5, 1);
      if (grants.isEmpty()) {
        String what = "no %s was ever valid".formatted(recipe.word());
        findings.violated(Rule.L5, "", history.drainedAt(), what, List.of());
      } else if (recipe != Recipe.PARTITION) {
        Waits waits = new Waits(history, recipe, findings);
        history.nodes().keySet().forEach(process -> waits.judge(process, grants));
      }
    }
  }

  /** The waits for one recipe. */
  private static final class Waits {
    private final History history;
    private final Recipe recipe;
    private final Findings findings;
    private final Calm calm;
    private final long limit;

    Waits(History history, Recipe recipe, Findings findings) {
      this.history = history;
      this.recipe = recipe;
      this.findings = findings;
      this.calm = history.calm().without(longHolds(history, recipe));
      this.limit =
          history.longestTtlNanos()
              + history.header().parameters().answerNanos()
              + history.header().nodes().size() * TURN_NANOS;
    }

    private static List<Disturbance> longHolds(History history, Recipe recipe) {
      Stream<Recipe> competing =
          recipe == Recipe.READER || recipe == Recipe.WRITER
              ? Stream.of(Recipe.READER, Recipe.WRITER)
              : Stream.of(recipe);
      return competing
          .flatMap(each -> history.grantsOf(each).stream())
          .filter(grant -> grant.seenUntil() - grant.begunAt() > LONG_HOLD_NANOS)
          .map(grant -> new Disturbance(grant.begunAt(), grant.seenUntil()))
          .toList();
    }

    void judge(NodeRun process, List<TaskRun> grants) {
      NodeHistory life = history.nodes().getOrDefault(process, NodeHistory.UNKNOWN);
      long end = Math.min(life.endedAt(), history.drainedAt());
      List<Long> instants = new ArrayList<>(List.of(Math.max(0, life.startedAt()), end));
      grants.stream()
          .filter(grant -> process.equals(new NodeRun(grant.handle().node(), grant.handle().run())))
          .forEach(grant -> instants.add(Math.min(grant.aliveAt(), end)));
      instants.sort(null);
      findings.judged(Rule.L5, instants.size() - 1L);
      for (int i = 1; i < instants.size(); i++) {
        judgeWait(process.node(), instants.get(i - 1), instants.get(i));
      }
    }

    private void judgeWait(String node, long from, long to) {
      if (calm.after(from, limit) >= to) {
        return; // Measuring the round trip reads all calls.
      }
      long roundTrip =
          RoundTrip.nanos(
              history,
              call ->
                  call.returnedAt() >= from
                      && call.invokedAt() <= to
                      && history.calm().between(call.returnedAt(), call.returnedAt()));
      long allowed = limit + roundTrip * TURN_ROUND_TRIPS * history.header().nodes().size();
      long due = calm.after(from, allowed);
      if (due < to) {
        findings.violated(
            Rule.L5,
            "",
            due,
            "%s had no %s grant in %s without a fault or a long hold"
                .formatted(node, recipe.word(), CallText.duration(allowed)),
            List.of(new Evidence("waiting", node, CallText.span(from, to), from, to)));
      }
    }
  }
}
