package io.leasehold.store.member.meters;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.apache.ratis.metrics.LongCounter;
import org.apache.ratis.metrics.MetricRegistryInfo;
import org.apache.ratis.metrics.RatisMetricRegistry;
import org.apache.ratis.metrics.Timekeeper;

/** The meters of one component of one member. Thread-safe. */
final class MicrometerRegistry implements RatisMetricRegistry {

  private final MeterRegistry meters;
  private final MetricRegistryInfo info;
  private final Tags tags;
  private final Map<String, Timekeeper> timers = new ConcurrentHashMap<>();
  private final Map<String, LongCounter> counters = new ConcurrentHashMap<>();
  private final Map<String, Meter> known = new ConcurrentHashMap<>();
  private final Map<String, Supplier<?>> gaugeSources = new ConcurrentHashMap<>();
  private final boolean retained;
  private volatile boolean closed;

  /**
   * @param retained whether a gauge that Ratis removes stays registered, without a value
   */
  MicrometerRegistry(MeterRegistry meters, MetricRegistryInfo info, boolean retained) {
    this.retained = retained;
    this.meters = meters;
    this.info = info;
    this.tags = Tags.of("member", info.getPrefix());
  }

  @Override
  public Timekeeper timer(String name) {
    return timers.computeIfAbsent(name, this::newTimer);
  }

  private Timekeeper newTimer(String name) {
    Timer timer = Timer.builder(fullName(name)).tags(tags).register(meters);
    track(name, timer);
    return () -> {
      long startNanos = System.nanoTime();
      return () -> {
        long nanos = System.nanoTime() - startNanos;
        timer.record(nanos, TimeUnit.NANOSECONDS);
        return nanos;
      };
    };
  }

  /** Registers a gauge, because Ratis' counters can decrease. */
  @Override
  public LongCounter counter(String name) {
    return counters.computeIfAbsent(name, this::newCounter);
  }

  private LongCounter newCounter(String name) {
    AtomicLong count = new AtomicLong();
    track(name, gaugeOf(name, count::get));
    return new LongCounter() {
      @Override
      public void inc(long n) {
        count.addAndGet(n);
      }

      @Override
      public void dec(long n) {
        count.addAndGet(-n);
      }

      @Override
      public long getCount() {
        return count.get();
      }
    };
  }

  /** Reports NaN for a non-numeric or unavailable value. */
  @Override
  public <T> void gauge(String name, Supplier<Supplier<T>> value) {
    // Ratis registers a gauge again in each term as leader. The newest supplier replaces the old.
    gaugeSources.put(name, value.get());
    if (!known.containsKey(name)) {
      track(name, gaugeOf(name, () -> read(name)));
    }
  }

  private Number read(String name) {
    Supplier<?> source = gaugeSources.get(name);
    return source != null && source.get() instanceof Number number ? number : Double.NaN;
  }

  private void track(String name, Meter meter) {
    known.put(name, meter);
    if (closed) { // Ratis creates meters lazily, even for responses that arrive after the close
      unregister(name);
    }
  }

  private Gauge gaugeOf(String name, Supplier<Number> value) {
    return Gauge.builder(fullName(name), value).tags(tags).strongReference(true).register(meters);
  }

  private String fullName(String name) {
    return "ratis." + info.getMetricsComponentName() + "." + name;
  }

  @Override
  public boolean remove(String name) {
    boolean wasGauge = gaugeSources.remove(name) != null;
    if (retained) {
      return wasGauge;
    }
    timers.remove(name);
    counters.remove(name);
    return unregister(name);
  }

  private boolean unregister(String name) {
    Meter meter = known.remove(name);
    return meter != null && meters.remove(meter) != null;
  }

  /** Makes all gauges report no value until Ratis provides them again. */
  void detachGauges() {
    gaugeSources.clear();
  }

  void close() {
    closed = true;
    known.keySet().forEach(this::unregister);
  }

  @Override
  public MetricRegistryInfo getMetricRegistryInfo() {
    return info;
  }
}
