package io.leasehold.raft.internal.meters;

import io.leasehold.Subscription;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * Meters that share a prefix and tags, and are removed together. They report one recipe, or the sum
 * of a changing set of recipes. Thread-safe.
 */
public final class RecipeMeters<T> implements AutoCloseable {

  private final MeterRegistry registry;
  private final String prefix;
  private final Tags tags;
  private final List<Meter> meters = new CopyOnWriteArrayList<>();
  private final List<Total> totals = new CopyOnWriteArrayList<>();
  private final Map<Object, T> recipes = new HashMap<>();
  private final Object firstKey = new Object();

  RecipeMeters(MeterRegistry registry, String prefix, Tags tags, T first) {
    this.registry = registry;
    this.prefix = prefix;
    this.tags = tags;
    recipes.put(firstKey, first);
  }

  /** Returns the subscription of the recipe with which these meters were created. */
  public Subscription first() {
    return () -> remove(firstKey);
  }

  /** Includes another recipe until the result is closed. Counters do not jump at either time. */
  public synchronized Subscription add(T recipe) {
    Object key = new Object();
    recipes.put(key, recipe);
    totals.forEach(total -> total.offset.addAndGet(-total.count.applyAsLong(recipe)));
    return () -> remove(key);
  }

  private synchronized void remove(Object key) {
    T recipe = recipes.remove(key);
    if (recipe != null) {
      totals.forEach(total -> total.offset.addAndGet(total.count.applyAsLong(recipe)));
    }
  }

  public synchronized boolean isEmpty() {
    return recipes.isEmpty();
  }

  private synchronized List<T> recipes() {
    return new ArrayList<>(recipes.values());
  }

  void gauge(String name, String description, ToLongFunction<T> value) {
    meters.add(
        Gauge.builder(prefix + name, () -> recipes().stream().mapToLong(value).sum())
            .description(description)
            .tags(tags)
            .register(registry));
  }

  void flag(String name, String description, Predicate<T> value) {
    gauge(name, description, recipe -> value.test(recipe) ? 1 : 0);
  }

  void counter(String name, String description, ToLongFunction<T> count) {
    meters.add(
        FunctionCounter.builder(prefix + name, total(count), it -> (double) it.get())
            .description(description)
            .tags(tags)
            .register(registry));
  }

  /** Registers a gauge of the latest time in seconds since 1970, which is 0 without a time. */
  void timestamp(String name, String description, Function<T, Optional<Instant>> time) {
    ToLongFunction<T> millis = recipe -> time.apply(recipe).map(Instant::toEpochMilli).orElse(0L);
    meters.add(
        Gauge.builder(
                prefix + name, () -> recipes().stream().mapToLong(millis).max().orElse(0) / 1e3)
            .baseUnit("seconds")
            .description(description)
            .tags(tags)
            .register(registry));
  }

  void timer(String name, String description, ToLongFunction<T> count, Function<T, Duration> time) {
    Total nanos = total(recipe -> time.apply(recipe).toNanos());
    meters.add(
        FunctionTimer.builder(
                prefix + name,
                total(count),
                Total::get,
                _ -> (double) nanos.get(),
                TimeUnit.NANOSECONDS)
            .description(description)
            .tags(tags)
            .register(registry));
  }

  /**
   * Micrometer refers to a total only weakly, but to the gauges, and so to this object, strongly.
   */
  private Total total(ToLongFunction<T> count) {
    Total total = new Total(count);
    totals.add(total);
    return total;
  }

  @Override
  public void close() {
    meters.forEach(registry::remove);
  }

  private final class Total {
    private final ToLongFunction<T> count;
    private final AtomicLong offset = new AtomicLong();

    Total(ToLongFunction<T> count) {
      this.count = count;
    }

    long get() {
      synchronized (RecipeMeters.this) {
        return offset.get() + recipes.values().stream().mapToLong(count).sum();
      }
    }
  }
}
