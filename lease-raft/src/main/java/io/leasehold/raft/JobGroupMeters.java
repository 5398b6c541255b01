package io.leasehold.raft;

import io.leasehold.group.JobGroup;
import io.leasehold.raft.internal.meters.RecipeKind;
import io.leasehold.raft.internal.meters.RecipeMeters;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;

/**
 * The meters of one {@link JobGroup}, with its name in the tag {@code group}. It works with any
 * provider; docs/metrics.md lists the meters. Spring Boot registers them by itself.
 *
 * <p>The series of failing keys are added and removed every ten seconds.
 */
public final class JobGroupMeters implements AutoCloseable {

  private final RecipeMeters<JobGroup> meters;

  private JobGroupMeters(RecipeMeters<JobGroup> meters) {
    this.meters = meters;
  }

  /**
   * Registers a group's meters until the result is closed.
   *
   * @param tags alternating keys and values, as for {@link PartitionMeters#register}
   */
  public static JobGroupMeters register(JobGroup group, MeterRegistry registry, String... tags) {
    return new JobGroupMeters(RecipeKind.GROUP.register(group, registry, Tags.of(tags)));
  }

  /** Removes the meters from the registry. */
  @Override
  public void close() {
    meters.close();
  }
}
