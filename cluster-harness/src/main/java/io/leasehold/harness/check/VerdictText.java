package io.leasehold.harness.check;

import io.leasehold.harness.check.Verdict.Score;
import io.leasehold.harness.check.Verdict.Totals;
import io.leasehold.harness.check.history.HistoryHeader;
import java.io.PrintWriter;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Formats a verdict as text. */
final class VerdictText {

  private static final int SHOWN_PER_RULE = 5;
  private static final int CALLS_AROUND = 12;
  private static final long AROUND_NANOS = 100_000_000L;

  private static final String NO_RULE_16 =
      "S16  wall-clock independence has no separate check: all rules above apply"
          + " across clock jumps";

  private final History history;
  private final Verdict verdict;

  VerdictText(History history, Verdict verdict) {
    this.history = history;
    this.verdict = verdict;
  }

  void print(PrintWriter out) {
    printTotals(out);
    verdict.rules().forEach((rule, score) -> out.println(line(rule, score)));
    out.println(NO_RULE_16);
    for (Rule rule : Rule.values()) {
      List<Violation> broken =
          verdict.violations().stream().filter(violation -> violation.rule() == rule).toList();
      broken.stream().limit(SHOWN_PER_RULE).forEach(violation -> print(out, violation));
      long more = score(rule).broken() - Math.min(broken.size(), SHOWN_PER_RULE);
      if (more > 0) {
        out.printf(Locale.ROOT, "%nand %,d more violations of %s%n", more, rule);
      }
    }
  }

  /** Prints the last lines, which tell the rules of safety from the time bounds. */
  void printConclusion(PrintWriter out, boolean passes) {
    out.println();
    String unchecked = names(rule -> !isExercised(rule));
    if (!unchecked.isEmpty()) {
      out.println("not exercised, so not shown to hold: " + unchecked);
    }
    String unsafe = names(rule -> isBroken(rule) && !rule.isTimeBound());
    String late = names(rule -> isBroken(rule) && rule.isTimeBound());
    if (!unsafe.isEmpty()) {
      out.println("a rule of safety was violated: " + unsafe);
      if (!late.isEmpty()) {
        out.println("a time bound was also exceeded: " + late);
      }
    } else if (!late.isEmpty()) {
      out.println(
          "only a time bound was exceeded, which a slow machine can cause: "
              + late
              + (passes ? " (does not count with --safety-only)" : ""));
    }
    out.println(
        (passes ? success() + ": " : "FAILED: " + names(this::isBroken) + " in ") + summary());
  }

  private String success() {
    if (names(this::isExercised).isEmpty()) {
      return "no rule was exercised";
    }
    return verdict.holds() ? "all checks passed" : "no rule of safety was violated";
  }

  private boolean isBroken(Rule rule) {
    return score(rule).broken() > 0;
  }

  private boolean isExercised(Rule rule) {
    return score(rule).judged() > 0 || isBroken(rule);
  }

  private static String names(Predicate<Rule> which) {
    return Stream.of(Rule.values()).filter(which).map(Rule::name).collect(Collectors.joining(", "));
  }

  private String summary() {
    Totals totals = verdict.totals();
    return String.format(
        Locale.ROOT,
        "%,d operations checked under %,d faults of %d kinds%s",
        totals.calls(),
        totals.injectedFaults(),
        totals.byKind().size(),
        totals.byKind().isEmpty() ? "" : " (" + numbers(totals.byKind()) + ")");
  }

  private static String numbers(Map<String, Long> byKind) {
    return byKind.entrySet().stream()
        .map(kind -> kind.getKey() + " " + kind.getValue())
        .collect(Collectors.joining(", "));
  }

  private void printTotals(PrintWriter out) {
    Totals totals = verdict.totals();
    out.printf(
        Locale.ROOT,
        "seed %d, %d nodes, %.1f s%n",
        history.header().seed(),
        history.header().nodes().size(),
        totals.nanos() / 1e9);
    out.printf(
        Locale.ROOT,
        "%,d calls (%,d granted, %,d refused, %,d failed, %,d unknown), %,d samples of checkAlive,"
            + " %,d holds of %,d leases, %,d losses%n",
        totals.calls(),
        totals.granted(),
        totals.refused(),
        totals.failed(),
        totals.unknown(),
        totals.samples(),
        totals.holds(),
        totals.leases(),
        totals.losses());
    long reclaims =
        history.leases().stream()
            .mapToLong(lease -> new UnsafeEnds(history, lease).reclaimCount())
            .sum();
    if (reclaims > 0) {
      out.printf(Locale.ROOT, "%,d holds were reclaimed from a running process%n", reclaims);
    }
    if (history.header().notes().containsKey(HistoryHeader.HTTP_NOTE)) {
      out.println(HttpProgress.summary(history));
    }
    out.printf(
        Locale.ROOT,
        "%,d faults of %d kinds%s%n",
        totals.injectedFaults(),
        totals.byKind().size(),
        totals.stalls() == 0
            ? ""
            : "; " + totals.stalls() + " host stalls, during which delays are tolerated");
    totals
        .missed()
        .forEach((what, times) -> out.printf(Locale.ROOT, "NOT INJECTED %,dx %s%n", times, what));
    if (totals.taskRuns() > 0) {
      out.printf(
          Locale.ROOT,
          "%,d singleton task runs; faults on the task's node: %s%n",
          totals.taskRuns(),
          totals.struckTasks().isEmpty() ? "none" : numbers(totals.struckTasks()));
    }
    TimeBetweenFaults.summary(history).forEach(out::println);
    WritePauses.summary(history).forEach(out::println);
    out.printf(
        Locale.ROOT,
        "longest outage: %s from %s%n%n",
        CallText.duration(totals.outageNanos()),
        CallText.seconds(totals.outageFrom()));
  }

  private Score score(Rule rule) {
    return Objects.requireNonNull(verdict.rules().get(rule));
  }

  private static String line(Rule rule, Score score) {
    String result =
        score.broken() > 0
            ? String.format(Locale.ROOT, "FAILED %,d times", score.broken())
            : score.judged() == 0 ? "not exercised" : "passed";
    return String.format(
        Locale.ROOT, "%-4s %-80s %,10d  %s", rule, rule.promise(), score.judged(), result);
  }

  private void print(PrintWriter out, Violation violation) {
    out.println();
    out.printf(
        "%s%s at %s: %s%n",
        violation.rule(),
        violation.lease().isEmpty() ? "" : " " + violation.lease(),
        CallText.seconds(violation.at()),
        violation.what());
    out.println("  (" + violation.rule().promise() + ")");
    Set<String> shown = new HashSet<>();
    for (Evidence evidence : violation.evidence()) {
      out.printf("  %-18s %s%n", evidence.role(), evidence.text());
      shown.add(evidence.text());
    }
    around(violation).stream()
        .filter(call -> !shown.contains(call.toString()))
        .forEach(call -> out.printf("  %-18s %s%n", "context", call));
  }

  private List<Call> around(Violation violation) {
    return history.leases().stream()
        .filter(lease -> lease.name().equals(violation.lease()))
        .flatMap(
            lease ->
                lease
                    .callsBetween(
                        violation.at() - AROUND_NANOS, violation.at() + AROUND_NANOS, CALLS_AROUND)
                    .stream())
        .toList();
  }
}
