package io.leasehold.harness.up;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.harness.Browser;
import io.leasehold.server.HostPort;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.WebElement;

/** Opens the page of {@code up} in a real browser. The tests of a class share one cluster. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class PageTestBase {

  /** A busy machine needs this long to restart a node. */
  static final Duration PATIENCE = Duration.ofMinutes(1);

  static final List<String> NODES = List.of("n1", "n2", "n3");

  Path temporary;
  @AutoClose Browser browser;
  PageAudit audit;
  UpProcess up;

  @BeforeAll
  void start(@TempDir Path directory) throws IOException {
    temporary = directory;
    browser = Browser.start();
    audit = new PageAudit(browser);
    up = UpProcess.start(temporary, "--http", "0");
  }

  @AfterAll
  void stop() {

    if (up != null) {
      up.terminate();
    }
  }

  String url() {
    return up.url();
  }

  /** Restores the cluster first, however the previous test has left it. */
  @BeforeEach
  void open() {
    browser.width(1280);
    browser.colors("light");
    browser.open(url());
    await("all nodes serve")
        .atMost(PATIENCE)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(500))
        .until(() -> {
          click("^(Start|Resume|Heal)");
          return browser.text("#summary").contains("3 of 3 nodes serving");
        });
    await("the previous test's leases, which load after the summary, are released")
        .atMost(PATIENCE)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(500))
        .until(() -> {
          click("^Release");
          return browser.text("#no-leases").contains("No other leases");
        });
    List<String> unusedMessages = browser.consoleMessages();
  }

  private void click(String texts) {
    browser.run(
        """
        for (const button of document.querySelectorAll('article button, #leases button')) {
          if (new RegExp('%s').test(button.textContent)) button.click();
        }
        """
            .formatted(texts));
  }

  /**
   * Waits until the page shows the expected number of partitions per owner, and each owner has its
   * own colour.
   */
  void awaitShares(Map<String, Long> expected) {
    String script =
        """
        return [...document.querySelectorAll('#partitions li')].map(
            (tile) => [tile.querySelector('b').innerText, getComputedStyle(tile).backgroundColor]);
        """;
    await()
        .atMost(PATIENCE)
        .pollInterval(Duration.ofMillis(100))
        .untilAsserted(() -> {
          List<List<?>> tiles =
              ((List<?>) requireNonNull(browser.run(script)))
                  .stream().<List<?>>map(tile -> (List<?>) tile).toList();
          Map<String, Long> shares =
              tiles.stream().collect(groupingBy(tile -> tile.get(0).toString(), counting()));
          assertThat(shares).isEqualTo(expected);
          assertThat(tiles.stream().distinct().map(tile -> tile.get(1).toString()))
              .hasSize(expected.size())
              .doesNotHaveDuplicates();
        });
  }

  void acquire(String lease, String owner, String node, String ttl, String wait) {
    browser.find("#acquire option[value=" + node + "]").click();
    fill("name", lease);
    fill("owner", owner);
    fill("ttl", ttl);
    fill("wait", wait);
    activate("Acquire");
  }

  /** Acquires a free lease, and waits until the page shows its holder. */
  void hold(String lease, String owner, String node, String ttl) {
    acquire(lease, owner, node, ttl, "0s");
    awaitText("#said", owner + " on " + node + " holds \"" + lease + "\"");
    awaitText("#leases", lease);
  }

  /** Applies an action such as "Kill" to a node, and waits until the page shows this state. */
  void act(String action, String node, String state) {
    activate(action + " " + node);
    awaitText(pill(node), state);
  }

  static String pill(String node) {
    return card(node) + " .pill";
  }

  static String card(String node) {
    return "article[aria-labelledby='node-" + node + "']";
  }

  /** Uses the keyboard, because a pointer misses a button that a live update has just moved. */
  void activate(String button) {
    browser.button(button).sendKeys(Keys.SPACE);
  }

  boolean isEnabled(String button) {
    return !"true".equals(browser.button(button).getDomAttribute("aria-disabled"));
  }

  private void fill(String field, String text) {
    WebElement input = browser.find("#acquire [name=" + field + "]");
    input.clear();
    input.sendKeys(text);
  }

  String follower(String other) {
    return browser.findAll("article").stream()
        .filter(node -> node.getText().contains("Follower"))
        .map(node -> node.findElement(By.tagName("h3")).getText())
        .filter(id -> !id.equals(other))
        .findFirst()
        .orElseThrow();
  }

  /** Returns the HTTP address of the first node on the page. */
  HostPort nodeAddress() {
    Object address = browser.run("return document.querySelector('article .address').textContent");
    return HostPort.parse(String.valueOf(address));
  }

  /** Records every text that an element has from now on, however briefly. */
  void recordTexts(String css) {
    browser.run(
        """
        const element = document.querySelector(arguments[0]);
        window.shown = new Set();
        new MutationObserver(() => shown.add(element.textContent))
            .observe(element, { childList: true, subtree: true });
        """,
        css);
  }

  String recordedTexts() {
    return String.valueOf(browser.run("return [...shown].join()"));
  }

  void awaitText(String css, String text) {
    await("\"" + text + "\" in " + css)
        .atMost(PATIENCE)
        .pollInterval(Duration.ofMillis(100))
        .until(() -> browser.text(css).contains(text));
  }
}
