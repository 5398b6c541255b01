package io.leasehold.raft.internal.meters;

import io.leasehold.internal.concurrent.Pools;
import io.leasehold.internal.concurrent.Threads;
import io.leasehold.internal.concurrent.VirtualThreads;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/** Registers a node's meters and removes them on close. Thread-safe. */
final class MeterRegistrations implements AutoCloseable {

  private final MeterRegistry registry;
  private final Tags tags;
  private final Queue<Meter> meters = new ConcurrentLinkedQueue<>();

  /** Keeps the suppliers that Micrometer references only weakly. */
  private final Queue<Object> suppliers = new ConcurrentLinkedQueue<>();

  /** Serves all reads of a scrape from a virtual thread. Queues at most one read per scraper. */
  private final ThreadPoolExecutor reader =
      Pools.limited(1, Duration.ofSeconds(5), Threads.daemons("lease-call"));

  /**
   * @param tags the tags common to all meters
   */
  MeterRegistrations(MeterRegistry registry, Tags tags) {
    this.registry = registry;
    this.tags = tags;
    reader.setRejectedExecutionHandler((task, _) -> task.run());
  }

  /** Reads from the store, which would start a thread for each call of a virtual thread. */
  <T> T read(Supplier<T> source) {
    return VirtualThreads.callOnPlatform(source, reader);
  }

  Timer timer(NodeMeter meter, Tags own) {
    return track(
        Timer.builder(meter.meterName())
            .description(meter.description())
            .tags(tags.and(own))
            .register(registry));
  }

  DistributionSummary summary(NodeMeter meter) {
    return track(
        DistributionSummary.builder(meter.meterName())
            .description(meter.description())
            .baseUnit(meter.unit())
            .tags(tags)
            .register(registry));
  }

  Counter counter(NodeMeter meter, Tags own) {
    return track(
        Counter.builder(meter.meterName())
            .description(meter.description())
            .tags(tags.and(own))
            .register(registry));
  }

  /** Registers a counter that is polled, which keeps Micrometer off the hot path. */
  void counter(NodeMeter meter, Tags own, DoubleSupplier count) {
    FunctionCounter.Builder<DoubleSupplier> builder =
        FunctionCounter.builder(meter.meterName(), count, DoubleSupplier::getAsDouble)
            .description(meter.description())
            .tags(tags.and(own));
    var _ =
        track(
            (meter.unit().isEmpty() ? builder : builder.baseUnit(meter.unit())).register(registry));
    suppliers.add(count);
  }

  void timer(NodeMeter meter, LongSupplier count, DoubleSupplier totalSeconds) {
    ToDoubleFunction<LongSupplier> total = _ -> totalSeconds.getAsDouble();
    FunctionTimer _ =
        track(
            FunctionTimer.builder(
                    meter.meterName(), count, LongSupplier::getAsLong, total, TimeUnit.SECONDS)
                .description(meter.description())
                .tags(tags)
                .register(registry));
    suppliers.add(count);
  }

  void gauge(NodeMeter meter, Tags own, DoubleSupplier value) {
    Gauge.Builder<?> builder =
        Gauge.builder(meter.meterName(), value::getAsDouble)
            .description(meter.description())
            .tags(tags.and(own))
            .strongReference(true);
    var _ =
        track(
            (meter.unit().isEmpty() ? builder : builder.baseUnit(meter.unit())).register(registry));
  }

  /** Registers the gauges even without TLS, so that all nodes export the same meters. */
  void certificate(Supplier<Optional<Duration>> timeLeft, BooleanSupplier warning) {
    gauge(NodeMeter.CERTIFICATE_WARNING, Tags.empty(), () -> warning.getAsBoolean() ? 1 : 0);
    gauge(
        NodeMeter.CERTIFICATE_EXPIRY,
        Tags.empty(),
        () -> timeLeft.get().map(left -> (double) left.toSeconds()).orElse(Double.NaN));
  }

  /** Tracks a registered meter for removal on close, and keeps its polled source reachable. */
  void add(Meter meter, Object source) {
    meters.add(meter);
    suppliers.add(source);
  }

  private <M extends Meter> M track(M meter) {
    meters.add(meter);
    return meter;
  }

  @Override
  public void close() {
    for (Meter meter = meters.poll(); meter != null; meter = meters.poll()) {
      var _ = registry.remove(meter);
    }
    suppliers.clear();
    reader.shutdown();
  }
}
