package io.leasehold.raft.meters;

import static java.util.Objects.requireNonNull;

import io.leasehold.Subscription;
import io.leasehold.store.LeaseStore;
import io.leasehold.store.PeerRefusal;
import io.leasehold.store.StoreFigures;
import io.leasehold.store.StoreStatus;
import io.leasehold.time.Ticker;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.time.Duration;
import java.util.function.ToDoubleFunction;

/** All meters of one node. Store values are polled when the meters are read. Thread-safe. */
public final class NodeMeters implements AutoCloseable {

  private final MeterRegistrations registrations;
  private final MicrometerClientMetrics holder;
  private final Subscription events;

  private NodeMeters(
      MeterRegistrations registrations, MicrometerClientMetrics holder, Subscription events) {
    this.registrations = registrations;
    this.holder = holder;
    this.events = events;
  }

  /**
   * Registers the meters.
   *
   * @param taggedWithLease whether per-lease meters have the tag {@code lease}
   * @throws IllegalArgumentException if the registry has meters with these names and other tags
   */
  public static NodeMeters open(
      MeterRegistry registry,
      String cluster,
      LeaseStore store,
      Ticker ticker,
      boolean taggedWithLease) {
    requireNonNull(registry, "registry");
    MeterRegistrations registrations =
        new MeterRegistrations(registry, Tags.of("cluster", cluster, "node", store.node()));
    try {
      MicrometerClientMetrics holder = new MicrometerClientMetrics(registrations, taggedWithLease);
      EventCounts counts = new EventCounts();
      for (EventCounts.Kind kind : EventCounts.Kind.values()) {
        registrations.counter(
            NodeMeter.EVENTS, MicrometerClientMetrics.tag("kind", kind), () -> counts.count(kind));
      }
      registrations.counter(NodeMeter.LEADER_CHANGES, Tags.empty(), counts::leaderChanges);
      ofStore(registrations, store);
      long begunNanos = ticker.nanos();
      registrations.counter(
          NodeMeter.CLOCK_TIME,
          Tags.empty(),
          () -> seconds(Duration.ofNanos(ticker.nanos() - begunNanos)));
      return new NodeMeters(registrations, holder, store.watch(counts));
    } catch (RuntimeException | Error e) {
      registrations.close();
      throw e;
    }
  }

  private static void ofStore(MeterRegistrations registrations, LeaseStore store) {
    for (StoreStatus.Role role : StoreStatus.Role.values()) {
      registrations.gauge(
          NodeMeter.ROLE,
          MicrometerClientMetrics.tag("role", role),
          () -> registrations.read(store::status).role() == role ? 1 : 0);
    }
    status(registrations, NodeMeter.TERM, store, StoreStatus::term);
    status(
        registrations,
        NodeMeter.SERVING,
        store,
        now -> now.waitsFor().isEmpty() && now.failure().isEmpty() ? 1 : 0);
    status(registrations, NodeMeter.LEADER_KNOWN, store, now -> now.leader().isPresent() ? 1 : 0);
    status(registrations, NodeMeter.MEMBERS, store, now -> now.members().size());
    status(registrations, NodeMeter.MEMBERS_AILING, store, now -> now.memberWarnings().size());
    status(
        registrations,
        NodeMeter.VOTERS,
        store,
        now -> now.members().size() - now.listeners().size());
    registrations.gauge(
        NodeMeter.FAILURE_TOLERANCE,
        Tags.empty(),
        () -> registrations.read(store::failureTolerance));
    for (PeerRefusal kind : PeerRefusal.values()) {
      registrations.counter(
          NodeMeter.PEERS_REFUSED,
          MicrometerClientMetrics.tag("kind", kind),
          () -> store.refused(kind));
    }
    registrations.counter(NodeMeter.LEADER_REPLACEMENTS, Tags.empty(), store::leaderReplacements);
    registrations.gauge(NodeMeter.CLIENTS, Tags.empty(), store::connectedClients);
    registrations.counter(NodeMeter.CLIENTS_REJECTED, Tags.empty(), store::clientRejections);
    status(registrations, NodeMeter.APPLIED, store, StoreStatus::appliedIndex);
    registrations.counter(
        NodeMeter.LEASE_TIME,
        Tags.empty(),
        () -> seconds(Duration.ofNanos(registrations.read(store::status).leaseTimeNanos())));
    figure(registrations, NodeMeter.LEASES, Tags.empty(), store, StoreFigures::leases);
    figure(registrations, NodeMeter.SESSIONS, Tags.empty(), store, StoreFigures::sessions);
    figure(registrations, NodeMeter.BEHIND, Tags.empty(), store, StoreFigures::entriesBehind);
    figure(
        registrations,
        NodeMeter.SNAPSHOT_AGE,
        Tags.empty(),
        store,
        now -> seconds(now.snapshotAge()));
    registrations.timer(
        NodeMeter.SNAPSHOTS,
        () -> registrations.read(store::figures).snapshots(),
        () -> seconds(registrations.read(store::figures).snapshotsTook()));
    figure(
        registrations, NodeMeter.DISK_USED, Tags.of("part", "log"), store, now -> now.disk().log());
    figure(
        registrations,
        NodeMeter.DISK_USED,
        Tags.of("part", "table"),
        store,
        now -> now.disk().table());
    figure(
        registrations,
        NodeMeter.DISK_USED,
        Tags.of("part", "snapshots"),
        store,
        now -> now.disk().snapshots());
    figure(registrations, NodeMeter.DISK_FREE, Tags.empty(), store, now -> now.disk().free());
    figure(
        registrations,
        NodeMeter.DISK_STALLED,
        Tags.empty(),
        store,
        now -> seconds(now.diskStoodStill()));
    registrations.certificate(store::timeToCertificateExpiry, store::hasCertificateWarning);
  }

  private static void status(
      MeterRegistrations registrations,
      NodeMeter meter,
      LeaseStore store,
      ToDoubleFunction<StoreStatus> value) {
    registrations.gauge(
        meter, Tags.empty(), () -> value.applyAsDouble(registrations.read(store::status)));
  }

  private static void figure(
      MeterRegistrations registrations,
      NodeMeter meter,
      Tags tags,
      LeaseStore store,
      ToDoubleFunction<StoreFigures> value) {
    registrations.gauge(meter, tags, () -> value.applyAsDouble(registrations.read(store::figures)));
  }

  private static double seconds(Duration duration) {
    return duration.toNanos() / 1e9;
  }

  /** Returns the recorder for the client. */
  public ClientMetrics holder() {
    return holder;
  }

  /** Removes the meters from the registry. */
  @Override
  public void close() {
    events.close();
    registrations.close();
  }
}
