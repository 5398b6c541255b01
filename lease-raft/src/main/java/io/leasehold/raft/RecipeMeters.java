package io.leasehold.raft;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;

/** The meters of one recipe instance, which share a prefix and tags and are removed together. */
final class RecipeMeters {

  private final MeterRegistry registry;
  private final String prefix;
  private final Tags tags;
  private final List<Meter> meters = new ArrayList<>();

  RecipeMeters(MeterRegistry registry, String prefix, Tags tags) {
    this.registry = registry;
    this.prefix = prefix;
    this.tags = tags;
  }

  void gauge(String name, String description, Supplier<Number> value) {
    meters.add(
        Gauge.builder(prefix + name, value).description(description).tags(tags).register(registry));
  }

  /** Registers a counter. Micrometer refers to its source only weakly. */
  <T> void counter(String name, String description, T source, ToDoubleFunction<T> count) {
    meters.add(
        FunctionCounter.builder(prefix + name, source, count)
            .description(description)
            .tags(tags)
            .register(registry));
  }

  /** Registers a gauge in seconds since 1970, which is 0 without a time. */
  void timestamp(String name, String description, Supplier<Optional<Instant>> time) {
    meters.add(
        Gauge.builder(
                prefix + name, () -> time.get().map(it -> it.toEpochMilli() / 1e3).orElse(0.0))
            .baseUnit("seconds")
            .description(description)
            .tags(tags)
            .register(registry));
  }

  /** Registers a timer. Micrometer refers to its source only weakly. */
  <T> void timer(
      String name,
      String description,
      T source,
      ToLongFunction<T> count,
      Function<T, Duration> total) {
    meters.add(
        FunctionTimer.builder(
                prefix + name,
                source,
                count,
                it -> (double) total.apply(it).toNanos(),
                TimeUnit.NANOSECONDS)
            .description(description)
            .tags(tags)
            .register(registry));
  }

  void remove() {
    meters.forEach(registry::remove);
  }
}
