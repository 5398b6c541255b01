package io.leasehold.harness.check;

import io.leasehold.harness.check.Conclusion.Gap;
import io.leasehold.harness.check.Verdict.Score;
import io.leasehold.harness.check.Verdict.Totals;
import io.leasehold.harness.check.history.HistoryHeader;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** Formats a verdict as text, except for its violations. */
final class VerdictText {

  private static final int GAPS_MAX = 10;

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
  }

  /** Prints the last lines, which tell the rules of safety from the time bounds. */
  void printConclusion(PrintWriter out, Conclusion conclusion) {
    out.println();
    List<Gap> gaps = conclusion.gaps();
    gaps.stream().limit(GAPS_MAX).forEach(gap -> out.println("INCOMPLETE: " + gap.detail()));
    if (gaps.size() > GAPS_MAX) {
      out.printf("and %s more abandoned checks%n", gaps.size() - GAPS_MAX);
    }
    if (!conclusion.unexercised().isEmpty()) {
      out.println(
          "not exercised, so not shown to hold: " + String.join(", ", conclusion.unexercised()));
    }
    conclusion.findings().forEach(out::println);
    out.println(conclusion.headline() + (conclusion.passes() ? ": " : " in ") + summary());
  }

  /** Returns the size of a run's cluster, such as "3 members, 1 client". */
  static String cluster(HistoryHeader header) {
    return counted(header.members().size(), "member")
        + ", "
        + counted(header.clients().size(), "client");
  }

  private static String counted(long number, String noun) {
    return String.format(Locale.ROOT, "%,d %s%s", number, noun, number == 1 ? "" : "s");
  }

  private static String faults(Totals totals) {
    return counted(totals.injectedFaults(), "fault")
        + " of "
        + counted(totals.byKind().size(), "kind");
  }

  private String summary() {
    Totals totals = verdict.totals();
    return "%s checked under %s%s"
        .formatted(
            counted(totals.calls(), "operation"),
            faults(totals),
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
        "seed %d, %s, %.1f s%n",
        history.header().seed(),
        cluster(history.header()),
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
    String stalls = counted(totals.stalls(), "host stall");
    out.println(
        faults(totals)
            + (totals.stalls() == 0 ? "" : "; " + stalls + ", during which delays are tolerated"));
    totals
        .missed()
        .forEach((what, times) -> out.printf(Locale.ROOT, "NOT INJECTED %,dx %s%n", times, what));
    if (totals.checkpointSaves() > 0) {
      out.printf(Locale.ROOT, "%,d checkpoints saved%n", totals.checkpointSaves());
    }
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
