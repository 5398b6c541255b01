package io.leasehold.raft;

import io.leasehold.raft.internal.meters.RecipeKind;
import io.leasehold.raft.internal.meters.RecipeMeters;
import io.leasehold.singleton.Singleton;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;

/**
 * The meters of one {@link Singleton}, with its lease's name in the tag {@code singleton}. It works
 * with any provider; docs/metrics.md lists the meters. Spring Boot registers them by itself.
 *
 * <p>Closing this object removes the meters. Closing only the singleton keeps them, so that a stuck
 * task stays visible. While a singleton is stopped, closed or not yet started, its gauges are 0,
 * except for {@code last.success} and those of a task that has not ended yet.
 *
 * <p>The gauge {@code waiting} includes the time in which the store is unavailable or the provider
 * is closed, but not a {@code stepDown} cooldown or the retry interval after a task.
 *
 * <p>In Spring, a recipe that starts at run time has meters until it has stopped. It lacks {@code
 * started}, {@code waiting}, {@code next.tick}, {@code workers} and {@code keys}, and so the alerts
 * about an absence. For those, register it before its start. Do not register short-lived names.
 *
 * <p>The first 100 such names have their own series, and later ones share {@code (others)}, except
 * for up to 100 failing ones. That series has the sum of its recipes' counts and flags, the oldest
 * of their pauses, and the maximum of their other times and missed ticks.
 */
public final class SingletonMeters implements AutoCloseable {

  private final RecipeMeters<Singleton> meters;

  private SingletonMeters(RecipeMeters<Singleton> meters) {
    this.meters = meters;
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
    return new SingletonMeters(RecipeKind.SINGLETON.register(singleton, registry, Tags.of(tags)));
  }

  /** Removes the meters from the registry. */
  @Override
  public void close() {
    meters.close();
  }
}
