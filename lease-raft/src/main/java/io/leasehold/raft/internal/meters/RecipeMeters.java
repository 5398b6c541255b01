package io.leasehold.raft.internal.meters;

import io.leasehold.Subscription;
import io.leasehold.internal.time.Periodic;
import io.leasehold.internal.time.TimerUse;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Meters that share a prefix and tags, and are removed together. They report one recipe, or the sum
 * of a changing set of recipes. Registering a meter again has no effect. Thread-safe.
 */
public final class RecipeMeters<T> implements AutoCloseable {

  /** How often series that come and go are brought up to date. */
  static final Duration REVIEW_INTERVAL = Duration.ofSeconds(10);

  private final MeterRegistry registry;
  private final String prefix;
  private final Tags tags;
  private final Map<String, Meter> meters = new ConcurrentHashMap<>();
  private final Map<String, ValueFlags> valueFlags = new ConcurrentHashMap<>();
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
    gauge(name, description, null, () -> recipes().stream().mapToLong(value).sum());
  }

  void flag(String name, String description, Predicate<T> value) {
    gauge(name, description, recipe -> value.test(recipe) ? 1 : 0);
  }

  /** Registers a gauge of the greatest value, so that a threshold applies to each recipe. */
  void max(String name, String description, @Nullable String unit, ToDoubleFunction<T> value) {
    gauge(name, description, unit, () -> recipes().stream().mapToDouble(value).max().orElse(0));
  }

  /** Registers a gauge of the latest time in seconds since 1970, which is 0 without a time. */
  void timestamp(String name, String description, Function<T, Optional<Instant>> time) {
    max(
        name,
        description,
        "seconds",
        it -> time.apply(it).map(Instant::toEpochMilli).orElse(0L) / 1e3);
  }

  /** Like {@link #timestamp}, for the earliest time. */
  void earliest(String name, String description, Function<T, Stream<Instant>> times) {
    gauge(
        name,
        description,
        "seconds",
        () ->
            recipes().stream().flatMap(times).mapToLong(Instant::toEpochMilli).min().orElse(0)
                / 1e3);
  }

  /** Registers a series of 1 for each current value of a further tag. */
  void flagPerValue(
      String name,
      String description,
      String tag,
      Function<T, Stream<String>> values,
      Supplier<TimerUse> timers) {
    valueFlags.computeIfAbsent(
        name,
        _ ->
            new ValueFlags(
                MultiGauge.builder(prefix + name)
                    .description(description)
                    .tags(tags)
                    .register(registry),
                () -> recipes().stream().flatMap(values).map(it -> Tags.of(tag, it)),
                timers.get()));
  }

  private void gauge(
      String name, String description, @Nullable String unit, Supplier<Number> value) {
    meters.computeIfAbsent(
        name,
        _ ->
            Gauge.builder(prefix + name, value)
                .baseUnit(unit)
                .description(description)
                .tags(tags)
                .register(registry));
  }

  void counter(String name, String description, ToLongFunction<T> count) {
    meters.computeIfAbsent(
        name,
        _ ->
            FunctionCounter.builder(prefix + name, total(count), it -> (double) it.get())
                .description(description)
                .tags(tags)
                .register(registry));
  }

  void timer(String name, String description, ToLongFunction<T> count, Function<T, Duration> time) {
    meters.computeIfAbsent(
        name,
        _ -> {
          Total nanos = total(recipe -> time.apply(recipe).toNanos());
          return FunctionTimer.builder(
                  prefix + name,
                  total(count),
                  Total::get,
                  _ -> (double) nanos.get(),
                  TimeUnit.NANOSECONDS)
              .description(description)
              .tags(tags)
              .register(registry);
        });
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
    valueFlags.values().forEach(ValueFlags::close);
    meters.values().forEach(registry::remove);
  }

  private static final class ValueFlags {
    private final MultiGauge gauge;
    private final Supplier<Stream<Tags>> rows;
    private final TimerUse timer;
    private final Periodic reviews;
    private boolean closed;

    ValueFlags(MultiGauge gauge, Supplier<Stream<Tags>> rows, TimerUse timer) {
      this.gauge = gauge;
      this.rows = rows;
      this.timer = timer;
      this.reviews = new Periodic(timer.timer(), REVIEW_INTERVAL, this::review).start();
    }

    private synchronized void review() {
      Stream<Tags> current = closed ? Stream.empty() : rows.get().distinct();
      gauge.register(current.<MultiGauge.Row<?>>map(it -> MultiGauge.Row.of(it, 1)).toList());
    }

    synchronized void close() {
      closed = true;
      reviews.cancel();
      timer.close().run();
      review();
    }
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
