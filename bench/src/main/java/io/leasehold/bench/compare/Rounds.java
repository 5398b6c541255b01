package io.leasehold.bench.compare;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.LongSupplier;

/** Schedules warm-up and measured rounds. Only one store is under load at a time. */
final class Rounds {

  /** The JIT compilers' share of the CPU time from which a store counts as cold. */
  private static final double COLD_PERCENT = 15;

  /** Consecutive errors after which a store is dropped, so that its timeouts do not add up. */
  private static final int MAX_ERRORS = 3;

  private final List<Subject> subjects;
  private final Random random;
  private final LongSupplier clock;
  private final Map<Subject, Integer> errors = new HashMap<>();
  private final Map<Subject, String> lastError = new HashMap<>();

  Rounds(List<? extends Subject> subjects, Random random, LongSupplier clock) {
    this.subjects = List.copyOf(subjects);
    this.random = random;
    this.clock = clock;
  }

  /**
   * Runs passes over the scenarios for about {@code perStore} times the number of stores. Each pass
   * goes to the store whose JIT compilers were busiest in its previous pass, so all end up
   * similarly warm. Stores above {@link #COLD_PERCENT} take turns: their share then shows only how
   * much CPU time the compilers could get.
   */
  void warmUp(List<Scenario> scenarios, Duration perStore) throws InterruptedException {
    Map<Subject, Double> compiling = new LinkedHashMap<>();
    subjects.stream()
        .filter(subject -> scenarios.stream().anyMatch(subject::supports))
        .forEach(subject -> compiling.put(subject, Double.POSITIVE_INFINITY));
    long end = clock.getAsLong() + perStore.toNanos() * compiling.size();
    while (!compiling.isEmpty() && clock.getAsLong() < end) {
      Subject coldest =
          Collections.max(
                  compiling.entrySet(),
                  Map.Entry.comparingByValue(
                      Comparator.comparingDouble(percent -> Math.min(percent, COLD_PERCENT))))
              .getKey();
      compiling.remove(coldest); // It returns last in the order, unless it fails.
      List<Sample> pass = new ArrayList<>();
      for (Scenario scenario : scenarios) {
        if (coldest.supports(scenario)) {
          attempt(coldest, scenario).ifPresent(pass::add);
        }
      }
      pass.stream()
          .mapToDouble(Sample::compilerPercent)
          .average()
          .ifPresent(percent -> compiling.put(coldest, percent));
    }
  }

  /** Measures every store that supports the scenario once per round, in a new order each time. */
  List<Series> measure(Scenario scenario, int rounds) throws InterruptedException {
    Map<Subject, Series> results = new LinkedHashMap<>();
    subjects.stream()
        .filter(subject -> subject.supports(scenario))
        .forEach(subject -> results.put(subject, new Series(subject.name())));
    var order = new ArrayList<>(results.entrySet());
    for (int round = 1; round <= rounds; round++) {
      Collections.shuffle(order, random);
      for (var entry : List.copyOf(order)) {
        if (!measureRound(entry.getKey(), scenario, round, entry.getValue())) {
          order.remove(entry);
        }
      }
    }
    return List.copyOf(results.values());
  }

  /** Returns whether the store stays in this scenario. */
  private boolean measureRound(Subject subject, Scenario scenario, int round, Series series)
      throws InterruptedException {
    Optional<Sample> sample = attempt(subject, scenario);
    if (sample.isPresent() && sample.get().leaderChanged()) {
      series.add(round, sample.get());
      series.note("round " + round + " was repeated after a leader change");
      sample = attempt(subject, scenario);
    }
    if (sample.isEmpty()) {
      series.note("stopped in round " + round + ": " + lastError.get(subject));
      return false;
    }
    series.add(round, sample.get());
    return true;
  }

  private Optional<Sample> attempt(Subject subject, Scenario scenario) throws InterruptedException {
    if (errors.getOrDefault(subject, 0) >= MAX_ERRORS) {
      return Optional.empty();
    }
    try {
      Sample sample = subject.measure(scenario);
      errors.remove(subject);
      return Optional.of(sample);
    } catch (IOException e) {
      errors.merge(subject, 1, Integer::sum);
      lastError.put(subject, String.valueOf(e.getMessage()));
      return Optional.empty();
    }
  }
}
