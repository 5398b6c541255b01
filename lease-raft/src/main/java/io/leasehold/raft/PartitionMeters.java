package io.leasehold.raft;

import io.leasehold.partition.Partitions;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.util.function.Supplier;

/**
 * The meters of one {@link Partitions} worker, tagged with its {@code group}. It works with any
 * provider; docs/metrics.md lists the meters. Spring Boot registers them for each such bean that is
 * created at startup.
 *
 * <p>In a large new group, {@code unassigned} includes other workers' partitions until this worker
 * has read their owners. While a worker is stopped or not yet started, all its gauges except {@code
 * stopping} and {@code stuck} are 0.
 */
public final class PartitionMeters implements AutoCloseable {

  private static final String PREFIX = "leasehold.partitions.";

  private final Partitions worker;
  private final RecipeMeters meters;

  private PartitionMeters(Partitions worker, MeterRegistry registry, Tags tags) {
    this.worker = worker;
    this.meters = new RecipeMeters(registry, PREFIX, Tags.of("group", worker.name()).and(tags));
    meters.gauge("owned", "Partitions whose task runs on this worker", () -> worker.owned().size());
    meters.gauge(
        "stopping",
        "Cancelled tasks that have not stopped yet",
        () -> worker.statistics().stopping());
    meters.gauge(
        "stuck",
        "Cancelled tasks that are still running after a TTL",
        () -> worker.statistics().stuck().size());
    whileRunning(
        "failing",
        "Partitions whose task keeps failing on this worker",
        () -> worker.statistics().failing().size());
    whileRunning(
        "backing.off",
        "1 while this worker has lowered its share because its tasks fail",
        () -> worker.statistics().backingOff() ? 1 : 0);
    whileRunning("unassigned", "Partitions that no worker holds", () -> worker.unassigned().size());
    whileRunning(
        "unowned",
        "Partitions that have been free for a TTL",
        () -> worker.statistics().unowned().size());
    whileRunning("workers", "Workers in the group", () -> worker.statistics().workers());
    meters.counter(
        "starts",
        "Task starts on this worker",
        worker,
        it -> (double) it.statistics().taskStarts());
    meters.counter(
        "failures",
        "Tasks that threw without being cancelled",
        worker,
        it -> (double) it.statistics().taskFailures());
  }

  /**
   * Registers a worker's meters until the result is closed.
   *
   * @param tags alternating keys and values. If one registry has several workers of a name, give
   *     each its own value for {@code group}. Before Micrometer 1.17, Prometheus needs any other
   *     key on all of the registry's workers.
   */
  public static PartitionMeters register(
      Partitions worker, MeterRegistry registry, String... tags) {
    return new PartitionMeters(worker, registry, Tags.of(tags));
  }

  /**
   * Registers a gauge that reads 0 unless the worker is running, because the worker's view of the
   * group is otherwise empty or stale.
   */
  private void whileRunning(String name, String description, Supplier<Number> value) {
    meters.gauge(name, description, () -> worker.isStarted() ? value.get() : 0);
  }

  /** Removes the meters from the registry. */
  @Override
  public void close() {
    meters.remove();
  }
}
