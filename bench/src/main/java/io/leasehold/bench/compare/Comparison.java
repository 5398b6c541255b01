package io.leasehold.bench.compare;

import static java.util.Objects.requireNonNull;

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
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** One run of the comparison: plaintext scenarios, then TLS, then newly started clusters. */
final class Comparison {

  /**
   * The choices for a run.
   *
   * @param candidates the first is the reference for all ratios
   * @param saves whether the reference's cluster also runs callers that save checkpoints
   * @param warmUp the average warm-up per cluster
   * @param coldTime the measured time of a new cluster
   */
  record Plan(
      List<Candidate> candidates,
      List<Scenario> scenarios,
      Cluster.Load load,
      boolean saves,
      int rounds,
      Duration warmUp,
      int coldRounds,
      Duration coldTime,
      long seed) {

    String reference() {
      return candidates.getFirst().name();
    }
  }

  private static final int DELAY_CHECK_ROUNDS = 5;

  private final Plan plan;
  private final Path folder;
  private final @Nullable LoopbackDelays delays;
  private final PrintWriter out;
  private final Map<Scenario, List<Series>> results = new LinkedHashMap<>();
  private boolean complete = true;

  Comparison(Plan plan, Path folder, @Nullable LoopbackDelays delays, PrintWriter out) {
    this.plan = plan;
    this.folder = folder;
    this.delays = delays;
    this.out = out;
  }

  /** Prints each table as it finishes, and returns whether every round was measured. */
  boolean run(Path chart) throws IOException, InterruptedException {
    if (delays != null) {
      delays.calibrate();
    }
    for (boolean tls : new boolean[] {false, true}) {
      runPhase(
          // Halve the warm-up for TLS, which has only one scenario.
          tls ? plan.warmUp.dividedBy(2) : plan.warmUp,
          plan.scenarios.stream()
              .filter(scenario -> scenario.setting != Scenario.Setting.COLD)
              .filter(scenario -> (scenario.setting == Scenario.Setting.TLS) == tls)
              .toList());
    }
    if (plan.scenarios.contains(Scenario.FIRST_MINUTE)) {
      complete &= new FirstMinute(plan, folder, out).run();
    }
    if (!results.isEmpty()) {
      Chart.write(results, plan.reference(), chart);
    }
    return complete;
  }

  private void runPhase(Duration warmUp, List<Scenario> scenarios)
      throws IOException, InterruptedException {
    List<Cluster> clusters = new ArrayList<>();
    try {
      for (Candidate candidate : plan.candidates) {
        if (scenarios.stream().anyMatch(candidate.store()::supports)) {
          start(candidate, scenarios).ifPresent(clusters::add);
        }
      }
      List<Subject> subjects = new ArrayList<>(clusters);
      clusters.stream()
          .filter(cluster -> plan.saves && cluster.name().equals(plan.reference()))
          .forEach(cluster -> subjects.add(cluster.saves()));
      Rounds rounds = new Rounds(subjects, new Random(plan.seed), System::nanoTime);
      rounds.warmUp(scenarios, warmUp);
      for (Scenario scenario : scenarios) {
        measure(rounds, scenario);
      }
      if (delays != null
          && scenarios.stream()
              .anyMatch(scenario -> scenario.setting == Scenario.Setting.DATA_CENTRE)) {
        checkDelays(rounds, delays);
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

  private void measure(Rounds rounds, Scenario scenario) throws IOException, InterruptedException {
    if (scenario.setting == Scenario.Setting.DATA_CENTRE) {
      requireNonNull(delays).set(true, true);
    }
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

  /**
   * Prints each store's latency with no delay, only the network delay and only the sync delay. This
   * reveals a store that bypasses a delay.
   */
  private void checkDelays(Rounds rounds, LoopbackDelays line)
      throws IOException, InterruptedException {
    Map<String, List<String>> rows = new LinkedHashMap<>();
    BiConsumer<String, Double> cell =
        (name, millis) ->
            rows.computeIfAbsent(name, key -> new ArrayList<>(List.of(key)))
                .add(Tables.number(millis, 2));
    for (int column = 0; column < 3; column++) {
      line.set(column == 1, column == 2);
      cell.accept("TCP round trip", line.roundTripMillis());
      cell.accept("Append and fdatasync", line.syncMillis());
      for (Series series :
          rounds.measure(Scenario.LEADER_1, Math.min(plan.rounds, DELAY_CHECK_ROUNDS))) {
        cell.accept(series.store() + ", one acquire", series.estimate(Sample::p50Millis).median());
      }
    }
    line.set(false, false);
    out.println("### Effect of the data-centre delays\n");
    out.print(Tables.header("p50, ms", "No delay", "Network delay only", "Sync delay only"));
    rows.values().forEach(row -> out.print(Tables.row(row.toArray(String[]::new))));
    out.println();
  }
}
