package io.leasehold.raft;

import io.leasehold.partition.PartitionStatistics;
import io.leasehold.partition.Partitions;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/**
 * The meters of one {@link Partitions} worker, tagged with its {@code group}. It works with any
 * provider; docs/metrics.md lists the meters. Spring Boot registers them for each such bean that is
 * created at startup.
 */
public final class PartitionMeters implements AutoCloseable {

  private static final String PREFIX = "leasehold.partitions.";

  private final MeterRegistry registry;
  private final Tags tags;
  private final List<Meter> meters = new ArrayList<>();

  private PartitionMeters(Partitions worker, MeterRegistry registry, Tags tags) {
    this.registry = registry;
    this.tags = tags.and("group", worker.name());
    PartitionStatistics statistics = worker.statistics();
    gauge("owned", "Partitions whose task runs on this worker", () -> worker.owned().size());
    gauge("stopping", "Cancelled tasks that have not stopped yet", statistics::stopping);
    gauge("unassigned", "Partitions that no worker holds", () -> worker.unassigned().size());
    gauge("workers", "Workers in the group", statistics::workers);
    counter("starts", "Task starts on this worker", statistics, PartitionStatistics::taskStarts);
    counter(
        "failures",
        "Tasks that threw without being cancelled",
        statistics,
        PartitionStatistics::taskFailures);
  }

  /**
   * Registers a worker's meters until the result is closed.
   *
   * @param tags alternating keys and values; needed if one registry has several workers of a group
   */
  public static PartitionMeters register(
      Partitions worker, MeterRegistry registry, String... tags) {
    return new PartitionMeters(worker, registry, Tags.of(tags));
  }

  private void gauge(String name, String description, Supplier<Number> value) {
    meters.add(
        Gauge.builder(PREFIX + name, value).description(description).tags(tags).register(registry));
  }

  private void counter(
      String name,
      String description,
      PartitionStatistics source,
      ToDoubleFunction<PartitionStatistics> count) {
    meters.add(
        FunctionCounter.builder(PREFIX + name, source, count)
            .description(description)
            .tags(tags)
            .register(registry));
  }

  /** Removes the meters from the registry. */
  @Override
  public void close() {
    meters.forEach(registry::remove);
  }
}
