package io.leasehold.harness.check;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * Collects the violations in one history and counts the checks per rule. A rule with no checks has
 * not been shown to hold. Not thread-safe.
 */
final class Findings {

  /** Further violations of a rule are only counted. */
  private static final int KEPT_PER_RULE = 50;

  private final Map<Rule, Long> checked = new EnumMap<>(Rule.class);
  private final Map<Rule, Long> broken = new EnumMap<>(Rule.class);
  private final List<Violation> violations = new ArrayList<>();
  private final List<String> abandoned = new ArrayList<>();

  /** Adds to the number of checks made for a rule. Count only those that could have failed. */
  void checked(Rule rule, long count) {
    checked.merge(rule, count, Long::sum);
  }

  void violated(Rule rule, String lease, long at, String what, List<Evidence> evidence) {
    if (broken.merge(rule, 1L, Long::sum) <= KEPT_PER_RULE) {
      violations.add(new Violation(rule, lease, at, what, evidence));
    }
  }

  /** Records, in one sentence, results that the history has too little evidence to check. */
  void abandon(String what) {
    abandoned.add(what);
  }

  List<String> abandoned() {
    return List.copyOf(abandoned);
  }

  long checked(Rule rule) {
    return checked.getOrDefault(rule, 0L);
  }

  long broken(Rule rule) {
    return broken.getOrDefault(rule, 0L);
  }

  /** Returns the violations, sorted by rule and then by time. */
  List<Violation> violations() {
    return violations.stream()
        .sorted(Comparator.comparing(Violation::rule).thenComparingLong(Violation::at))
        .toList();
  }
}
