package io.leasehold.raft.internal.meters;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.leasehold.store.config.Resource;
import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.store.member.port.admission.Capacity;
import io.leasehold.store.member.port.admission.UsageReport;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;

/** The gauges of the usage by identity, for a bounded number of identities. Thread-safe. */
public final class IdentityMeters implements AutoCloseable {

  private static final QueuedLogger LOG = QueuedLogger.of(IdentityMeters.class);

  private static final int IDENTITIES_MAX = 20;

  /** No identity contains parentheses. */
  private static final String OTHER = "(other)";

  private final MeterRegistry registry;
  private final Tags tags;
  private final MeterRegistrations fixed;
  private final Object lock = new Object();

  @GuardedBy("lock")
  private final Map<String, MeterRegistrations> byIdentity = new HashMap<>();

  @GuardedBy("lock")
  private boolean closed;

  private volatile UsageReport report;

  /** Registers the gauges that name no identity. */
  public IdentityMeters(MeterRegistry registry, String cluster, String node, UsageReport first) {
    this.registry = registry;
    this.tags = Tags.of("cluster", cluster, "node", node);
    this.fixed = new MeterRegistrations(registry, tags);
    this.report = first;
    try {
      fixed.gauge(NodeMeter.CLIENTS_OVERLOADED, Tags.empty(), () -> report.isOverloaded() ? 1 : 0);
      for (Resource resource : Resource.values()) {
        registerFixed(resource);
      }
    } catch (RuntimeException e) {
      fixed.close();
      throw e;
    }
  }

  private void registerFixed(Resource resource) {
    Tags own = Tags.of("resource", resource.label());
    fixed.gauge(NodeMeter.IDENTITY_USAGE, own.and("identity", OTHER), () -> usedByOthers(resource));
    fixed.gauge(NodeMeter.IDENTITY_QUOTA, own.and("identity", OTHER), () -> Double.NaN);
    if (resource != Resource.WATCHES) {
      fixed.gauge(
          NodeMeter.CLIENTS_USAGE,
          own,
          () -> report.capacity(resource).map(Capacity::used).orElse(0));
      fixed.gauge(
          NodeMeter.CLIENTS_LIMIT,
          own,
          () -> report.capacity(resource).map(Capacity::limit).orElse(0));
    }
  }

  private int usedByOthers(Resource resource) {
    UsageReport now = report;
    return now.identities().stream()
        .skip(IDENTITIES_MAX)
        .mapToInt(identity -> now.used(identity, resource))
        .sum();
  }

  /** Shows a newer report, and removes the gauges of identities that no longer rank. */
  public void update(UsageReport latest) {
    List<String> shown = latest.identities().stream().limit(IDENTITIES_MAX).toList();
    synchronized (lock) {
      if (closed) {
        return;
      }
      report = latest;
      byIdentity.forEach((identity, gauges) -> {
        if (!shown.contains(identity)) {
          gauges.close();
        }
      });
      byIdentity.keySet().retainAll(shown);
      for (String identity : shown) {
        byIdentity.computeIfAbsent(identity, this::register);
      }
    }
  }

  private MeterRegistrations register(String identity) {
    MeterRegistrations gauges = new MeterRegistrations(registry, tags.and("identity", identity));
    try {
      for (Resource resource : Resource.values()) {
        Tags own = Tags.of("resource", resource.label());
        gauges.gauge(NodeMeter.IDENTITY_USAGE, own, () -> report.used(identity, resource));
        OptionalInt quota = report.quota(identity, resource);
        gauges.gauge(
            NodeMeter.IDENTITY_QUOTA, own, () -> quota.isPresent() ? quota.getAsInt() : Double.NaN);
      }
    } catch (RuntimeException e) {
      // The application's registry must not fail the node's timer.
      LOG.warn("The registry rejected the gauges of identity {}; check its filters", identity, e);
    }
    return gauges;
  }

  @Override
  public void close() {
    synchronized (lock) {
      closed = true;
      byIdentity.values().forEach(MeterRegistrations::close);
      fixed.close();
    }
  }
}
