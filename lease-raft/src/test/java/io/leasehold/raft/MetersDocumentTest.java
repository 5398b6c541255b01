package io.leasehold.raft;

import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.LeaseSettings;
import io.leasehold.group.JobGroup;
import io.leasehold.group.Schedule;
import io.leasehold.memory.InMemoryCluster;
import io.leasehold.partition.Partitions;
import io.leasehold.raft.internal.meters.IdentityMeters;
import io.leasehold.raft.internal.meters.NodeMeter;
import io.leasehold.raft.internal.meters.NodeMeters;
import io.leasehold.singleton.Singleton;
import io.leasehold.store.config.ClientPortConfig;
import io.leasehold.store.core.Limits;
import io.leasehold.store.core.StoreState;
import io.leasehold.store.member.port.admission.Accounts;
import io.leasehold.time.VirtualTime;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The table in metrics.md lists exactly the meters that a node exports. */
final class MetersDocumentTest {

  private static final Path DOCUMENT = Path.of("..", "docs", "metrics.md");

  /** Meters with this prefix are checked by the tests under cluster-harness. */
  private static final String HARNESS = "leasehold.http.";

  private static final String PARTITIONS = "leasehold.partitions.";
  private static final String SINGLETON = "leasehold.singleton.";
  private static final String GROUP = "leasehold.group.";

  private final MeterRegistry registry = new SimpleMeterRegistry();

  /**
   * A row of the table.
   *
   * @param tags the sorted tags, without those that all meters have
   */
  private record Row(String name, String kind, String unit, List<String> tags, String description) {

    static Row of(String line) {
      String[] cells = line.split(" *\\| *");
      return new Row(
          cells[1].replace("`", ""),
          cells[2],
          cells[3].replace("-", ""),
          tags(cells[4].replace("-", "")),
          cells[5]);
    }

    private static List<String> tags(String text) {
      return Arrays.stream(text.split(", ")).filter(tag -> !tag.isEmpty()).sorted().toList();
    }

    static Row of(Meter meter) {
      Meter.Id id = meter.getId();
      String kind =
          switch (id.getType()) {
            case TIMER -> "timer";
            case DISTRIBUTION_SUMMARY -> "summary";
            case COUNTER -> "counter";
            case GAUGE -> "gauge";
            case LONG_TASK_TIMER, OTHER -> id.getType().name();
          };
      return new Row(
          id.getName(),
          kind,
          kind.equals("timer") ? "seconds" : Optional.ofNullable(id.getBaseUnit()).orElse(""),
          id.getTags().stream()
              .map(Tag::getKey)
              .filter(key -> !List.of("cluster", "node").contains(key))
              .sorted()
              .toList(),
          String.valueOf(id.getDescription()));
    }
  }

  private static List<Row> documented() throws IOException {
    return rows().stream()
        .filter(row -> Stream.of(PARTITIONS, SINGLETON, GROUP).noneMatch(row.name()::startsWith))
        .toList();
  }

  private static List<Row> rows() throws IOException {
    try (Stream<String> lines = Files.lines(DOCUMENT)) {
      return lines
          .filter(line -> line.startsWith("| `leasehold.") && !line.contains(HARNESS))
          .map(Row::of)
          .toList();
    }
  }

  @Test
  void tableListsEveryMeterInDeclarationOrder() throws IOException {
    assertThat(documented())
        .map(Row::name)
        .containsExactlyElementsOf(
            Arrays.stream(NodeMeter.values()).map(NodeMeter::meterName).toList());
  }

  @Test
  void partitionWorkerExportsTheDocumentedMetersUntilTheyAreClosed() throws IOException {
    VirtualTime time = new VirtualTime();
    try (InMemoryCluster cluster = InMemoryCluster.onVirtualTime(time)) {
      LeaseSettings settings = LeaseSettings.of("orders", "a", Duration.ofSeconds(10));
      Partitions worker =
          Partitions.builder(cluster.node("a"), settings, 9)
              .maxPerWorker(5)
              .timer(time)
              .startAsync(context -> {
                if (context.partition() < 2) {
                  throw new IOException("planned");
                }
                CompletableFuture<Void> ended = new CompletableFuture<>();
                context.onCancel(() -> ended.complete(null));
                return ended;
              });
      PartitionMeters meters = PartitionMeters.register(worker, registry);
      time.advance(Duration.ofSeconds(1));

      assertThat(registry.getMeters().stream().map(Row::of))
          .containsExactlyInAnyOrderElementsOf(
              rows().stream().filter(row -> row.name().startsWith(PARTITIONS)).toList());
      assertThat(List.of("owned", "stopping", "unassigned", "workers", "starts", "failures"))
          .map(name -> registry.get(PARTITIONS + name).tag("group", "orders").meter())
          .map(meter -> meter.measure().iterator().next().getValue())
          .containsExactly(3.0, 0.0, 6.0, 1.0, 5.0, 2.0);
      meters.close();
      assertThat(registry.getMeters()).isEmpty();
    }
  }

  @Test
  void singletonExportsTheDocumentedMetersUntilTheyAreClosed() throws IOException {
    try (InMemoryCluster cluster = InMemoryCluster.onVirtualTime(new VirtualTime())) {
      LeaseSettings settings = LeaseSettings.of("poller", "a", Duration.ofSeconds(10));
      Singleton singleton =
          Singleton.builder(cluster.node("a"), settings).every(Duration.ofHours(1)).build(_ -> {});
      SingletonMeters meters = SingletonMeters.register(singleton, registry);
      singleton.close();

      assertThat(registry.getMeters().stream().map(Row::of))
          .isNotEmpty()
          .containsExactlyInAnyOrderElementsOf(
              rows().stream().filter(row -> row.name().startsWith(SINGLETON)).toList());
      meters.close();
      assertThat(registry.getMeters()).isEmpty();
    }
  }

  @Test
  void jobGroupExportsTheDocumentedMetersUntilTheyAreClosed() throws IOException {
    VirtualTime time = new VirtualTime();
    try (InMemoryCluster cluster = InMemoryCluster.onVirtualTime(time)) {
      LeaseSettings settings = LeaseSettings.of("report", "a", Duration.ofSeconds(10));
      JobGroup group =
          JobGroup.builder(cluster.node("a"), settings, () -> List.of("twice", "twice"), key -> key)
              .schedule(_ -> Schedule.every(Duration.ofHours(1)))
              .start((_, _) -> {});
      JobGroupMeters meters = JobGroupMeters.register(group, registry);
      time.advance(Duration.ofSeconds(10));

      assertThat(registry.getMeters().stream().map(Row::of))
          .containsExactlyInAnyOrderElementsOf(
              rows().stream().filter(row -> row.name().startsWith(GROUP)).toList());
      meters.close();
      assertThat(registry.getMeters()).isEmpty();
    }
  }

  @Test
  void nodeExportsExactlyTheDocumentedMeters() throws IOException {
    new ClientFixture(
        Limits.DEFAULT, store -> NodeMeters.open(registry, "shop", store, () -> 0, false).holder());

    Accounts accounts = new Accounts(ClientPortConfig.CLOSED, () -> StoreState.INITIAL);
    var _ = new IdentityMeters(registry, "shop", "n1", accounts.report());

    Set<Row> exported = registry.getMeters().stream().map(Row::of).collect(toSet());
    assertThat(exported).containsExactlyInAnyOrderElementsOf(documented());
    assertThat(registry.getMeters())
        .allSatisfy(meter -> {
          assertThat(meter.getId().getTag("cluster")).isEqualTo("shop");
          assertThat(meter.getId().getTag("node")).isEqualTo("n1");
        });
  }
}
