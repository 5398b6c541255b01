package io.leasehold.harness.up;

import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.harness.process.JsonClient;
import io.leasehold.server.HostPort;
import io.leasehold.server.client.NodeClient;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.Keys;
import org.openqa.selenium.WebElement;

/** Tests the page of {@code up} in a real browser. Screenshots are saved in target/screenshots. */
final class UpPageIT extends PageTestBase {

  @Test
  void pageShowsAKilledNodeLosingItsLeaseAndPartitions() {
    awaitShares(Map.of("n1", 8L, "n2", 8L, "n3", 8L));
    String holder = follower("");
    String waiter = follower(holder);
    acquire("printer", "billing", holder, "3s", "0s");
    awaitText("#leases", "billing on " + holder);
    acquire("printer", "reports", waiter, "3s", "30s");
    awaitText("#leases", "reports on " + waiter);
    awaitText("#leases", "1");
    String first = browser.text("#leases .number");
    browser.run("window.scrollTo(0, 0)");
    browser.screenshot("held-light");

    browser.button("Kill " + holder).click();

    awaitText(pill(holder), "down");
    awaitText("#events", "\"printer\" expired: billing on " + holder);
    awaitText("#events", "\"printer\" granted to reports on " + waiter);
    awaitText("#leases .holder", "reports on " + waiter);
    assertThat(Long.parseLong(browser.text("#leases .number")))
        .isGreaterThan(Long.parseLong(first));
    awaitText("#news", "granted to reports");
    awaitShares(NODES.stream().filter(id -> !id.equals(holder)).collect(toMap(id -> id, _ -> 12L)));
    awaitText("#shares", holder + ": 0");
    awaitText("#events", holder + " left the workers of \"orders\"");
    browser.colors("dark");
    browser.screenshot("killed-dark");
    assertThat(audit.lowContrasts()).isEmpty();

    activate("Start " + holder);

    awaitShares(Map.of("n1", 8L, "n2", 8L, "n3", 8L));
    assertThat(browser.text("#leases") + browser.text("#events")).doesNotContain("orders/");
    assertThat(browser.consoleMessages()).isEmpty();
  }

  @Test
  void failuresAppearInTheBannerAndRevocationBelowTheName() {
    String holder = follower("");
    String waiter = follower(holder);
    acquire("plotter", "billing", holder, "1m", "0s");
    awaitText("#leases", "billing on " + holder);

    acquire("plotter", "late", waiter, "3s", "3s");
    awaitText("#failed", "late on " + waiter + " did not acquire \"plotter\"");

    acquire("plotter", "killed", waiter, "3s", "5m");
    awaitText("#said", "killed on " + waiter + " is waiting");
    recordTexts("#nodes");
    activate("Kill " + waiter);
    awaitText("#events", "unknown whether killed on " + waiter + " acquires");
    awaitText("#failed", "acquires \"plotter\": the node is down");
    awaitText(pill(waiter), "down");
    assertThat(recordedTexts()).contains("The process was killed.").doesNotContain("--http");

    activate("Revoke plotter");
    awaitText("#leases th", "plotter\nrevoked");
    activate("Release plotter");
    awaitText("#said", "billing on " + holder + " released");
  }

  @Test
  void leaseIsAcquiredAndReleasedUsingOnlyTheKeyboard() {
    press(Keys.TAB);
    assertThat(browser.focused().getText()).isEqualTo("Skip to the content");
    tabTo("name");
    retype("by keys");
    press(Keys.TAB);
    retype("carl");
    assertThat(browser.run("return getComputedStyle(document.activeElement).outlineStyle"))
        .as("the focus outline")
        .isEqualTo("solid");

    press(Keys.ENTER);

    awaitText("#leases", "by keys");
    awaitText("#said", "carl on n1 holds \"by keys\"");
    for (int i = 0; i < 40 && !name(browser.focused()).equals("Release by keys"); i++) {
      press(Keys.TAB);
    }
    assertThat(name(browser.focused())).isEqualTo("Release by keys");
    press(Keys.SPACE);
    awaitText("#no-leases", "No other leases");
    assertThat(browser.focused().getAttribute("id")).as("the focus").isEqualTo("leases-title");
  }

  @Test
  void pagePassesAccessibilityChecks() {
    hold("audited", "archive", "n1", "30s");
    act("Pause", "n2", "paused");
    act("Partition", "n3", "partitioned");

    assertThat(audit.namelessControls()).isEmpty();
    assertThat(audit.ambiguousButtons()).isEmpty();
    assertThat(audit.brokenStructure()).isEmpty();
    assertThat(audit.lowContrasts()).as("light theme").isEmpty();
    browser.colors("dark");
    assertThat(audit.lowContrasts()).as("dark theme").isEmpty();
    browser.width(390);
    assertThat(audit.tooWide()).as("too wide for a phone").isEmpty();
    assertThat(browser.button("Revoke audited").isDisplayed()).isTrue();
    browser.screenshot("telephone-dark");
    browser.width(1280);
    act("Resume", "n2", "serving");
    activate("Heal n3");
    awaitText("#summary", "3 of 3 nodes serving");
  }

  @Test
  void unavailableActionsAreDisabled() {
    acquire("kept", "indexer", "n1", "20s", "0s");
    awaitText("#leases", "indexer on n1");
    assertThat(isEnabled("Release kept")).isTrue();
    assertThat(isEnabled("Revoke kept")).isTrue();
    act("Kill", "n2", "down");
    assertThat(isEnabled("Start n2")).isTrue();
    assertThat(isEnabled("Pause n2")).isFalse();
    assertThat(isEnabled("Partition n2")).isFalse();
    assertThat(isEnabled("Make leader n2")).isFalse();

    activate("Pause n3");

    awaitText("#summary", "0 of 3 nodes serving");
    awaitText("#leases-note", "the last known holders");
    assertThat(isEnabled("Release kept")).isFalse();
    assertThat(isEnabled("Revoke kept")).isFalse();
    assertThat(isEnabled("Make leader n1")).isFalse();
    assertThat(browser.text("#leases .left")).isEqualTo("unknown");
    assertThat(browser.text("#partitions-hint")).contains("last known owners");
    assertThat(audit.lowContrasts()).isEmpty();
    browser.screenshot("no-majority-light");

    activate("Resume n3");

    await("a majority").atMost(Duration.ofSeconds(20)).until(() -> isEnabled("Release kept"));
    activate("Release kept");
    awaitText("#no-leases", "No other leases");
  }

  @Test
  void htmlInNamesIsShownAsText() {
    String hostile = "<img src=x onerror=document.title='broken'>";
    HostPort node = nodeAddress();
    NodeClient.await(
        NodeClient.of(node).acquire(hostile, "<b>eve</b>", Duration.ofSeconds(20), Duration.ZERO));

    awaitText("#leases", hostile);

    assertThat(browser.text("#leases .holder")).startsWith("<b>eve</b> on ");
    assertThat(browser.findAll("#leases img, #events img, #leases b")).isEmpty();
    assertThat(browser.run("return document.title")).isEqualTo("Leasehold");
    activate("Revoke " + hostile);
    awaitText("#events", "revoked from <b>eve</b>");
    NodeClient.await(NodeClient.of(node).release(hostile, "<b>eve</b>"));
    awaitText("#no-leases", "No other leases");
  }

  @Test
  void longListShowsTheNewestLeasesAndFilterFindsOlderOnes() {
    NodeClient node = NodeClient.of(nodeAddress());
    List<String> names =
        IntStream.rangeClosed(0, ShownLeases.ROWS_MAX).mapToObj(i -> "job-" + i).toList();
    names.forEach(
        name -> NodeClient.await(node.acquire(name, "a", Duration.ofSeconds(20), Duration.ZERO)));

    awaitText("#lease-count", "101 held; showing the 100 newest");
    assertThat(browser.text("#leases")).contains("job-100").doesNotContain("job-0");
    browser.find("#filter").sendKeys("JOB-0");
    awaitText("#lease-count", "1 of 101 match");
    assertThat(browser.text("#leases")).contains("job-0").doesNotContain("job-1");

    names.forEach(name -> NodeClient.await(node.release(name, "a")));
    awaitText("#no-leases", "No other leases");
  }

  @Test
  void valuesAreShownAndDurationsMayHaveSeveralUnits() {
    String body =
        "{\"owner\":\"b\",\"ttl\":\"20s\",\"renewal\":\"node\",\"value\":\"<i>10.0.0.7:8443</i>\"}";
    JsonClient.of("http://" + nodeAddress()).post("/leases/leader/acquire", body).join();
    acquire("long", "a", "n1", "1m30s", "0");

    awaitText("#leases", "<i>10.0.0.7:8443</i>");
    awaitText("#leases", "of 1m30s");
  }

  @Test
  void loadIsDrawnInCharts() {
    activate("Run a small load");
    awaitText("#load", "Stop the load");
    await("changes in the chart")
        .until(() -> !browser.text("#rate .legend").matches("(?s).*lease changes/s (0|–).*"));
    browser.find("#hide-load").sendKeys(Keys.SPACE);
    awaitText("#events", "\"load-1\" granted");
    browser.screenshot("load-light");
    activate("Stop the load");
    awaitText("#load", "Run a small load");
  }

  @Test
  void pageReconnectsAfterItsServerRestarts() throws IOException, InterruptedException {
    List<Long> nodes;
    int port;
    try (UpProcess former = UpProcess.start(temporary, "--http", "0", "--nodes", "1")) {
      nodes = former.nodes();
      port = URI.create(former.url()).getPort();
      browser.open(former.url());
      awaitText("#summary", "1 of 1 nodes serving");
      browser.run("window.isTheSamePage = true");
      activate("Pause n1");
      awaitText("article", "paused");

      former.kill();
    }

    awaitText("#link", "reconnecting");
    assertThat(browser.text("article .pill")).isEqualTo("unknown");
    await("the paused node exits").until(() -> nodes.stream().allMatch(UpProcess::isGone));
    browser.screenshot("gone-light");
    try (UpProcess next =
        UpProcess.start(temporary, "--http", String.valueOf(port), "--nodes", "1")) {
      awaitText("#link", "live");
      awaitText("#summary", "1 of 1 nodes serving");
      assertThat(browser.run("return window.isTheSamePage")).isEqualTo(true);
      next.terminate();
    }
  }

  private void press(CharSequence... keys) {
    browser.focused().sendKeys(keys);
  }

  private void tabTo(String field) {
    for (int i = 0; i < 40 && !field.equals(browser.focused().getDomAttribute("name")); i++) {
      press(Keys.TAB);
    }
  }

  private void retype(String text) {
    press(Keys.chord(Keys.CONTROL, "a"));
    press(text);
  }

  private static String name(WebElement element) {
    return String.valueOf(element.getAccessibleName());
  }
}
