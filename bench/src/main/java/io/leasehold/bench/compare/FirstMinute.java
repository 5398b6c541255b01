package io.leasehold.bench.compare;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;
import java.util.stream.LongStream;

/**
 * Measures new clusters at a low rate, where class loading and interpreted code dominate. Only one
 * cluster exists at a time, because its compiler threads would disturb the others.
 */
final class FirstMinute {

  static final Duration PERIOD = Duration.ofMillis(100);

  /** Separates the first acquire from the election and the opening of sessions. */
  private static final Duration SETTLING = Duration.ofSeconds(1);

  private final Comparison.Plan plan;
  private final Path folder;
  private final PrintWriter out;
  private final Map<String, Map<Integer, Result>> results = new LinkedHashMap<>();

  FirstMinute(Comparison.Plan plan, Path folder, PrintWriter out) {
    this.plan = plan;
    this.folder = folder;
    this.out = out;
  }

  /**
   * One new cluster's times in milliseconds.
   *
   * @param start from the launch of the processes until a leader is known
   * @param first the first acquire
   */
  record Result(double start, double first, double p50, double p99, long failures) {

    /** Summarises latencies in nanoseconds. */
    static Result of(long start, long[] acquires) {
      long[] sorted = LongStream.of(acquires).filter(each -> each >= 0).sorted().toArray();
      return new Result(
          start / 1e6,
          acquires[0] < 0 ? Double.NaN : acquires[0] / 1e6,
          percentile(sorted, 50),
          percentile(sorted, 99),
          (long) acquires.length - sorted.length);
    }

    private static double percentile(long[] sorted, int percent) {
      return sorted.length == 0 ? Double.NaN : sorted[sorted.length * percent / 100] / 1e6;
    }
  }

  /** Prints the table, and returns whether every round was measured. */
  boolean run() throws IOException, InterruptedException {
    List<Candidate> order = new ArrayList<>(plan.candidates());
    order.removeIf(candidate -> !candidate.store().supports(Scenario.FIRST_MINUTE));
    order.forEach(candidate -> results.put(candidate.name(), new TreeMap<>()));
    Random random = new Random(plan.seed());
    for (int round = 1; round <= plan.coldRounds(); round++) {
      Collections.shuffle(order, random);
      Path parent = Files.createDirectory(folder.resolve("cold-" + round));
      for (Candidate candidate : order) {
        try {
          Result result = measure(candidate, parent);
          results.computeIfAbsent(candidate.name(), _ -> new TreeMap<>()).put(round, result);
        } catch (IOException e) {
          out.println(
              candidate.name() + " stopped in round " + round + ": " + e.getMessage() + "\n");
        }
      }
    }
    out.println(table(results, plan.reference()));
    return results.values().stream().allMatch(rounds -> rounds.size() == plan.coldRounds());
  }

  private Result measure(Candidate candidate, Path parent)
      throws IOException, InterruptedException {
    try (Cluster cluster = new Cluster(candidate, plan.load())) {
      long launched = System.nanoTime();
      cluster.start(parent, List.of(Scenario.FIRST_MINUTE));
      long ready = System.nanoTime();
      int cycles = (int) plan.coldTime().dividedBy(PERIOD);
      return Result.of(
          ready - launched, cluster.runPaced(ready + SETTLING.toNanos(), PERIOD, cycles));
    }
  }

  /** Formats each store's medians, and the reference's ratios to them, round by round. */
  static String table(Map<String, Map<Integer, Result>> results, String reference) {
    StringBuilder text = new StringBuilder("### " + Scenario.FIRST_MINUTE.title() + "\n\n");
    text.append(
        Tables.header(
            "Store",
            "Start, ms",
            "Ratio",
            "First acquire, ms",
            "Ratio",
            "Acquire p50, ms",
            "Ratio",
            "p99, ms",
            "Ratio",
            "Failures"));
    Map<Integer, Result> base = results.getOrDefault(reference, Map.of());
    List<ToDoubleFunction<Result>> metrics =
        List.of(Result::start, Result::first, Result::p50, Result::p99);
    results.forEach((store, rounds) -> {
      List<String> cells = new ArrayList<>(List.of(store));
      for (ToDoubleFunction<Result> metric : metrics) {
        double[] values = rounds.values().stream().mapToDouble(metric).toArray();
        cells.add(Tables.number(Estimate.of(values).median(), 1));
        cells.add(store.equals(reference) ? "" : Tables.ratio(ratio(base, rounds, metric)));
      }
      cells.add(Long.toString(rounds.values().stream().mapToLong(Result::failures).sum()));
      text.append(Tables.row(cells.toArray(String[]::new)));
    });
    return text.toString();
  }

  private static Estimate ratio(
      Map<Integer, Result> base, Map<Integer, Result> other, ToDoubleFunction<Result> metric) {
    return Estimate.of(
        base.entrySet().stream()
            .mapToDouble(own -> {
              Result paired = other.get(own.getKey());
              return paired == null
                  ? Double.NaN
                  : metric.applyAsDouble(own.getValue()) / metric.applyAsDouble(paired);
            })
            .toArray());
  }
}
