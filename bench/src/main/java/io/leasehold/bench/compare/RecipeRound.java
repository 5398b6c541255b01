package io.leasehold.bench.compare;

import io.leasehold.bench.compare.RecipeRow.Arrival;
import java.util.List;
import java.util.stream.IntStream;

/** The figures of one round of a {@link RecipeRow}. */
record RecipeRound(List<Arrival> arrivals, RecipeCalls.Outcome outcome, CpuTime cpu) {

  long failures() {
    return outcome.waits().stream().filter(wait -> wait.isInfinite()).count();
  }

  /** A percentile of all calls. A failed call counts as the maximum wait. */
  double waitMillis(int percentile) {
    List<Double> sorted = outcome.waits().stream().sorted().toList();
    int rank = (sorted.size() * percentile + 99) / 100;
    return Math.min(sorted.get(rank - 1), (double) RecipeCalls.MAX_WAIT.toMillis());
  }

  /**
   * The success rate of the calls that arrived {@code from} to {@code to} seconds into the round.
   */
  double grantedPercent(int from, int to) {
    return IntStream.range(0, arrivals.size())
        .filter(i -> arrivals.get(i).at() >= from && arrivals.get(i).at() < to)
        .map(i -> outcome.waits().get(i).isInfinite() ? 0 : 100)
        .average()
        .orElseThrow();
  }

  double cpuMillisPerCall() {
    return (cpu.total() - cpu.compiler()) * 1e3 / arrivals.size();
  }
}
