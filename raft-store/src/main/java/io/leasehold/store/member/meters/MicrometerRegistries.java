package io.leasehold.store.member.meters;

import io.leasehold.Subscription;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Metrics;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.ratis.metrics.MetricRegistries;
import org.apache.ratis.metrics.MetricRegistryInfo;
import org.apache.ratis.metrics.RatisMetricRegistry;
import org.apache.ratis.server.metrics.LogAppenderMetrics;
import org.apache.ratis.util.TimeDuration;

/**
 * Publishes Ratis' metrics in {@link Metrics#globalRegistry}. Unlike Ratis' default reservoirs,
 * they cost almost nothing until the application adds a registry there. Loaded by {@link
 * java.util.ServiceLoader}. Thread-safe.
 *
 * <p>Meters are named {@code ratis.COMPONENT.NAME}, with the node and group in the tag {@code
 * member}. Ratis unregisters meters that it still uses, as when a leader steps down, and never
 * unregisters others. So a node {@linkplain #retainGlobally retains} its meters until it closes.
 * Any other Ratis server in the JVM keeps Ratis' behavior.
 */
public final class MicrometerRegistries extends MetricRegistries {

  private final MeterRegistry meters;
  private final Map<MetricRegistryInfo, Shared> registries = new HashMap<>();
  private final Map<Object, String> retainedPeers = new HashMap<>();

  /** Used by Ratis. */
  public MicrometerRegistries() {
    this(Metrics.globalRegistry);
  }

  MicrometerRegistries(MeterRegistry meters) {
    this.meters = meters;
  }

  /**
   * Keeps a peer's meters registered until the result is closed, and then removes all of them. Has
   * no effect if Ratis has loaded another metrics implementation.
   */
  public static Subscription retainGlobally(String peer) {
    return global() instanceof MicrometerRegistries ours ? ours.retain(peer) : () -> {};
  }

  synchronized Subscription retain(String peer) {
    Object key = new Object();
    retainedPeers.put(key, peer);
    return () -> release(key);
  }

  private synchronized void release(Object key) {
    String peer = retainedPeers.remove(key);
    Map.copyOf(registries)
        .forEach((info, shared) -> {
          if (peer != null && belongsTo(info, peer) && !isRetained(info)) {
            registries.remove(info);
            shared.registry.close();
          }
        });
  }

  private boolean isRetained(MetricRegistryInfo info) {
    return retainedPeers.values().stream().anyMatch(peer -> belongsTo(info, peer));
  }

  private static boolean belongsTo(MetricRegistryInfo info, String peer) {
    return info.getPrefix().equals(peer) || info.getPrefix().startsWith(peer + "@group-");
  }

  /**
   * Whether these are the log appender's gauges, which describe the followers during one term as
   * leader.
   */
  private static boolean endsWithLeadership(MetricRegistryInfo info) {
    return info.getApplicationName().equals(LogAppenderMetrics.RATIS_APPLICATION_NAME_METRICS)
        && info.getMetricsComponentName().equals(LogAppenderMetrics.RATIS_LOG_APPENDER_METRICS);
  }

  @Override
  public synchronized RatisMetricRegistry create(MetricRegistryInfo info) {
    Shared shared =
        registries.computeIfAbsent(
            info, key -> new Shared(new MicrometerRegistry(meters, key, isRetained(key))));
    shared.users++;
    return shared.registry;
  }

  @Override
  public synchronized boolean remove(MetricRegistryInfo info) {
    Shared shared = registries.get(info);
    if (shared != null && isRetained(info)) {
      if (endsWithLeadership(info)) {
        shared.registry.detachGauges();
      }
      return false;
    }
    if (shared == null || --shared.users > 0) {
      return false;
    }
    registries.remove(info);
    shared.registry.close();
    return true;
  }

  @Override
  public synchronized void clear() {
    registries.values().forEach(shared -> shared.registry.close());
    registries.clear();
  }

  @Override
  public synchronized Optional<RatisMetricRegistry> get(MetricRegistryInfo info) {
    return Optional.ofNullable(registries.get(info)).map(shared -> shared.registry);
  }

  @Override
  public synchronized Set<MetricRegistryInfo> getMetricRegistryInfos() {
    return Set.copyOf(registries.keySet());
  }

  @Override
  public synchronized Collection<RatisMetricRegistry> getMetricRegistries() {
    List<RatisMetricRegistry> all = new ArrayList<>();
    registries.values().forEach(shared -> all.add(shared.registry));
    return all;
  }

  /** Does nothing: Micrometer handles reporting. */
  @Override
  public void addReporterRegistration(
      Consumer<RatisMetricRegistry> start, Consumer<RatisMetricRegistry> stop) {}

  /** Does nothing: add a JMX registry to Micrometer's. */
  @Override
  public void enableJmxReporter() {}

  /** Does nothing: add a logging registry to Micrometer's. */
  @Override
  public void enableConsoleReporter(TimeDuration consoleReportRate) {}

  /** Reference-counted, because Ratis expects repeated creation to return the same registry. */
  private static final class Shared {

    private final MicrometerRegistry registry;
    private int users;

    Shared(MicrometerRegistry registry) {
      this.registry = registry;
    }
  }
}
