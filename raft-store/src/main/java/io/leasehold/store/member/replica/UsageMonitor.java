package io.leasehold.store.member.replica;

import io.leasehold.store.config.Resource;
import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.store.member.port.admission.Accounts;
import io.leasehold.store.member.port.admission.UsageReport;
import io.leasehold.store.protocol.proto.AdminProtos.ClusterUsage;
import io.leasehold.time.Ticker;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Publishes the usage by identity to the health, the log and the meters. Thread-safe, but {@link
 * #tick} is confined to the node's timer.
 */
final class UsageMonitor {

  private static final QueuedLogger LOG = QueuedLogger.of(UsageMonitor.class);

  static final Duration REPORT_INTERVAL = Duration.ofSeconds(1);
  static final Duration FLEET_INTERVAL = Duration.ofSeconds(30);
  private static final Duration LOG_INTERVAL = Duration.ofMinutes(5);

  private final String node;
  private final Accounts accounts;
  private final Supplier<CompletableFuture<ClusterUsage>> cluster;
  private final Ticker ticker;
  private final List<Consumer<UsageReport>> listeners = new CopyOnWriteArrayList<>();
  private volatile Optional<String> warning = Optional.empty();
  private volatile Optional<String> fleetWarning = Optional.empty();
  private long nextReportNanos;
  private long nextFleetNanos;
  private long nextLogNanos;

  UsageMonitor(
      String node,
      Accounts accounts,
      Supplier<CompletableFuture<ClusterUsage>> cluster,
      Ticker ticker) {
    this.node = node;
    this.accounts = accounts;
    this.cluster = cluster;
    this.ticker = ticker;
    this.nextReportNanos = ticker.nanos();
    this.nextFleetNanos = nextReportNanos;
    this.nextLogNanos = nextReportNanos;
  }

  Optional<String> warning() {
    return warning;
  }

  void addListener(Consumer<UsageReport> listener) {
    listeners.add(listener);
  }

  void tick() {
    long now = ticker.nanos();
    if (now - nextReportNanos < 0) {
      return;
    }
    nextReportNanos = now + REPORT_INTERVAL.toNanos();
    UsageReport report = accounts.report();
    checkFleet(report, now);
    warning =
        Stream.of(
                accounts.overload().warning().stream(),
                report.warnings().stream(),
                fleetWarning.stream())
            .flatMap(warnings -> warnings)
            .reduce((a, b) -> a + "; " + b);
    if (warning.isPresent() && now - nextLogNanos >= 0) {
      nextLogNanos = now + LOG_INTERVAL.toNanos();
      LOG.warn("node {}: {}", node, warning.get());
    }
    listeners.forEach(listener -> listener.accept(report));
  }

  /**
   * With equal limits, a fleet that would not fit fills more than half of some member. Only such
   * members poll.
   */
  private void checkFleet(UsageReport report, long now) {
    if (report
        .capacity(Resource.CONNECTIONS)
        .filter(port -> port.used() > port.limit() / 2)
        .isEmpty()) {
      fleetWarning = Optional.empty();
    } else if (now - nextFleetNanos >= 0) {
      nextFleetNanos = now + FLEET_INTERVAL.toNanos();
      var _ =
          cluster
              .get()
              .thenAccept(usage ->
                  fleetWarning =
                      usage.hasFleetWarning()
                          ? Optional.of(usage.getFleetWarning())
                          : Optional.empty());
    }
  }
}
