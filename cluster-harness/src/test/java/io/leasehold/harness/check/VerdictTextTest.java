package io.leasehold.harness.check;

import static io.leasehold.harness.check.Histories.text;
import static io.leasehold.harness.check.HistoryBuilder.A;
import static io.leasehold.harness.check.HistoryBuilder.nanos;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.harness.check.history.HistoryEvent;
import io.leasehold.harness.check.history.HistoryEvent.Fault;
import io.leasehold.harness.check.history.HistoryEvent.Mark;
import io.leasehold.harness.check.history.HistoryHeader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A verdict says which kind of rule failed, and claims no more than was checked. */
final class VerdictTextTest {

  @Test
  void exceededTimeBoundFailsUnlessOnlySafetyIsJudged() {
    Judgement late = new HistoryBuilder().faultsOver(100).checkAt(20_000);

    assertThat(late.passes(false)).isFalse();
    assertThat(text(late, false)).containsSubsequence("only a time bound", "L3", "FAILED: L3 in");
    assertThat(late.passes(true)).isTrue();
    assertThat(text(late, true))
        .contains("did not acquire and release", "L3 (does not count with --safety-only)")
        .doesNotContain("FAILED:", "all checks passed", "-----BEGIN");
  }

  @Test
  void ruleOfSafetyAlwaysFailsAndIsPrintedFirst() {
    Judgement both =
        new HistoryBuilder()
            .granted(A, 10, 20, 1)
            .released(A, 30, 40)
            .alive(A, 1, 50)
            .faultsOver(100)
            .checkAt(20_000);

    assertThat(both.passes(true)).isFalse();
    assertThat(text(both, true))
        .containsSubsequence(
            "S7 printer at",
            "L3 at",
            "reproduces S7",
            "a rule of safety was violated: S7",
            "a time bound was also exceeded: L3",
            "FAILED: S7");
  }

  @Test
  void ruleWithoutChecksIsNotReportedAsPassed() {
    assertThat(text(new HistoryBuilder().granted(A, 10, 20, 1).checkAt(100), false))
        .containsPattern("S17 .* 0  not exercised")
        .containsPattern("not shown to hold: .*S17");
    assertThat(text(new HistoryBuilder().checkAt(100), false))
        .contains("no rule was exercised")
        .doesNotContain("passed");
  }

  @Test
  void abandonedSearchMakesTheCheckIncomplete(@TempDir Path directory) throws Exception {
    Verdict verdict = new HistoryBuilder().granted(A, 10, 20, 1).checkAt(100).verdict();
    History history = HistoryIndex.of(SimulatedRun.header(1), List.of());
    Judgement judgement = new Judgement(history, verdict, List.of("too many orders"), _ -> {});
    Path report = directory.resolve("report.html");

    judgement.writeReport(report, false);

    assertThat(text(judgement, false))
        .contains("INCOMPLETE: too many orders", "the check is incomplete")
        .doesNotContain("all checks passed");
    assertThat(Files.readString(report)).contains("\"too many orders\"]");
  }

  @Test
  void historyWithoutItsEndMakesTheCheckIncomplete() {
    List<HistoryEvent> events = SimulatedRun.events(1, 20, 1);
    Judgement truncated =
        HistoryChecker.check(SimulatedRun.header(1), events.subList(0, events.size() / 8));

    assertThat(truncated.passes(false)).isTrue();
    assertThat(text(truncated, false))
        .contains("3 members, 0 clients", "INCOMPLETE: the history stops at", "is incomplete")
        .doesNotContain("all checks passed");
  }

  @Test
  void timeBoundOutsideTheHistoryFailsTheTextAndTheBadge(@TempDir Path directory) throws Exception {
    Judgement late =
        new HistoryBuilder()
            .granted(A, 10, 20, 1)
            .checkAt(100)
            .withExceededBounds(List.of("auto-replace"));
    Path report = directory.resolve("report.html");

    late.writeReport(report, false);

    assertThat(late.passes(true)).isTrue();
    assertThat(late.passes(false)).isFalse();
    assertThat(text(late, false)).contains("FAILED: auto-replace");
    assertThat(Files.readString(report)).contains("\"tone\":\"bad\"");
  }

  @Test
  void timeBetweenFaultsIsSplitIntoFreeTimeSettlingAndStalls() {
    List<HistoryEvent> events = new ArrayList<>();
    events.add(new Fault(0, 99, true, "drift", List.of("n1"), Map.of(), false, true, ""));
    addFault(events, "pause", 10_000, 15_000);
    addFault(events, Fault.STALL, 16_000, 17_000);
    addFault(events, Fault.STALL, 33_000, 35_000);
    addFault(events, "pause", 35_000, 40_000);
    events.add(new Mark(nanos(44_000), Mark.What.FAULTS_OVER));
    events.add(new Mark(nanos(50_000), Mark.What.END));
    HistoryHeader.Parameters bounds = new HistoryHeader.Parameters(0, nanos(6_000), 0, 0, 0);
    HistoryHeader header = HistoryHeader.of(1, "test", List.of(), bounds);

    assertThat(text(HistoryChecker.check(header, events), false))
        .contains(
            "free of faults: 24.0 s of the whole run",
            "10.0 of 24.0 s free of faults (41%); 10.0 s went to settling",
            "4.0 s to observed stalls");
  }

  private static void addFault(List<HistoryEvent> events, String kind, long from, long to) {
    int id = events.size();
    events.add(new Fault(nanos(from), id, true, kind, List.of("n1"), Map.of(), true, true, ""));
    events.add(new Fault(nanos(to), id, false, kind, List.of("n1"), Map.of(), true, true, ""));
  }
}
