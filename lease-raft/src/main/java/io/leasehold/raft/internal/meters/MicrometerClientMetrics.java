package io.leasehold.raft.internal.meters;

import io.leasehold.LeaseLost;
import io.leasehold.internal.concurrent.LogQueue;
import io.leasehold.store.logging.QueuedLogger;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Records client metrics in Micrometer. Thread-safe. */
final class MicrometerClientMetrics implements ClientMetrics {

  private static final QueuedLogger LOG = QueuedLogger.of(MicrometerClientMetrics.class);

  private final MeterRegistrations registrations;
  private final Function<String, Optional<OfLease>> leases;
  private final Map<RenewalOutcome, Timer> renewals;
  private final Map<AttemptFailure, Counter> attemptsFailed;
  private final Map<Limit, Counter> limited;
  private final Map<Reread, Counter> rereads;
  private final Timer deadlineLeft;
  private final DistributionSummary deadlineUsed;
  private final DistributionSummary batches;
  private volatile int held;
  private volatile int waiting;
  private volatile int unsent;

  MicrometerClientMetrics(MeterRegistrations registrations, boolean taggedWithLease) {
    this.registrations = registrations;
    if (taggedWithLease) {
      Map<String, Optional<OfLease>> known = new ConcurrentHashMap<>();
      leases =
          name ->
              known.computeIfAbsent(
                  known.containsKey(name) ? name : LeaseTag.of(name), this::register);
    } else {
      Optional<OfLease> all = Optional.of(new OfLease(Tags.empty()));
      leases = _ -> all;
    }
    renewals =
        each(
            RenewalOutcome.class,
            it -> registrations.timer(NodeMeter.RENEWALS, tag("outcome", it)));
    attemptsFailed =
        each(
            AttemptFailure.class,
            it -> registrations.counter(NodeMeter.ATTEMPTS_FAILED, tag("cause", it)));
    limited = each(Limit.class, it -> registrations.counter(NodeMeter.LIMITED, tag("limit", it)));
    rereads = each(Reread.class, it -> registrations.counter(NodeMeter.REREADS, tag("cause", it)));
    deadlineLeft = registrations.timer(NodeMeter.DEADLINE_LEFT, Tags.empty());
    deadlineUsed = registrations.summary(NodeMeter.DEADLINE_USED);
    batches = registrations.summary(NodeMeter.BATCHES);
    registrations.gauge(NodeMeter.HELD, Tags.empty(), () -> held);
    registrations.gauge(NodeMeter.WAITING, Tags.empty(), () -> waiting);
    registrations.gauge(NodeMeter.UNSENT, Tags.empty(), () -> unsent);
    registrations.counter(NodeMeter.LOG_DROPPED, Tags.empty(), LogQueue.SHARED::dropped);
  }

  /** Runs the registry's filters and listeners, whose failure must not reach the client. */
  private Optional<OfLease> register(String lease) {
    try {
      return Optional.of(new OfLease(Tags.of("lease", lease)));
    } catch (RuntimeException e) {
      LOG.warn(
          "The meter registry rejected the meters of lease '{}', so they are not recorded; check its filters and listeners",
          lease,
          e);
      return Optional.empty();
    }
  }

  /** The meters of one lease, or of all leases together. */
  private final class OfLease {
    final Map<AcquireOutcome, Timer> acquires;
    final Map<AcquireOutcome, Timer> queuedAcquires;
    final Map<ReleaseOutcome, Timer> releases;
    final Map<LeaseLost.Reason, Counter> losses;
    final Counter handovers;

    OfLease(Tags lease) {
      acquires = acquires(lease, false);
      queuedAcquires = acquires(lease, true);
      releases =
          each(
              ReleaseOutcome.class,
              it -> registrations.timer(NodeMeter.RELEASES, lease.and(tag("outcome", it))));
      losses =
          each(
              LeaseLost.Reason.class,
              it -> registrations.counter(NodeMeter.LOSSES, lease.and(tag("reason", it))));
      handovers = registrations.counter(NodeMeter.HANDOVERS, lease);
    }

    private Map<AcquireOutcome, Timer> acquires(Tags lease, boolean queued) {
      return each(
          AcquireOutcome.class,
          it ->
              registrations.timer(
                  NodeMeter.ACQUIRES,
                  lease.and(tag("outcome", it)).and("queued", String.valueOf(queued))));
    }
  }

  private static <E extends Enum<E>, M> Map<E, M> each(Class<E> type, Function<E, M> meter) {
    Map<E, M> meters = new EnumMap<>(type);
    for (E constant : type.getEnumConstants()) {
      meters.put(constant, meter.apply(constant));
    }
    return meters;
  }

  /** Formats a constant as a tag value, such as {@code taken-over}. */
  static Tags tag(String key, Enum<?> value) {
    return Tags.of(key, value.name().toLowerCase(Locale.ROOT).replace('_', '-'));
  }

  private static <E extends Enum<E>, M> M of(Map<E, M> meters, E constant) {
    M meter = meters.get(constant);
    if (meter == null) {
      throw new IllegalStateException("no meter for " + constant);
    }
    return meter;
  }

  @Override
  public void acquireEnded(String lease, boolean queued, AcquireOutcome outcome, long nanos) {
    leases
        .apply(lease)
        .ifPresent(it ->
            of(queued ? it.queuedAcquires : it.acquires, outcome)
                .record(nanos, TimeUnit.NANOSECONDS));
  }

  @Override
  public void releaseEnded(String lease, ReleaseOutcome outcome, long nanos) {
    leases
        .apply(lease)
        .ifPresent(it -> of(it.releases, outcome).record(nanos, TimeUnit.NANOSECONDS));
  }

  @Override
  public void renewalEnded(RenewalOutcome outcome, long nanos) {
    of(renewals, outcome).record(nanos, TimeUnit.NANOSECONDS);
  }

  @Override
  public void deadlineMoved(long leftNanos, long validityNanos) {
    deadlineLeft.record(Math.max(0, leftNanos), TimeUnit.NANOSECONDS);
    deadlineUsed.record(Math.max(0, (double) (validityNanos - leftNanos) / validityNanos));
  }

  @Override
  public void attemptFailed(AttemptFailure cause) {
    of(attemptsFailed, cause).increment();
  }

  @Override
  public void batchSent(int commands) {
    batches.record(commands);
  }

  @Override
  public void held(int leases) {
    held = leases;
  }

  @Override
  public void waiting(int owners) {
    waiting = owners;
  }

  @Override
  public void unsent(int commands) {
    unsent = commands;
  }

  @Override
  public void lost(String lease, LeaseLost.Reason reason) {
    leases.apply(lease).ifPresent(it -> of(it.losses, reason).increment());
  }

  @Override
  public void handedOver(String lease) {
    leases.apply(lease).ifPresent(it -> it.handovers.increment());
  }

  @Override
  public void limitReached(Limit limit) {
    of(limited, limit).increment();
  }

  @Override
  public void reread(Reread cause) {
    of(rereads, cause).increment();
  }
}
