package io.leasehold.harness.check;

import io.leasehold.harness.check.Verdict.Score;
import io.leasehold.harness.check.Verdict.Totals;
import io.leasehold.harness.check.history.HistoryHeader;
import io.leasehold.harness.check.history.HistoryReader;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Formats a verdict as text, except for its violations. */
final class VerdictText {

  private static final int ABANDONED_MAX = 10;

  private static final String NO_RULE_16 =
      "S16  wall-clock independence has no separate check: all rules above apply"
          + " across clock jumps";

  private final History history;
  private final Verdict verdict;
  private final List<String> abandoned;

  VerdictText(History history, Verdict verdict, List<String> abandoned) {
    this.abandoned = abandoned;
    this.history = history;
    this.verdict = verdict;
  }

  void print(PrintWriter out) {
    printTotals(out);
    verdict.rules().forEach((rule, score) -> out.println(line(rule, score)));
    out.println(NO_RULE_16);
  }

  /** Prints the last lines, which tell the rules of safety from the time bounds. */
  void printConclusion(PrintWriter out, boolean passes) {
    out.println();
    Map<String, String> notes = history.header().notes();
    if (notes.containsKey(HistoryReader.BLOCKS_NOTE)) {
      out.printf(
          "only the first of the file's %s compressed histories was checked; save another in a file"
              + " of its own to check it%n",
          notes.get(HistoryReader.BLOCKS_NOTE));
    }
    if (notes.containsKey(Excerpt.CONTENT_NOTE)) {
      out.println("this verdict covers only an excerpt: " + notes.get(Excerpt.CONTENT_NOTE));
    }
    abandoned.stream().limit(ABANDONED_MAX).forEach(search -> out.println("INCOMPLETE: " + search));
    if (abandoned.size() > ABANDONED_MAX) {
      out.printf("and %s more abandoned checks%n", abandoned.size() - ABANDONED_MAX);
    }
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
    if (!abandoned.isEmpty()) {
      return (verdict.holds() ? "no rule" : "no rule of safety")
          + " was found violated, but the check is incomplete";
    }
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

  private String line(Rule rule, Score score) {
    String unchecked =
        Excerpt.applies(rule, history.header()) ? "not exercised" : "needs the whole history";
    String result =
        score.broken() > 0
            ? String.format(Locale.ROOT, "FAILED %,d times", score.broken())
            : score.judged() == 0 ? unchecked : "passed";
    return String.format(
        Locale.ROOT, "%-4s %-80s %,10d  %s", rule, rule.promise(), score.judged(), result);
  }
}
