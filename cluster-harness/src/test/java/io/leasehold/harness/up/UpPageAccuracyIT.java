package io.leasehold.harness.up;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.server.HostPort;
import io.leasehold.server.client.NodeClient;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.Keys;
import org.openqa.selenium.Point;
import org.openqa.selenium.WebElement;

/** The page of {@code up} does what was clicked, and says only what is true. */
final class UpPageAccuracyIT extends PageTestBase {

  private static final Duration MINUTE = Duration.ofMinutes(1);

  @Test
  void doubleClickOnReleaseSparesTheNextHolder() {
    acquire("press", "first", "n1", "1m", "0s");
    awaitText("#leases .holder", "first on n1");
    acquire("press", "second", "n2", "1m", "1m");
    awaitText("#leases .waiting", "second on n2");

    doubleClick("Release press", "Release press", () -> awaitText(".holder", "second on n2"));
  }

  @Test
  void doubleClickOnReleaseSparesTheRowThatMovesIntoItsPlace() {
    acquire("door-1", "a", "n1", "1m", "0s");
    awaitText("#said", "holds \"door-1\"");
    hold("door-2", "a", "n1", "1m");

    doubleClick("Release door-1", "Release door-2", () -> awaitText("#lease-count", "1 held"));
  }

  @Test
  void doubleClickDoesNotUndoAFaultButAnotherClickDoes() {
    doubleClick("Partition n3", "Heal n3", () -> awaitText(pill("n3"), "partitioned"));
    browser.click(browser.pointAt(browser.button("Heal n3")), 1);
    awaitText(pill("n3"), "serving");

    doubleClick("Kill n3", "Start n3", () -> awaitText(pill("n3"), "down"));
  }

  @Test
  void releaseOfAnEndedGrantSparesTheSameOwnersNextGrant() {
    NodeClient node = NodeClient.of(nodeAddress());
    NodeClient.await(node.acquire("gate", "a", MINUTE, Duration.ZERO));
    awaitText("#leases", "gate");
    browser.run("window.stale = arguments[0]", browser.button("Release gate"));
    NodeClient.await(node.release("gate", "a"));
    Long next = NodeClient.await(node.acquire("gate", "a", MINUTE, Duration.ZERO)).fencingToken();

    browser.run("stale.click()");

    awaitRefusal("\"gate\" is no longer held with that token");
    assertThat(NodeClient.await(node.find("gate")).fencingToken()).isEqualTo(next);
  }

  @Test
  void runningNodesDoNotLeaveTheWorkersWithoutAQuorum() {
    awaitShares(Map.of("n1", 8L, "n2", 8L, "n3", 8L));
    act("Kill", "n2", "down");
    act("Pause", "n3", "paused");
    await("n1 has had no quorum for longer than its worker's TTL")
        .during(Duration.ofSeconds(4))
        .atMost(PATIENCE)
        .until(() -> browser.text(pill("n1")).equals("unavailable"));

    activate("Resume n3");

    await("both workers register again, and the killed one expires")
        .atMost(PATIENCE)
        .untilAsserted(() ->
            assertThat(eventsSince("n3 was paused"))
                .contains("n1 joined", "n3 joined", "n2 left the workers"));
    browser.screenshot("quorum-restored-light");
    assertThat(eventsSince("n3 was paused")).doesNotContain("n1 left", "n3 left");
  }

  @Test
  void waiterOnAKilledNodeHasAnUnknownOutcome() {
    acquire("lathe", "first", "n1", "1m", "0s");
    awaitText("#leases .holder", "first on n1");
    acquire("lathe", "orphan", "n2", "10s", "1m");
    awaitText("#said", "orphan on n2 is waiting");

    activate("Kill n2");

    awaitText("#failed", "orphan on n2");
    assertThat(browser.text("#failed")).contains("it is unknown whether orphan on n2 acquires");
    assertThat(browser.text("#events")).doesNotContain("orphan on n2 did not acquire");
  }

  @Test
  void acquireWithoutAQuorumHasNoAnswerYetAndThenItsOutcome() {
    activate("Pause n2");
    activate("Pause n3");
    awaitText(pill("n1"), "unavailable");
    recordTexts("#said");

    acquire("kiln", "a", "n1", "1m", "1m");

    awaitText("#said", "No answer yet: a on n1 has requested \"kiln\".");
    awaitText(note("n1"), "Not serving: no quorum responds. n2 is paused. n3 is paused.");
    browser.screenshot("no-answer-light");
    activate("Resume n2");
    awaitText("#events", "a on n1 holds \"kiln\", token ");
    assertThat(recordedTexts())
        .contains("a on n1 holds \"kiln\", token ")
        .doesNotContain("waiting");
  }

  @Test
  void waitsWithoutAQuorumEndWithThatReason() {
    hold("oven", "first", "n2", "1m");
    acquire("oven", "queued", "n1", "10s", "2m");
    awaitText("#said", "queued on n1 is waiting");
    act("Pause", "n2", "paused");
    act("Pause", "n3", "paused");

    acquire("oven", "late", "n1", "1m", "2m");

    for (String owner : List.of("queued", "late")) {
      awaitText(
          "#events",
          owner + " on n1 did not acquire \"oven\": n1 has no quorum, which ends a wait early");
    }
    browser.screenshot("no-quorum-light");
    assertThat(browser.text("#failed")).contains("no quorum");
    assertThat(eventsSince("n3 was paused")).doesNotContain("unknown", "lost its place");
  }

  @Test
  void resumedLeaderDoesNotStayWithoutALeaderInTheEvents() {
    awaitText("#summary", " is the leader");
    String former = browser.text("article:has([data-leads=true]) h3");
    act("Pause", former, "paused");
    await("another leader")
        .atMost(PATIENCE)
        .until(() -> eventsSince(former + " was paused").contains(" is the leader"));

    act("Resume", former, "serving");

    await("no node's newest event says that it has no leader")
        .during(Duration.ofSeconds(1))
        .atMost(PATIENCE)
        .until(() -> NODES.stream().noneMatch(this::isListedWithoutALeader));
    browser.screenshot("leader-again-light");
  }

  private boolean isListedWithoutALeader(String node) {
    String none = node + " has no leader";
    String later = eventsSince(none);
    return browser.text("#events").contains(none)
        && !later.contains(node + " has a leader again")
        && !later.contains(" is the leader");
  }

  @Test
  void repeatedAcquireNamesTheTtlInForce() {
    hold("stove", "a", "n1", "1m");

    acquire("stove", "a", "n1", "5s", "0s");

    awaitText("#said", "a on n1 already holds \"stove\"");
    assertThat(browser.text("#said")).endsWith("with a TTL of 1m; for 5s, release it first.");
    browser.screenshot("repeated-light");
  }

  @Test
  void immediateRefusalLooksLikeALateOne() {
    hold("mill", "first", "n1", "1m");

    for (String wait : List.of("0s", "2s")) {
      acquire("mill", "within-" + wait, "n2", "1m", wait);
      awaitRefusal("within-" + wait + " on n2 did not acquire \"mill\": first on n1 holds it");
    }

    browser.colors("dark");
    browser.screenshot("refused-dark");
    assertThat(browser.text("#events")).containsOnlyOnce("within-0s on n2 did not acquire");
  }

  @Test
  void pageOfASuspendedServerSaysNoResponseAndStopsItsCountdowns() {
    acquire("clock", "a", "n1", "2m", "0s");
    awaitText("#leases .left", " of 2m");

    up.process().pause();

    try {
      awaitText("#summary", "No response");
      browser.screenshot("no-response-light");
      assertThat(browser.text("#link")).isEqualTo("no response");
      assertThat(browser.text("#leases .left")).isEqualTo("unknown");
      assertThat(browser.text(pill("n1"))).isEqualTo("unknown");
      assertThat(isEnabled("Acquire")).isFalse();
    } finally {
      up.process().resume();
    }
    awaitText("#link", "live");
    awaitText("#leases .left", " of 2m");
  }

  @Test
  void revokedLeaseSaysWhyItsWaiterWaitsAndBlamesNoRenewal() {
    acquire("drill", "first", "n1", "20s", "0s");
    awaitText("#leases .holder", "first on n1");
    acquire("drill", "second", "n2", "1m", "1m");
    awaitText("#said", "second on n2 is waiting for \"drill\": first on n1 holds it.");

    activate("Revoke drill");

    awaitText("#leases th", "revoked");
    assertThat(browser.text("#leases th")).contains("until it is released or its TTL ends");
    browser.screenshot("revoked-light");
    acquire("drill", "first", "n1", "20s", "0s");
    awaitText(".answers", "first on n1 did not acquire \"drill\": it was revoked from first on n1");
    awaitText("#leases .holder", "second on n2");
    awaitText("#events", "\"drill\" expired: first on n1 reached the end of its TTL");
  }

  @Test
  void otherNodesNameAKillAndNeverAdviseCheckingTls() {
    String killed = follower("");
    List<String> others = NODES.stream().filter(id -> !id.equals(killed)).toList();
    recordTexts("#nodes");

    act("Kill", killed, "down");
    await("a node warns about the killed one")
        .atMost(PATIENCE)
        .until(() -> others.stream().anyMatch(id -> healthWarning(id).contains("TLS")));
    others.forEach(id -> awaitText(note(id), killed + " was killed."));
    browser.screenshot("killed-light");
    activate("Kill " + others.getFirst());
    awaitText(pill(others.getLast()), "unavailable");
    activate("Start " + killed);
    awaitText("#summary", "2 of 3 nodes serving");
    assertThat(recordedTexts()).contains("no quorum responds").doesNotContain("TLS");
  }

  @Test
  void openPageFollowsNewReportsAndASmallerCluster() throws IOException {
    Path runs = Files.createDirectories(temporary.resolve("runs"));
    int port;
    try (UpProcess larger =
        UpProcess.start(temporary, "--http=0", "--nodes=2", "--reports=" + runs)) {
      port = URI.create(larger.url()).getPort();
      browser.open(larger.url());
      awaitText("#latency .legend", "n2");

      Files.writeString(Files.createDirectory(runs.resolve("monday")).resolve("report.html"), "");

      awaitText("#reports", "monday");
      larger.terminate();
    }
    try (UpProcess smaller = UpProcess.start(temporary, "--http=" + port, "--nodes=1")) {
      awaitText("#summary", "of 1 nodes serving");
      assertThat(browser.text("#latency .legend")).contains("n1").doesNotContain("n2");
      assertThat(browser.text("#reports-card")).isEmpty();
      smaller.terminate();
    }
  }

  @Test
  void loadDisplacesNoOtherEvents() {
    String own = "\"before the load\" granted";
    acquire("before the load", "a", "n1", "1m", "0s");
    awaitText("#events", own);
    toggleLoadEvents();
    activate("Run a small load");
    awaitText("#events", "\"load-");
    browser.run("window.oldest = document.querySelector('#events li')");

    await("the oldest event of the load is dropped")
        .atMost(Duration.ofMinutes(2))
        .until(() -> Boolean.FALSE.equals(browser.run("return oldest.isConnected")));
    activate("Stop the load");
    awaitText("#load", "Run a small load");
    toggleLoadEvents();

    assertThat(browser.text("#events")).contains(own).doesNotContain("\"load-2\"");
    browser.open(url());
    awaitText("#events", own);
  }

  @Test
  void leaseOfARestartedNodeNamesTheEarlierProcessAndIsSaidToExpire() {
    hold("orphaned", "a", "n1", "2m");
    act("Kill", "n1", "down");
    activate("Start n1");
    awaitText("#summary", "3 of 3 nodes serving");
    await().atMost(PATIENCE).until(() -> isEnabled("Release orphaned"));

    activate("Release orphaned");

    try {
      awaitRefusal("n1 cannot release \"orphaned\"");
      assertThat(browser.text("#failed")).contains("will expire");
      assertThat(browser.text("#leases .holder")).isEqualTo("a on an earlier process of n1");
      acquire("orphaned", "a", "n1", "2m", "0s");
      awaitText(".answers", "did not acquire");
      assertThat(browser.text(".answers"))
          .contains("a acquired it through an earlier process of n1");
      browser.screenshot("left-to-expire-light");
    } finally {
      NodeClient node = NodeClient.of(nodeAddress());
      Long token = NodeClient.await(node.find("orphaned")).fencingToken();
      NodeClient.await(node.revoke("orphaned", token, "its holder was killed", true));
    }
  }

  @Test
  void pageSaysThatItsServerHasStopped() {
    try (UpProcess other = UpProcess.start(temporary, "--http", "0", "--nodes", "1")) {
      browser.open(other.url());
      awaitText("#summary", "1 of 1 nodes serving");
      hold("last", "a", "n1", "1m");

      other.terminateGroup();
    }

    await("the page has tried to reconnect")
        .atMost(PATIENCE)
        .until(() -> String.valueOf(browser.consoleMessages()).contains("CONNECTION_REFUSED"));
    browser.find("#filter").sendKeys("other");
    await("the diagnosis outlasts the page's limit for silence")
        .during(Duration.ofSeconds(5))
        .atMost(PATIENCE)
        .until(() -> browser.text("#link").equals("stopped"));
    browser.screenshot("stopped-light");
    // A node that shuts down may still release the lease.
    assertThat(browser.text("#lease-count"))
        .isEqualTo(
            browser.findAll("#leases tr").size()
                + " held; the new filter applies when `up` responds");
    assertThat(browser.text(pill("n1"))).isEqualTo("stopped");
    assertThat(browser.text("#summary")).contains("`up` has stopped");
    assertThat(browser.text("#nodes")).doesNotContain("serving", "unexpectedly", "Leader");
    assertThat(audit.lowContrasts()).isEmpty();
  }

  @Test
  void sixthTabAcquiresAndTheFirstContinuesOnAClick() {
    String first = browser.tab();
    try {
      for (int tab = 2; tab <= 6; tab++) {
        browser.openInNewTab(url());
        awaitText("#link", "live");
      }

      acquire("tabbed", "a", "n1", "1m", "0s");

      awaitText("#said", "a on n1 holds \"tabbed\"");
    } finally {
      browser.returnTo(first);
    }
    browser.screenshot("first-tab-light");
    browser.find("h1").click();
    awaitText("#link", "live");
    awaitText("#leases", "tabbed");
  }

  @Test
  void leaseNamedLikeThoseOfTheLoadIsShown() {
    hold("load-1", "load", "n1", "1m");
    awaitText("#events", "\"load-1\" granted to load on n1");
  }

  @Test
  void leaseNamedLikeThoseOfTheWorkersIsShown() {
    acquire("orders/x", "n1#1", "n1", "1m", "0s");

    try {
      awaitText("#leases", "orders/x");
      awaitText("#events", "\"orders/x\" granted to n1#1 on n1");
    } finally {
      NodeClient.await(NodeClient.of(nodeAddress()).release("orders/x", "n1#1"));
    }
  }

  /** Makes a double click whose second half meets another button, and expects one request. */
  private void doubleClick(String button, String successor, Runnable awaitSuccessor) {
    browser.run(
        """
        window.requests = 0;
        window.plainFetch ??= window.fetch;
        window.fetch = (...all) => (requests++, plainFetch(...all));
        """);
    Point at = browser.pointAt(browser.button(button));
    browser.click(at, 1);
    awaitSuccessor.run();
    await()
        .atMost(PATIENCE)
        .until(() -> browser.findAll("[aria-busy]").isEmpty() && isEnabled(successor));
    WebElement next = browser.button(successor);

    browser.click(browser.pointAt(next), 2);

    assertThat(browser.run("return requests")).as("the requests sent").isEqualTo(1L);
  }

  private void awaitRefusal(String text) {
    awaitText("#failed", text);
    awaitText("#events", "refused\n" + text);
  }

  private String healthWarning(String node) {
    HostPort address = HostPort.parse(browser.text(card(node) + " .address"));
    return NodeClient.of(address)
        .health()
        .handle((health, _) -> health == null ? "" : String.valueOf(health.warning()))
        .join();
  }

  private void toggleLoadEvents() {
    browser.find("#hide-load").sendKeys(Keys.SPACE);
  }

  private String eventsSince(String event) {
    String newestFirst = browser.text("#events");
    return newestFirst.substring(0, Math.max(0, newestFirst.indexOf(event)));
  }

  private static String note(String node) {
    return card(node) + " .why";
  }
}
