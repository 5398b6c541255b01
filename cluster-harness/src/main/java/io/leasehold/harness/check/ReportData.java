package io.leasehold.harness.check;

import static java.util.Comparator.comparingLong;

import io.leasehold.harness.check.Conclusion.Gap;
import io.leasehold.harness.check.Verdict.Score;
import io.leasehold.harness.check.history.HistoryEvent.Life;
import io.leasehold.harness.check.history.HistoryEvent.Life.Step;
import io.leasehold.harness.check.history.HistoryEvent.Lost;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.stream.LongStream;

/** The data of the HTML report, in the form that report.js reads. */
record ReportData(
    long seed,
    String command,
    String started,
    Map<String, String> notes,
    List<String> nodes,
    String cluster,
    long endedAt,
    long faultsOverAt,
    Verdict.Totals totals,
    Badge badge,
    List<String> gaps,
    TimeBetweenFaults betweenFaults,
    List<RuleLine> rules,
    List<LeaseLine> leases,
    List<NodeSpan> lives,
    List<FaultLine> faults,
    ReportSeries series,
    List<ViolationCard> violations) {

  private static final long MARGIN_NANOS_MIN = 200_000_000L;
  private static final int AROUND_MAX = 40;

  /** A hold with no alive sample for this long, as in a pause, is drawn only up to its last one. */
  private static final long UNSEEN_NANOS = 60_000_000L;

  /**
   * The conclusion at the top of the report.
   *
   * @param tone bad exactly if the command fails; good if the whole run was checked and nothing was
   *     found; otherwise warn
   * @param remarks the kinds of the violations, and what was not checked
   */
  record Badge(String tone, String headline, List<String> remarks) {}

  record RuleLine(String rule, String promise, long judged, long broken) {}

  record LeaseLine(String name, List<HoldBar> holds, List<LossMark> losses) {}

  /** The interval in which a holder considered its lease valid. */
  record HoldBar(int node, String handle, long token, long from, long to, String end) {}

  record LossMark(int node, String handle, long token, long at, String reason) {}

  /** A time in which a node was not up and running: down, starting, paused, stalled. */
  record NodeSpan(int node, String state, long from, long to) {}

  record FaultLine(
      int id,
      String kind,
      List<String> targets,
      Map<String, String> parameters,
      long from,
      long to,
      boolean disturbs,
      boolean injected,
      String means) {}

  /**
   * A violation, and the period of all its evidence, which its card and the timeline show.
   *
   * @param around the calls of its lease that are nearest to it or to its evidence
   */
  record ViolationCard(
      String rule,
      String promise,
      String lease,
      long at,
      long from,
      long to,
      String what,
      List<Evidence> evidence,
      List<CallBar> around) {}

  record CallBar(String handle, String text, String kind, long from, long to) {}

  static ReportData of(History history, Verdict verdict, Conclusion conclusion) {
    List<String> nodes = history.header().nodes();
    List<LeaseLine> leases =
        history.leases().stream().map(lease -> line(history, lease, nodes)).toList();
    List<RuleLine> rules = new ArrayList<>();
    verdict
        .rules()
        .forEach((Rule rule, Score score) ->
            rules.add(new RuleLine(rule.name(), rule.promise(), score.judged(), score.broken())));
    return new ReportData(
        history.header().seed(),
        history.header().command(),
        history.header().started(),
        history.header().notes(),
        nodes,
        VerdictText.cluster(history.header()),
        history.endedAt(),
        history.faultsOverAt(),
        verdict.totals(),
        badge(conclusion),
        conclusion.gaps().stream().map(Gap::detail).toList(),
        TimeBetweenFaults.of(history),
        rules,
        leases,
        lives(history, nodes),
        history.faults().stream().filter(span -> !span.isStall()).map(ReportData::line).toList(),
        ReportSeries.of(history),
        verdict.violations().stream().map(violation -> card(history, violation)).toList());
  }

  private static Badge badge(Conclusion conclusion) {
    List<String> remarks = new ArrayList<>(conclusion.findings());
    List<String> parts = conclusion.gaps().stream().map(Gap::part).distinct().toList();
    if (!parts.isEmpty()) {
      remarks.add("not checked: " + String.join(", ", parts));
    }
    if (!conclusion.unexercised().isEmpty()) {
      remarks.add("not exercised: " + String.join(", ", conclusion.unexercised()));
    }
    String tone = conclusion.isClean() ? "good" : conclusion.passes() ? "warn" : "bad";
    return new Badge(tone, conclusion.headline(), remarks);
  }

  private static LeaseLine line(History history, LeaseHistory lease, List<String> nodes) {
    List<HoldBar> bars = new ArrayList<>();
    List<LossMark> marks = new ArrayList<>();
    for (Hold hold : lease.holds()) {
      int node = nodes.indexOf(hold.handle().node());
      if (hold.provenAt() != Call.NEVER) {
        bars.add(bar(history, hold, node));
      }
      for (Lost lost : hold.losses()) {
        marks.add(
            new LossMark(
                node, lost.handle().toString(), lost.token(), lost.at(), lost.reason().name()));
      }
    }
    return new LeaseLine(lease.name(), bars, marks);
  }

  private static HoldBar bar(History history, Hold hold, int node) {
    long from = hold.provenAt();
    long died = history.nodeOf(hold.handle()).endedAt();
    long to = Math.min(Math.min(hold.releaseInvokedAt(), hold.lossReportedAt()), died);
    String end = "released";
    if (hold.lastTrue() != null && hold.lastTrue().lastAfter() + UNSEEN_NANOS < to) {
      to = Math.max(from, hold.lastTrue().lastAfter());
      end = "no longer alive";
    } else if (to == Call.NEVER) {
      end = "held to the end";
    } else if (to == died) {
      end = "its node stopped";
    } else if (to == hold.lossReportedAt()) {
      end = "lost";
    }
    long shownTo = Math.max(from, Math.min(to, history.endedAt()));
    return new HoldBar(node, hold.handle().toString(), hold.token(), from, shownTo, end);
  }

  private static List<NodeSpan> lives(History history, List<String> nodes) {
    List<NodeSpan> spans = new ArrayList<>();
    for (FaultSpan stall : history.faults()) {
      if (stall.isStall()) {
        int node = nodes.indexOf(stall.fault().targets().getFirst());
        spans.add(new NodeSpan(node, "stalled", stall.beganAt(), stall.endedAt()));
      }
    }
    for (int node = 0; node < nodes.size(); node++) {
      String state = "";
      long since = 0;
      for (Life life : history.lives()) {
        if (!life.node().equals(nodes.get(node))) {
          continue;
        }
        if (!state.isEmpty() && life.at() > since) {
          spans.add(new NodeSpan(node, state, since, life.at()));
        }
        state = stateAfter(life.step(), state);
        since = life.at();
      }
      if (!state.isEmpty()) {
        spans.add(new NodeSpan(node, state, since, history.endedAt()));
      }
    }
    return spans;
  }

  private static String stateAfter(Step step, String before) {
    return switch (step) {
      case START -> "starting";
      case READY, RESUME -> "";
      case KILL, EXIT -> "down";
      case CLOSE -> "closing";
      case PAUSE -> before.equals("down") ? before : "paused";
    };
  }

  private static FaultLine line(FaultSpan span) {
    return new FaultLine(
        span.fault().id(),
        span.fault().kind(),
        span.fault().targets(),
        span.fault().parameters(),
        span.beganAt(),
        span.endedAt(),
        span.fault().disturbs(),
        span.fault().injected(),
        span.fault().means());
  }

  private static ViolationCard card(History history, Violation violation) {
    long at = violation.at();
    LongSummaryStatistics instants =
        violation.evidence().stream()
            .flatMapToLong(cited -> LongStream.of(cited.from(), cited.to()))
            .filter(instant -> instant != Call.NEVER)
            .summaryStatistics();
    instants.accept(at);
    long margin = Math.max(MARGIN_NANOS_MIN, (instants.getMax() - instants.getMin()) / 10);
    long from = Math.max(0, instants.getMin() - margin);
    long to = instants.getMax() + margin;
    return new ViolationCard(
        violation.rule().name(),
        violation.rule().promise(),
        violation.lease(),
        at,
        from,
        to,
        violation.what(),
        violation.evidence(),
        history.leases().stream()
            .filter(lease -> lease.name().equals(violation.lease()))
            .flatMap(lease -> lease.callsBetween(from, to))
            .sorted(comparingLong(call -> distance(violation, call)))
            .limit(AROUND_MAX)
            .map(call -> bar(call, history.endedAt()))
            .toList());
  }

  private static long distance(Violation violation, Call call) {
    return violation.evidence().stream()
        .mapToLong(cited -> distance(cited.from(), call))
        .reduce(distance(violation.at(), call), Math::min);
  }

  private static long distance(long instant, Call call) {
    return Math.abs(instant - Math.min(Math.max(instant, call.invokedAt()), call.returnedAt()));
  }

  private static CallBar bar(Call call, long end) {
    String kind =
        call.isGrant()
            ? "granted"
            : call.isRefusal()
                ? "refused"
                : call.isUnknown() ? "unknown" : call.isFailed() ? "failed" : "released";
    return new CallBar(
        call.handle().toString(),
        CallText.request(call) + " " + CallText.result(call),
        kind,
        call.invokedAt(),
        Math.min(call.returnedAt(), end));
  }
}
