package io.leasehold.harness.check;

import io.leasehold.harness.check.FaultFreeTime.Disturbance;
import io.leasehold.harness.check.History.NodeRun;
import io.leasehold.harness.check.history.Recipe;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * L5: each recipe has had a valid grant by the end of the workload, and permits, read leases, write
 * leases and scopes keep being granted. Every process asks for each continuously, so a deadlock, a
 * lost wake-up or a leaked grant shows as a wait of all processes, and starvation as a wait of one.
 * Only fault-free time counts, and not the time in which a process deliberately held the recipe for
 * long.
 */
final class RecipeProgress implements Check {

  /** The time that each process may add to a wait with its short holds and its requests. */
  private static final long TURN_NANOS = 1_000_000_000L;

  private static final int TURN_ROUND_TRIPS = 20;
  private static final long LONG_HOLD_NANOS = 400_000_000L;

  @Override
  public void check(History history, Findings findings) {
    if (history.drainedAt() == Call.NEVER) {
      return;
    }
    for (Recipe recipe : Recipe.values()) {
      findings.checked(Rule.L5, 1);
      if (history.grantsOf(recipe).stream().allMatch(grant -> grant.firstAlive() == null)) {
        String what = "no %s was ever valid".formatted(recipe.word());
        findings.violated(Rule.L5, "", history.drainedAt(), what, List.of());
      } else if (recipe != Recipe.PARTITION) {
        new Waits(history, recipe, findings).check();
      }
    }
  }

  /** The waits for one recipe. */
  private static final class Waits {
    private final History history;
    private final Recipe recipe;
    private final Findings findings;
    private final List<TaskRun> competing;
    private final FaultFreeTime faultFree;

    /**
     * The time allowed for two expiries in a row: a dead holder's lease expires, is handed over to
     * a dead waiter, and expires again.
     */
    private final long expiriesNanos;

    Waits(History history, Recipe recipe, Findings findings) {
      this.history = history;
      this.recipe = recipe;
      this.findings = findings;
      Stream<Recipe> kinds =
          recipe == Recipe.READER || recipe == Recipe.WRITER
              ? Stream.of(Recipe.READER, Recipe.WRITER)
              : Stream.of(recipe);
      competing = kinds.flatMap(kind -> history.grantsOf(kind).stream()).toList();
      List<Disturbance> longHolds =
          competing.stream()
              .filter(grant -> grant.seenUntil() - grant.begunAt() > LONG_HOLD_NANOS)
              .map(grant -> new Disturbance(grant.begunAt(), grant.seenUntil()))
              .toList();
      faultFree = history.faultFree().without(longHolds);
      expiriesNanos = 2 * history.longestTtlNanos();
    }

    void check() {
      checkGaps("all processes", competing.stream(), 0, history.drainedAt(), 1);
      history
          .nodes()
          .forEach((process, life) ->
              checkGaps(
                  process.node(),
                  history.grantsOf(recipe).stream().filter(grant -> isOf(process, grant)),
                  Math.max(0, life.startedAt()),
                  Math.min(life.endedAt(), history.drainedAt()),
                  history.header().nodes().size()));
    }

    private static boolean isOf(NodeRun process, TaskRun grant) {
      return process.equals(new NodeRun(grant.handle().node(), grant.handle().run()));
    }

    /**
     * Checks the time between consecutive grants. The limit allows for {@code turns} processes
     * being served.
     */
    private void checkGaps(String who, Stream<TaskRun> grants, long start, long end, int turns) {
      long[] instants =
          LongStream.concat(LongStream.of(start, end), grants.mapToLong(TaskRun::aliveAt))
              .filter(instant -> instant <= end)
              .sorted()
              .toArray();
      long fixed = expiriesNanos + history.header().parameters().answerNanos() + turns * TURN_NANOS;
      for (int i = 1; i < instants.length; i++) {
        long from = instants[i - 1];
        long to = instants[i];
        findings.checked(Rule.L5, 1);
        // Measuring the round trip reads all calls, so it is done for long gaps only.
        if (faultFree.after(from, fixed) < to) {
          long limit = fixed + roundTripNanos(from, to) * TURN_ROUND_TRIPS * turns;
          if (faultFree.after(from, limit) < to) {
            findings.violated(
                Rule.L5,
                "",
                faultFree.after(from, limit),
                "%s had no %s grant in %s without a fault or a long hold"
                    .formatted(who, recipe.word(), CallText.duration(limit)),
                List.of(new Evidence("waiting", who, CallText.span(from, to), from, to)));
          }
        }
      }
    }

    /**
     * Returns the mean duration of the calls that returned in fault-free time without queueing, so
     * that the limit scales with a busy host. Each is weighted by its duration, because a slow
     * period contains few calls.
     */
    private long roundTripNanos(long from, long to) {
      double[] durations =
          history.leases().stream()
              .flatMap(lease -> lease.calls().stream())
              .filter(call -> call.isOk() && call.invoke().waitNanos() == 0)
              .filter(call -> call.returnedAt() >= from && call.invokedAt() <= to)
              .filter(call -> history.faultFree().between(call.returnedAt(), call.returnedAt()))
              .mapToDouble(call -> (double) (call.returnedAt() - call.invokedAt()))
              .toArray();
      double sum = Arrays.stream(durations).sum();
      return sum > 0 ? (long) (Arrays.stream(durations).map(it -> it * it).sum() / sum) : 0;
    }
  }
}
