package io.leasehold.bench.compare;

import static io.leasehold.bench.compare.RecipeRow.OVERLOAD_END;
import static io.leasehold.bench.compare.RecipeRow.OVERLOAD_START;
import static io.leasehold.bench.compare.RecipeRow.RECOVERY_END;
import static io.leasehold.bench.compare.RecipeRow.ROUND_END;

import java.io.IOException;
import java.io.PrintWriter;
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

/**
 * Compares read-write locks and semaphores under open-loop loads, with delayed responses.
 *
 * <p>The peers are Curator's {@code InterProcessReadWriteLock} and {@code InterProcessSemaphoreV2}.
 * Each store has three member JVMs with 512 MB of heap, and a fourth JVM with four clients. Only
 * packets from a member to a client are delayed. Another build runs only the uncontended rows. For
 * a quick run, use {@code --recipes semaphore --stores leasehold --rounds 1}.
 *
 * <p>Each call has a random client, waits for up to 3 s, and holds for 50 ms. Its wait is measured
 * from its scheduled arrival, and counts as 3 s if it is not granted. Leasehold's callers share one
 * recipe instance per client. Curator's each have their own, so that they do not contend for its
 * monitor.
 *
 * <p>Each store is warmed up at the start, and for up to 4 s before each row without overload. The
 * stores then take turns in shuffled order, for three rounds or nine uncontended ones. Figures are
 * the rounds' median and range. A round starts with an empty queue, which favours a lock that
 * cannot drain one under load. CPU time covers all four JVMs, except their JIT compilers.
 */
final class RecipeComparison {

  static final Duration DELAY = Duration.ofMillis(5);

  /**
   * Multiplies the number of rounds for uncontended loads, whose rounds are short and differ little
   * between stores.
   */
  private static final int UNCONTENDED_ROUNDS_FACTOR = 3;

  private final Comparison.Plan plan;
  private final PrintWriter out;
  private final Random random;
  private final List<Cluster> clusters = new ArrayList<>();

  RecipeComparison(Comparison.Plan plan, PrintWriter out) {
    this.plan = plan;
    this.out = out;
    this.random = new Random(plan.seed());
  }

  /**
   * Prints each row's table, and returns whether every round was measured.
   *
   * @param contenders the stores that also run the contended rows
   */
  boolean run(List<RecipeRow> rows, List<String> contenders, Path folder, LoopbackDelays delays)
      throws IOException, InterruptedException {
    try {
      for (Candidate candidate : plan.candidates()) {
        if (contenders.contains(candidate.name()) || !rows.get(0).isContended()) {
          Cluster cluster = new Cluster(candidate, plan.load());
          clusters.add(cluster);
          delays.delayResponses(cluster.startForRecipes(folder), DELAY);
          long end = System.nanoTime() + plan.warmUp().toNanos();
          while (System.nanoTime() < end) {
            cluster.runRecipe(RecipeRow.warmUp());
          }
        }
      }
      boolean complete = true;
      for (RecipeRow row : rows) {
        for (Cluster cluster : List.copyOf(clusters)) {
          if (row.isContended() && !contenders.contains(cluster.name())) {
            stop(cluster);
          }
        }
        complete &= measure(row);
      }
      return complete;
    } finally {
      clusters.forEach(Cluster::close);
    }
  }

  private boolean measure(RecipeRow row) throws InterruptedException {
    out.println("### " + row + "\n");
    int stores = clusters.size();
    Map<String, List<RecipeRound>> results = new TreeMap<>();
    int rounds = plan.rounds() * (row.isContended() ? 1 : UNCONTENDED_ROUNDS_FACTOR);
    for (int i = 0; i < rounds; i++) {
      Collections.shuffle(clusters, random);
      for (Cluster cluster : List.copyOf(clusters)) {
        try {
          if (i == 0 && !row.isOverload()) { // warms up this row's code
            cluster.runRecipe(row.arrivals().stream().filter(call -> call.at() < 4).toList());
          }
          RecipeRound round = cluster.runRecipe(row.arrivals());
          results.computeIfAbsent(cluster.name(), name -> new ArrayList<>()).add(round);
        } catch (IOException e) {
          out.println(cluster.name() + " was stopped in round " + (i + 1) + ": " + e + "\n");
          stop(cluster);
        }
      }
    }
    out.println(table(row, results));
    return clusters.size() == stores;
  }

  private void stop(Cluster cluster) {
    clusters.remove(cluster);
    cluster.close();
  }

  static String table(RecipeRow row, Map<String, List<RecipeRound>> results) {
    Map<String, ToDoubleFunction<RecipeRound>> columns = new LinkedHashMap<>();
    if (row.isOverload()) {
      columns.put("Granted before, %", round -> round.grantedPercent(0, OVERLOAD_START));
      columns.put("During, %", round -> round.grantedPercent(OVERLOAD_START, OVERLOAD_END));
      columns.put("Next 5 s, %", round -> round.grantedPercent(OVERLOAD_END, RECOVERY_END));
      columns.put("Then, %", round -> round.grantedPercent(RECOVERY_END, ROUND_END));
    } else {
      columns.put("Wait p50, ms", round -> round.waitMillis(50));
      columns.put(
          row.isContended() ? "p99, ms" : "Longest, ms",
          round -> round.waitMillis(row.isContended() ? 99 : 100));
    }
    columns.put("CPU, ms per call", RecipeRound::cpuMillisPerCall);
    List<String> titles = new ArrayList<>(List.of("Store", "Calls", "Not granted"));
    titles.addAll(columns.keySet());
    StringBuilder text = new StringBuilder(Tables.header(titles.toArray(String[]::new)));
    StringBuilder notes = new StringBuilder();
    results.forEach(
        (store, rounds) -> {
          List<String> cells = new ArrayList<>(List.of(store));
          cells.add(Long.toString(rounds.stream().mapToLong(it -> it.arrivals().size()).sum()));
          cells.add(Long.toString(rounds.stream().mapToLong(RecipeRound::failures).sum()));
          columns.values().forEach(metric -> cells.add(spread(rounds, metric)));
          text.append(Tables.row(cells.toArray(String[]::new)));
          List<String> errors =
              rounds.stream().flatMap(round -> round.outcome().errors().stream()).toList();
          if (!errors.isEmpty()) {
            notes.append(
                "\n- " + store + ": " + errors.size() + " errors, such as " + errors.get(0) + "\n");
          }
        });
    return text.append(notes).toString();
  }

  private static String spread(List<RecipeRound> rounds, ToDoubleFunction<RecipeRound> metric) {
    return Tables.spread(rounds.stream().mapToDouble(metric).toArray(), 1);
  }
}
