package io.leasehold.raft;

import io.leasehold.singleton.Singleton;
import io.leasehold.singleton.SingletonStatistics;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.util.function.BooleanSupplier;

/**
 * The meters of one {@link Singleton}, with its lease's name in the tag {@code singleton}. It works
 * with any provider; docs/metrics.md lists the meters. Spring Boot registers them for each such
 * bean that is created at startup.
 *
 * <p>Closing this object removes the meters. Closing only the singleton keeps them, so that a stuck
 * task stays visible. While a singleton is stopped, closed or not yet started, its gauges are 0,
 * except for {@code last.success} and those of a task that has not ended yet.
 *
 * <p>The gauge {@code waiting} includes the time in which the store is unavailable or the provider
 * is closed, but not a {@code stepDown} cooldown or the retry interval after a task.
 */
public final class SingletonMeters implements AutoCloseable {

  private static final String PREFIX = "leasehold.singleton.";

  private final RecipeMeters meters;

  private SingletonMeters(Singleton singleton, MeterRegistry registry, Tags tags) {
    this.meters =
        new RecipeMeters(registry, PREFIX, Tags.of("singleton", singleton.name()).and(tags));
    SingletonStatistics statistics = singleton.statistics();
    flag("started", "1 while the singleton is started on this instance", singleton::isStarted);
    flag(
        "running",
        "1 while the task runs on this instance and is not cancelled",
        () -> singleton.fencingToken().isPresent());
    flag(
        "waiting",
        "1 while this instance would start the task if it had the lease",
        statistics::waiting);
    flag("stuck", "1 while a cancelled task is still running after a TTL", statistics::stuck);
    flag("failing", "1 while the task keeps failing on this instance", statistics::failing);
    meters.counter(
        "starts",
        "Task starts on this instance",
        singleton,
        it -> (double) it.statistics().taskStarts());
    meters.counter(
        "failures",
        "Tasks that threw without being cancelled, or timed out",
        singleton,
        it -> (double) it.statistics().taskFailures());
    if (statistics.scheduled()) {
      meters.timestamp(
          "last.success",
          "End of the job's last successful run on this instance",
          statistics::lastSuccess);
      meters.timestamp("next.tick", "The job's next scheduled time", statistics::nextTick);
      meters.timestamp(
          "running.tick",
          "Scheduled time of the tick that is running on this instance",
          statistics::runningTick);
      meters.timer(
          "runs",
          "The job's finished runs on this instance, with any result",
          singleton,
          it -> it.statistics().finishedRuns(),
          it -> it.statistics().totalRunTime());
    }
  }

  /**
   * Registers a singleton's meters until the result is closed. Closing the singleton does not
   * remove them, so that a task that does not stop stays visible.
   *
   * @param tags alternating keys and values. If one registry has several singletons of a name, give
   *     each its own value for {@code singleton}. Before Micrometer 1.17, Prometheus needs any
   *     other key on all of the registry's singletons.
   */
  public static SingletonMeters register(
      Singleton singleton, MeterRegistry registry, String... tags) {
    return new SingletonMeters(singleton, registry, Tags.of(tags));
  }

  private void flag(String name, String description, BooleanSupplier value) {
    meters.gauge(name, description, () -> value.getAsBoolean() ? 1 : 0);
  }

  /** Removes the meters from the registry. */
  @Override
  public void close() {
    meters.remove();
  }
}
