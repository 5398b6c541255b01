package io.leasehold.harness.check;

import static io.leasehold.harness.check.HistoryBuilder.A;
import static io.leasehold.harness.check.HistoryBuilder.nanos;
import static io.leasehold.harness.check.ReportPage.PHONE_WIDTH;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.harness.Browser;
import io.leasehold.harness.check.history.Handle;
import io.leasehold.harness.check.history.HistoryBlock;
import io.leasehold.harness.check.history.HistoryEvent;
import io.leasehold.harness.check.history.HistoryEvent.Fault;
import io.leasehold.harness.check.history.HistoryEvent.Invoke;
import io.leasehold.harness.check.history.HistoryEvent.Lost;
import io.leasehold.harness.check.history.HistoryEvent.Mark;
import io.leasehold.harness.check.history.HistoryEvent.Return;
import io.leasehold.harness.check.history.HistoryHeader;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.openqa.selenium.Keys;
import org.openqa.selenium.Point;
import org.openqa.selenium.Rectangle;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.interactions.WheelInput.ScrollOrigin;
import picocli.CommandLine;

/** The report of {@code check} in a real browser. Screenshots are saved in target/screenshots. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ReportIT {

  private static final HistoryHeader HEADER = SimulatedRun.header(1);
  private static final List<HistoryEvent> WITHOUT_RECOVERY =
      List.of(new Mark(1, Mark.What.FAULTS_OVER), new Mark(nanos(60_000), Mark.What.END));

  @TempDir Path folder;
  @AutoClose private Browser browser;

  @BeforeAll
  void start() {
    browser = Browser.start();
  }

  @AfterEach
  void consoleIsEmpty() {
    assertThat(browser.consoleMessages()).isEmpty();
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
        Histories.losses(events).stream()
            .filter(one -> one.handle().lease().equals("lease0"))
            .findFirst()
            .orElseThrow();

    ReportPage page = report(1, HEADER, Histories.reportAgain(events, lost), "--safety-only");

    browser.button("show on the timeline").click();

    awaitEndOfScrolling();
    browser.screenshotOfWindow("report-violation");
    assertThat(page.badgeTone()).isEqualTo("bad");
    assertThat(page.timelineInSight())
        .contains("lease0", "lease1")
        .anyMatch(label -> label.matches("[0-9.]+ s"));
  }

  @Test
  void lateGrantIsShownFromTheEarlierHoldToItsResponse() throws IOException {
    ReportPage page = report(1, HEADER, lateGrants(1));

    browser.button("show on the timeline").click();

    awaitEndOfScrolling();
    browser.screenshotOfWindow("report-late-grant");
    assertThat(page.timelineSeconds()).contains(0.0, 40.0).allMatch(at -> at < 45);
    assertThat(page.timelineInSight())
        .contains("printer", "earlier hold: n1", "time allowed", "granted late: n2");
    assertThat(browser.text(".bars")).contains("n2#1/b");
  }

  @Test
  void distantRejectionIsShownWithAllItsEvidenceAndApartFromTheNext() throws IOException {
    ReportPage page = report(Histories.distantRejections());
    assertThat(page.redLabels()).containsExactly("S15", "S15");

    browser.button("show on the timeline").click();

    awaitEndOfScrolling();
    browser.screenshotOfWindow("report-distant-s15");
    assertThat(page.timelineInSight())
        .contains("possible hold: n1", "time allowed", "still rejected: n2");
    assertThat(page.redLabels()).containsExactly("this violation: S15", "S15");
    for (int click = 0; click < 5; click++) {
      browser.find("#zoom-in").click();
    }
    assertThat(page.timeline()).contains("this violation: S15").doesNotContain("time allowed");
  }

  @Test
  void lostSaveIsShownWithItsDistantRead() throws IOException {
    ReportPage page = report(Histories.distantLostSave());
    page.switchTheme();

    browser.button("show on the timeline").click();

    awaitEndOfScrolling();
    browser.screenshotOfWindow("report-distant-s27-dark");
    assertThat(page.timelineInSight())
        .contains("checkpoint: n1", "checkpoint: n2", "this violation: S27");
  }

  @Test
  void reportWithFewCallsIsReadableInBothThemes() throws IOException {
    ReportPage page = report(Histories.distantLostSave().fault(10_000, 12_000, "n3"));

    assertThat(browser.text("#title")).endsWith("3 calls under 1 fault");
    assertThat(browser.text("#tiles")).contains("1\nfault of 1 kind\n", "holds of 1 lease\n");
    assertThat(browser.text(".violation .legend")).contains("held by n1", "granted", "failed");
    for (String theme : List.of("light", "dark")) {
      browser.screenshot("report-few-calls-" + theme);
      assertThat(page.drawnLatencies()).as(theme).containsExactly("median", "p99");
      assertThat(page.similarColors()).as(theme).isEmpty();
      page.switchTheme();
    }
  }

  @Test
  void latencyChartWithoutValuesSaysSo() throws IOException {
    ReportPage page = report(0, HEADER, List.of(new Mark(nanos(60_000), Mark.What.END)));

    assertThat(page.drawnLatencies()).isEmpty();
    assertThat(page.timeAxis("latency")).contains("no call completed without waiting");
  }

  @Test
  void timelineRespondsToTheMouseAsItsHintSays() throws IOException {
    ReportPage page = report(0, HEADER, oneCall(5, 60_000));
    WebElement timeline = browser.find("#timeline");
    Point centre = browser.pointAt(timeline);
    assertThat(browser.text("section:has(#timeline)")).contains("Hold Shift and scroll to move");

    browser
        .actions()
        .moveToLocation(centre.x, centre.y)
        .clickAndHold()
        .moveByOffset(300, 0)
        .perform();
    browser.screenshotOfWindow("report-selection");
    assertThat(browser.find("#selection").getSize().width).isEqualTo(300);
    browser.actions().moveByOffset(0, -200).release().perform(); // outside the timeline
    assertThat(browser.find("#selection").isDisplayed()).isFalse();
    assertThat(page.timelineSeconds()).isNotEmpty().allMatch(at -> at > 29 && at < 46);

    scrollWith(Keys.SHIFT, timeline, 2_000);
    await().until(() -> page.timelineSeconds().contains(60.0));
    scrollWith(Keys.CONTROL, timeline, -100);
    await().until(() -> !page.timelineSeconds().contains(60.0));
    browser.actions().doubleClick(timeline).perform();
    assertThat(page.timelineSeconds()).contains(0.0, 60.0);
  }

  @Test
  void timelineRespondsToAFingerAsItsHintSays() throws IOException {
    ReportPage page = report(1, HEADER, lateGrants(1));
    page.useAPhone();
    Point centre = browser.pointAt(browser.find("#timeline"));
    assertThat(browser.text("section:has(#timeline)")).contains("Drag").doesNotContain("scroll");

    browser.touch(centre, centre.moveBy(40, 0), centre.moveBy(100, 0));
    await().until(() -> browser.find("#selection").isDisplayed());
    browser.screenshotOfWindow("report-selection-phone");
    browser.liftFinger();
    await().until(() -> !page.timelineSeconds().contains(0.0));

    browser.run("document.querySelector('.violation button').click()");
    awaitEndOfScrolling();
    browser.touch(page.pointAt("granted late: n2").moveBy(50, 0));
    browser.liftFinger();
    await().until(() -> browser.text("#tip").contains("granted token 300"));
    browser.screenshotOfWindow("report-tip-phone");
    Rectangle tip = browser.find("#tip").getRect();
    assertThat(List.of(tip.x, tip.x + tip.width)).allMatch(x -> x >= 0 && x <= PHONE_WIDTH);
  }

  @Test
  void nothingOverlapsWithManyProcessesFaultsAndViolations() throws IOException {
    List<String> nodes =
        IntStream.range(0, 18).mapToObj(i -> (i < 9 ? "n" : "c") + (i % 9 + 1)).toList();
    List<HistoryEvent> events = lateGrants(12);
    for (int id = 1; id <= 12; id++) {
      long at = nanos(id < 6 ? id * 1_000 : 53_000 + id * 500);
      events.add(fault(id, at, true));
      events.add(fault(id, at + nanos(400), false));
    }
    ReportPage page = report(1, HistoryHeader.of(1, "test", nodes, HEADER.parameters()), events);

    assertThat(page.processColors()).hasSize(18).doesNotHaveDuplicates();
    assertThat(page.timeline()).filteredOn("client-partition c1"::equals).hasSize(12);
    assertThat(page.overlaps()).isEmpty();
    page.useAPhone();
    assertThat(page.overlaps()).as("on a phone").isEmpty();
    browser.run("document.querySelector('.violation button').click()");
    assertThat(page.overlaps()).as("around a violation").isEmpty();
  }

  @Test
  void membersAndClientsAreCountedApart() throws IOException {
    HistoryHeader five =
        HistoryHeader.of(1, "test", List.of("n1", "n2", "n3", "c1", "c2"), HEADER.parameters());

    report(0, HistoryBlock.withNote(five, HistoryHeader.CLIENTS_NOTE, "c1,c2"), oneCall(5, 100));

    assertThat(browser.text("#subtitle")).startsWith("3 members, 2 clients, ");
  }

  private void scrollWith(Keys key, WebElement element, int pixels) {
    browser
        .actions()
        .keyDown(key)
        .scrollFromOrigin(ScrollOrigin.fromElement(element), 0, pixels)
        .keyUp(key)
        .perform();
  }

  private static Fault fault(int id, long at, boolean begins) {
    return new Fault(
        at, id, begins, "client-partition", List.of("c1"), Map.of(), true, true, "test");
  }

  /** Leases that are free from 2 s, and whose acquires then last from about 30 s to 38 s. */
  private static List<HistoryEvent> lateGrants(int leases) {
    List<HistoryEvent> events = new ArrayList<>();
    for (int i = 0; i < leases; i++) {
      String lease = i == 0 ? "printer" : "WWW-PRINTER-OF-DEPARTMENT-" + i;
      Handle first = new Handle("n1", 1, "a", lease);
      Handle second = new Handle("n2", 1, "b", lease);
      long shift = nanos(i * 100L);
      events.addAll(
          List.of(
              Invoke.acquire(shift, 100 + i, first, nanos(10_000), 0),
              Return.granted(shift + 1, 100 + i, 100 + i),
              Invoke.release(nanos(1_990), 200 + i, first),
              Return.answered(nanos(2_000), 200 + i, true),
              Invoke.acquire(nanos(30_000) + shift, 300 + i, second, nanos(10_000), 0),
              Return.granted(nanos(38_000) + shift, 300 + i, 300 + i)));
    }
    events.add(new Mark(nanos(60_000), Mark.What.END));
    return events;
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

  private ReportPage report(HistoryBuilder history) throws IOException {
    Path report = folder.resolve("report.html");
    history.checkAt(40_000).writeReport(report, false);
    return ReportPage.open(browser, report);
  }

  /** Runs {@code check}, expects its exit code, and opens its report. */
  private ReportPage report(
      int exitCode, HistoryHeader header, List<HistoryEvent> events, String... options)
      throws IOException {
    Path history = Histories.write(folder, header, events);
    Path report = folder.resolve("report.html");

    List<String> arguments = new ArrayList<>(List.of(options));
    arguments.addAll(List.of("--report=" + report, history.toString()));
    CommandLine check =
        new CommandLine(new CheckCommand()).setOut(new PrintWriter(Writer.nullWriter()));
    assertThat(check.execute(arguments.toArray(String[]::new))).isEqualTo(exitCode);
    return ReportPage.open(browser, report);
  }
}
