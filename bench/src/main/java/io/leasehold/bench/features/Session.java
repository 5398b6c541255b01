package io.leasehold.bench.features;

import static java.util.Objects.requireNonNull;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Runs the rounds on the deployments, and fills in the rows. Not thread-safe. */
final class Session {

  private final Map<String, Deployment> deployments;
  private final PrintWriter progress;
  private final Sampler sampler = new Sampler();
  private final Random order = new Random(1);
  private final List<String> failures = new ArrayList<>();
  private int trials;

  Session(Map<String, Deployment> deployments, PrintWriter progress) {
    this.deployments = deployments;
    this.progress = progress;
  }

  /** Returns a line for each sample that failed. */
  List<String> run(List<Row> rows, int rounds) {
    // Starts discard a member's compiled code, the claims of --once-per expire for minutes, and
    // checkpoints stay in the store.
    List<Predicate<Feature>> last =
        List.of(Feature.START::equals, Feature.JOBS::equals, Feature::needsRecords);
    runRounds(rows, feature -> last.stream().noneMatch(it -> it.test(feature)), rounds);
    last.forEach(features -> runRounds(rows, features, rounds));
    return failures;
  }

  /** Round 0 is not timed. It warms the JVMs up, and measures memory, which disturbs them. */
  private void runRounds(List<Row> rows, Predicate<Feature> features, int rounds) {
    Map<String, List<Row>> groups =
        rows.stream()
            .filter(row -> features.test(row.feature()))
            .collect(
                Collectors.groupingBy(
                    Row::title, LinkedHashMap::new, Collectors.toCollection(ArrayList::new)));
    for (int round = 0; round <= rounds; round++) {
      for (boolean large : List.of(round % 2 == 1, round % 2 == 0)) {
        for (List<Row> stores : groups.values()) {
          Collections.shuffle(stores, order);
          for (Row row : stores) {
            sample(row, large, round);
          }
        }
      }
    }
  }

  private void sample(Row row, boolean large, int round) {
    Deployment deployment = requireNonNull(deployments.get(row.store()));
    Figures figures = large ? row.large() : row.usual();
    int size = row.feature().size(row.via(), large);
    String label = "Round %d, %s, %s, size %d: ".formatted(round, row.title(), row.store(), size);
    long start = System.nanoTime();
    long prepared;
    long measured;
    try (Scope scope = new Scope()) {
      Trial trial = deployment.prepare(row.feature(), row.via(), size, "t" + ++trials + "-", scope);
      prepared = System.nanoTime();
      if (round > 0) {
        Sampler.Times times = sampler.time(deployment, trial);
        figures.millis[round - 1] = times.millis();
        figures.cpuMillis[round - 1] = times.cpuMillis();
      } else if (row.via() == Via.COMMAND || row.feature() == Feature.START) {
        figures.megabytes = sampler.newProcessMemory(trial, scope);
      } else {
        figures.megabytes = sampler.liveMemory(deployment, trial);
      }
      measured = System.nanoTime();
    } catch (Exception e) {
      failures.add(label + e);
      progress.println(label + e);
      return;
    }
    progress.printf(
        Locale.ROOT,
        "%s%.1f s to prepare, %.1f s to measure, %.1f s to close%n",
        label,
        (prepared - start) / 1e9,
        (measured - prepared) / 1e9,
        (System.nanoTime() - measured) / 1e9);
  }
}
