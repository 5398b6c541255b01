package io.leasehold.raft;

import io.leasehold.partition.Partitions;
import io.leasehold.raft.internal.meters.RecipeKind;
import io.leasehold.raft.internal.meters.RecipeMeters;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;

/**
 * The meters of one {@link Partitions} worker, tagged with its {@code group}. It works with any
 * provider; docs/metrics.md lists the meters. Spring Boot registers them by itself.
 *
 * <p>In a large new group, {@code unassigned} includes other workers' partitions until this worker
 * has read their owners. While a worker is stopped or not yet started, all its gauges except {@code
 * stopping} and {@code stuck} are 0.
 */
public final class PartitionMeters implements AutoCloseable {

  private final RecipeMeters<Partitions> meters;

  private PartitionMeters(RecipeMeters<Partitions> meters) {
    this.meters = meters;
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
    return new PartitionMeters(RecipeKind.WORKER.register(worker, registry, Tags.of(tags)));
  }

  /** Removes the meters from the registry. */
  @Override
  public void close() {
    meters.close();
  }
}
