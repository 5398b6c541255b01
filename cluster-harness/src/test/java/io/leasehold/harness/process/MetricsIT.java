package io.leasehold.harness.process;

import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.server.client.NodeCallException;
import io.leasehold.server.client.NodeClient;
import io.leasehold.server.wire.HealthView;
import io.leasehold.server.wire.StatusView;
import io.micrometer.core.instrument.Meter;
import io.micrometer.prometheusmetrics.PrometheusNamingConvention;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Compares the metrics of three running nodes with metrics.md, the dashboard and the alerts. */
final class MetricsIT {

  private static final Path DOCS = Path.of("..", "docs");
  private static final Duration TTL = Duration.ofSeconds(10);

  /** Exceeds the time after which members report a peer as unresponsive. */
  private static final Duration DETECTION_TIMEOUT = Duration.ofSeconds(40);

  @TempDir static Path folder;
  @AutoClose private static LocalCluster cluster;

  @BeforeAll
  static void start() {
    cluster = LocalCluster.start(folder, 3);
  }

  private String metrics(String node) {
    return cluster.http(node).get("/metrics").join().body();
  }

  /**
   * Returns the type of each exported metric family. A summary includes its {@code _max} series.
   */
  private static Map<String, String> families(String metrics) {
    Map<String, String> types = new TreeMap<>();
    found("(?m)^# TYPE (\\S+) (\\S+)$", metrics)
        .forEach(line -> types.put(line.group(1), line.group(2)));
    List<String> summaries =
        types.keySet().stream().filter(name -> "summary".equals(types.get(name))).toList();
    summaries.forEach(name -> types.remove(name + "_max"));
    return types;
  }

  /** Returns the documented families of the recipes, or else those of a node. */
  private static Map<String, String> documented(boolean ofRecipes) throws IOException {
    PrometheusNamingConvention naming = new PrometheusNamingConvention();
    return found(
            "(?m)^\\| `(leasehold\\.[^`]+)` \\| (\\w+) \\| ([\\w-]+) \\|",
            Files.readString(DOCS.resolve("metrics.md")))
        .stream()
        .filter(row ->
            row.group(1).matches("leasehold[.](partitions|singleton|group)[.].*") == ofRecipes)
        .collect(
            toMap(
                row -> {
                  String unit = row.group(3).equals("-") ? null : row.group(3);
                  String name = naming.name(row.group(1), type(row.group(2)), unit);
                  boolean counter = row.group(2).equals("counter") && !name.endsWith("_total");
                  return counter ? name + "_total" : name;
                },
                row -> row.group(2).equals("timer") ? "summary" : row.group(2)));
  }

  private static Meter.Type type(String kind) {
    return switch (kind) {
      case "timer" -> Meter.Type.TIMER;
      case "summary" -> Meter.Type.DISTRIBUTION_SUMMARY;
      case "counter" -> Meter.Type.COUNTER;
      default -> Meter.Type.GAUGE;
    };
  }

  private static List<MatchResult> found(String regex, String text) {
    return Pattern.compile(regex).matcher(text).results().toList();
  }

  @Test
  void exportedMetricsMatchTheDocumentedOnes() throws IOException {
    for (String node : cluster.ids()) {
      Map<String, String> exported = families(metrics(node));
      exported.keySet().removeIf(name -> !name.startsWith("leasehold_"));

      assertThat(exported).isEqualTo(documented(false));
    }
  }

  @Test
  void dashboardAndAlertsQueryOnlyExportedMetrics() throws IOException {
    NodeClient.await(cluster.client("n1").acquire("printer", "a", TTL, Duration.ZERO, false));
    String exported = "";
    for (String node : cluster.ids()) {
      exported += metrics(node);
    }
    Set<String> series = new TreeSet<>();
    found("(?m)^([a-z]\\w*)[{ ]", exported).forEach(line -> series.add(line.group(1)));

    Set<String> queried =
        new TreeSet<>(metricNames(Files.readString(DOCS.resolve("prometheus-alerts.yml"))));
    for (String expression : expressions()) {
      queried.addAll(metricNames(expression));
    }

    // MetersDocumentTest checks that the recipes export their documented metrics.
    series.addAll(documented(true).keySet());
    queried.remove("leasehold_remote_connected"); // only clients export it; see RemoteLeasesIT

    assertThat(queried).hasSizeGreaterThan(30);
    assertThat(series).containsAll(queried);
  }

  /** Returns the metric names in a PromQL expression or other text. */
  private static Set<String> metricNames(String text) {
    Set<String> names = new TreeSet<>();
    found("\\b((?:leasehold|ratis|jvm|process|system)_\\w+)", text)
        .forEach(name -> names.add(name.group(1)));
    return names;
  }

  private static List<String> expressions() throws IOException {
    JsonNode dashboard =
        new ObjectMapper().readTree(DOCS.resolve("grafana-dashboard.json").toFile());
    List<String> expressions = dashboard.findValuesAsString("expr");
    expressions.addAll(dashboard.findValuesAsString("definition"));
    assertThat(expressions).hasSizeGreaterThan(20);
    return expressions;
  }

  @Test
  void everyAlertHasASeveritySummaryAndRemedy() throws IOException {
    String alerts = Files.readString(DOCS.resolve("prometheus-alerts.yml"));
    int rules = found("(?m)^      - alert: Leasehold\\w+$", alerts).size();

    assertThat(rules).isGreaterThanOrEqualTo(5);
    for (String part :
        List.of(
            "expr: .", "  severity: (?:warning|critical)", "  summary: \"", "  remedy: \".{60}")) {
      assertThat(found("(?m)^        " + part, alerts)).as(part).hasSize(rules);
    }
  }

  @Test
  void pausedMemberIsReportedAsUnresponsiveByItsPeers() {
    String leader = cluster.leader();
    String paused = leader.equals("n3") ? "n2" : "n3";
    List<String> others = cluster.ids().stream().filter(id -> !id.equals(paused)).toList();
    others.forEach(node -> awaitState(node, "READY"));

    cluster.process(paused).pause();
    try {
      for (String node : others) {
        HealthView health = awaitState(node, "DEGRADED");
        assertThat(health.healthy()).isTrue();
        assertThat(health.warning()).startsWith("member " + paused + " has not responded for ");
        assertThat(NodeClient.await(cluster.client(node).status()).members())
            .filteredOn(member -> member.warning() != null)
            .extracting(StatusView.MemberView::id)
            .containsExactly(paused);
      }
    } finally {
      cluster.process(paused).resume();
    }

    others.forEach(node -> awaitState(node, "READY"));
  }

  private HealthView awaitState(String node, String state) {
    return await(node + " is " + state)
        .atMost(DETECTION_TIMEOUT)
        .ignoreExceptionsInstanceOf(NodeCallException.class) // thrown during a leader change
        .until(
            () -> NodeClient.await(cluster.client(node).health()),
            health -> health.state().equals(state));
  }
}
