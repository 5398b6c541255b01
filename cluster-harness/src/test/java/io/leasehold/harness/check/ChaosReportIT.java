package io.leasehold.harness.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.leasehold.harness.Browser;
import io.leasehold.harness.chaos.ChaosOutput;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** The report of a real run, in a real browser. */
@Tag("chaos")
@Isolated
final class ChaosReportIT {

  @TempDir Path folder;

  @AutoClose private final Browser browser = Browser.start();

  @Test
  void reportShowsDiskPowerAndClockFaults() {
    String output = run("--faults=disk,power,wall,drift --duration=18s --clients=1");
    assumeFalse(
        output
            .lines()
            .anyMatch(line -> line.contains("NOT INJECTED") && !line.contains("had ended")),
        "these faults need root, a C compiler and libfaketime");

    ReportPage page = openSoundReport("report-of-a-run");

    assertThat(browser.text("#subtitle")).startsWith("3 members, 1 client, ");
    assertThat(browser.text("#faults"))
        .contains("disk", "power (scope ", "wall (seconds ", "drift (");
    assertThat(faultKinds(page)).contains("disk", "power", "wall", "drift");
    assertThat(page.valueAxis("latency")).startsWith("100 µs", "1 ms").doesNotHaveDuplicates();
  }

  @Test
  void reportOfAShortPassingRunIsReadableInBothThemes() {
    String output = run("--faults=pause --duration=10s --clients=0");

    ReportPage page = openSoundReport("report-of-a-short-run");

    assertThat(output).contains(browser.text("#badge b")).doesNotContain(" 1 faults", " 1 kinds");
    assertThat(browser.text("#tiles")).doesNotContainPattern("\\b1\\s(faults|kinds)");
    assertThat(page.drawnLatencies()).containsExactly("median", "p99");
    page.switchTheme();
    browser.screenshot("report-of-a-short-run-dark");
    assertThat(page.drawnLatencies()).containsExactly("median", "p99");
    assertThat(page.similarColors()).isEmpty();
  }

  @Test
  void reportTellsSixProcessesApart() {
    String unusedOutput = run("--faults=pause --duration=10s --clients=3");

    ReportPage page = openSoundReport("report-of-six-processes");

    assertThat(browser.text("#subtitle")).startsWith("3 members, 3 clients, ");
    assertThat(page.processColors()).hasSize(6).doesNotHaveDuplicates();
    assertThat(page.timeline()).contains("n1", "n2", "n3", "c1", "c2", "c3");
  }

  @Test
  void reportShowsFaultsInNetworkNamespaces() {
    String output = run("--faults=partition,lossy,slow --duration=18s --clients=1");
    assumeFalse(output.contains("loopback with a relay"), "namespaces need root, ip and iptables");

    ReportPage page = openSoundReport("report-of-namespaces");

    assertThat(browser.text("#faults")).contains("network namespaces with iptables");
    assertThat(faultKinds(page)).contains("partition", "lossy", "slow");
  }

  private String run(String options) {
    String all = "--safety-only --seed=1 --ttl=8s --leases=3 --think-time=200ms " + options;
    return ChaosOutput.ofPassingRun(
        Stream.concat(Stream.of(all.split(" ")), Stream.of("--report=" + folder))
            .toArray(String[]::new));
  }

  /** Checks what holds for every report, on a phone and at 1280 px, and leaves the latter open. */
  private ReportPage openSoundReport(String screenshot) {
    Path file = folder.resolve("report.html");
    ReportPage phone = ReportPage.open(browser, file);
    phone.useAPhone();
    browser.screenshot(screenshot + "-phone");
    assertThat(phone.overlaps()).as("on a phone").isEmpty();

    ReportPage page = ReportPage.open(browser, file);
    browser.screenshot(screenshot);
    assertThat(page.overlaps()).isEmpty();
    assertThat(browser.consoleMessages()).isEmpty();
    assertThat(page.badgeTone()).as("the badge of a run that exits 0").isIn("good", "warn");
    assertThat(browser.text("body") + page.timeline())
        .doesNotContain("undefined", "NaN", "Infinity");
    return page;
  }

  private static List<String> faultKinds(ReportPage page) {
    return page.timeline().stream().map(label -> label.split(" ")[0]).toList();
  }
}
