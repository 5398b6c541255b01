package io.leasehold.harness.check;

import static io.leasehold.harness.check.HistoryBuilder.A;
import static io.leasehold.harness.check.HistoryBuilder.nanos;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.harness.Browser;
import io.leasehold.harness.check.history.HistoryBlock;
import io.leasehold.harness.check.history.HistoryEvent;
import io.leasehold.harness.check.history.HistoryEvent.Invoke;
import io.leasehold.harness.check.history.HistoryEvent.Lost;
import io.leasehold.harness.check.history.HistoryEvent.Mark;
import io.leasehold.harness.check.history.HistoryEvent.Return;
import io.leasehold.harness.check.history.HistoryHeader;
import io.leasehold.harness.check.history.HistoryWriter;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** The report of {@code check} in a real browser. Screenshots are saved in target/screenshots. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ReportIT {

  private static final HistoryHeader HEADER = SimulatedRun.header(1);
  private static final List<HistoryEvent> WITHOUT_RECOVERY =
      List.of(new Mark(1, Mark.What.FAULTS_OVER), new Mark(nanos(60_000), Mark.What.END));

  @TempDir Path folder;
  private Browser browser;

  @BeforeAll
  void start() {
    browser = Browser.start();
  }

  @AfterEach
  void consoleIsEmpty() {
    assertThat(browser.consoleMessages()).isEmpty();
  }

  @AfterAll
  void stop() {
    if (browser != null) {
      browser.close();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "5, 100 µs|1 ms|10 ms",
    "500, 100 µs|1 ms|10 ms|100 ms|1 s",
    "5000, 100 µs|1 ms|10 ms|100 ms|1 s|10 s",
    "50000, 100 µs|1 ms|10 ms|100 ms|1 s|10 s|100 s"
  })
  void latencyAxisHasATrueLabelAtEachPowerOfTen(long millis, String labels) throws IOException {
    ReportPage page = report(0, HEADER, oneCall(millis, 60_000));

    assertThat(String.join("|", page.valueAxis("latency"))).isEqualTo(labels);
  }

  @Test
  void axesOfAShortRunHaveDecimals() throws IOException {
    ReportPage page = report(0, HEADER, oneCall(5, 2_000));

    assertThat(page.timeAxis("latency"))
        .containsExactly("0.0 s", "0.5 s", "1.0 s", "1.5 s", "2.0 s");
  }

  @Test
  void axisOfALowRateHasDecimals() throws IOException {
    ReportPage page = report(0, HEADER, oneCall(5, 600_000));

    assertThat(page.valueAxis("throughput")).containsExactly("0.0", "0.5", "1.0");
  }

  @Test
  void completeRunWithoutViolationsIsGreen() throws IOException {
    ReportPage page = report(0, HEADER, SimulatedRun.events(1, 20, 1));

    assertThat(page.badgeTone()).isEqualTo("good");
    assertThat(browser.text("#badge")).contains("all checks passed", "not exercised: ", "S26");
    assertThat(browser.text("#gaps-card")).isEmpty();
  }

  @Test
  void exceededTimeBoundIsRedOnlyIfItFailsTheCommand() throws IOException {
    assertThat(report(1, HEADER, WITHOUT_RECOVERY).badgeTone()).isEqualTo("bad");

    assertThat(report(0, HEADER, WITHOUT_RECOVERY, "--safety-only").badgeTone()).isEqualTo("warn");
    assertThat(browser.text("#badge"))
        .contains("no rule of safety was violated", "L3 (does not count with --safety-only)");
    browser.screenshotOfWindow("report-safety-only");
  }

  @Test
  void truncatedHistoryIsShownAsIncomplete() throws IOException {
    List<HistoryEvent> events = SimulatedRun.events(1, 20, 1);

    ReportPage page = report(0, HEADER, events.subList(0, events.size() / 8));

    assertThat(page.badgeTone()).isEqualTo("warn");
    assertThat(browser.text("#badge")).contains("incomplete", "not checked: the end of the run");
    assertThat(browser.text("#gaps-card")).contains("the file is truncated");
    browser.screenshotOfWindow("report-truncated");
  }

  @Test
  void historyWithoutEventsIsShown() throws IOException {
    assertThat(report(0, HEADER, List.of()).badgeTone()).isEqualTo("warn");
  }

  @Test
  void violationIsShownInTheLanesOfItsLeaseWithTheTimeAxis() throws IOException {
    List<HistoryEvent> events = SimulatedRun.events(1, 20, 20);
    Lost lost =
        events.stream()
            .filter(Lost.class::isInstance)
            .map(Lost.class::cast)
            .filter(one -> one.handle().lease().equals("lease0"))
            .findFirst()
            .orElseThrow();
    events.add(Lost.of(lost.handle(), lost.at() + 1, lost.token(), lost.reason()));
    ReportPage page = report(1, HEADER, events, "--safety-only");

    browser.button("show on the timeline").click();

    awaitEndOfScrolling();
    browser.screenshotOfWindow("report-violation");
    assertThat(page.badgeTone()).isEqualTo("bad");
    assertThat(page.timelineInSight())
        .contains("lease0", "lease1")
        .anyMatch(label -> label.matches("[0-9.]+ s"));
  }

  @Test
  void membersAndClientsAreCountedApart() throws IOException {
    HistoryHeader five =
        HistoryHeader.of(1, "test", List.of("n1", "n2", "n3", "c1", "c2"), HEADER.parameters());

    report(0, HistoryBlock.withNote(five, HistoryHeader.CLIENTS_NOTE, "c1,c2"), oneCall(5, 100));

    assertThat(browser.text("#subtitle")).startsWith("3 members, 2 clients, ");
  }

  private void awaitEndOfScrolling() {
    await()
        .during(Duration.ofMillis(500))
        .until(() ->
            Boolean.TRUE.equals(
                browser.run("const before = window.seen; return (seen = scrollY) === before")));
  }

  private static List<HistoryEvent> oneCall(long latencyMillis, long runMillis) {
    return List.of(
        Invoke.acquire(0, 1, A, nanos(1_000_000), 0),
        Return.granted(nanos(latencyMillis), 1, 7),
        new Mark(nanos(runMillis), Mark.What.END));
  }

  /** Runs {@code check}, expects its exit code, and opens its report. */
  private ReportPage report(
      int exitCode, HistoryHeader header, List<HistoryEvent> events, String... options)
      throws IOException {
    Path history = folder.resolve("history.jsonl");
    Path report = folder.resolve("report.html");
    try (HistoryWriter writer = HistoryWriter.create(history, header)) {
      events.forEach(writer::append);
    }
    List<String> arguments = new ArrayList<>(List.of(options));
    arguments.addAll(List.of("--report=" + report, history.toString()));
    CommandLine check =
        new CommandLine(new CheckCommand()).setOut(new PrintWriter(Writer.nullWriter()));
    assertThat(check.execute(arguments.toArray(String[]::new))).isEqualTo(exitCode);
    return ReportPage.open(browser, report);
  }
}
