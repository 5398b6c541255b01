package io.leasehold.bench.compare;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;

/** One run of the comparison: warm clusters, then newly started ones. */
final class Comparison {

  /**
   * The choices for a run.
   *
   * @param candidates the first is the reference for all ratios
   * @param warmUp the average warm-up per cluster
   * @param coldTime the measured time of a new cluster
   */
  record Plan(
      List<Candidate> candidates,
      List<Scenario> scenarios,
      Cluster.Load load,
      int rounds,
      Duration warmUp,
      int coldRounds,
      Duration coldTime,
      long seed) {

    String reference() {
      return candidates.getFirst().name();
    }
  }

  private final Plan plan;
  private final Path folder;
  private final PrintWriter out;
  private final Map<Scenario, List<Series>> results = new LinkedHashMap<>();
  private boolean complete = true;

  Comparison(Plan plan, Path folder, PrintWriter out) {
    this.plan = plan;
    this.folder = folder;
    this.out = out;
  }

  /** Prints each table as it finishes, and returns whether every round was measured. */
  boolean run(Path chart) throws IOException, InterruptedException {
    runWarm(plan.scenarios.stream().filter(each -> each != Scenario.FIRST_MINUTE).toList());
    if (plan.scenarios.contains(Scenario.FIRST_MINUTE)) {
      complete &= new FirstMinute(plan, folder, out).run();
    }
    if (!results.isEmpty()) {
      Chart.write(results, plan.reference(), chart);
    }
    return complete;
  }

  private void runWarm(List<Scenario> scenarios) throws InterruptedException {
    List<Cluster> clusters = new ArrayList<>();
    try {
      for (Candidate candidate : plan.candidates) {
        if (scenarios.stream().anyMatch(candidate.store()::supports)) {
          start(candidate, scenarios).ifPresent(clusters::add);
        }
      }
      Rounds rounds = new Rounds(clusters, new Random(plan.seed), System::nanoTime);
      rounds.warmUp(scenarios, plan.warmUp);
      for (Scenario scenario : scenarios) {
        measure(rounds, scenario);
      }
    } finally {
      clusters.forEach(Cluster::close);
    }
  }

  private Optional<Cluster> start(Candidate candidate, List<Scenario> scenarios)
      throws InterruptedException {
    Cluster cluster = new Cluster(candidate, plan.load);
    try {
      cluster.start(folder, scenarios);
      return Optional.of(cluster);
    } catch (IOException | RuntimeException e) {
      cluster.close();
      out.println(candidate.name() + " did not start: " + e.getMessage() + "\n");
      complete = false;
      return Optional.empty();
    }
  }

  private void measure(Rounds rounds, Scenario scenario) throws InterruptedException {
    List<Series> series = rounds.measure(scenario, plan.rounds);
    complete &= series.stream().allMatch(each -> each.rounds() == plan.rounds);
    results.put(scenario, series);
    out.println(Tables.scenario(scenario, series, plan.reference()));
    List<String> unsupported =
        plan.candidates.stream()
            .filter(candidate -> !candidate.store().supports(scenario))
            .map(Candidate::name)
            .toList();
    if (!unsupported.isEmpty()) {
      out.println("Not supported: " + String.join(", ", unsupported) + ".\n");
    }
  }
}
