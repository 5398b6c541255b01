package io.leasehold.harness.drill;

import io.leasehold.Lease;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseStatus;
import io.leasehold.internal.concurrent.Threads;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The application of one member or remote client, which contends for leases until it is stopped.
 */
final class Holder {

  /** The lease that the remote client keeps, and that all other holders try to acquire. */
  static final String ANCHOR = "anchor";

  private static final Logger LOG = LoggerFactory.getLogger(Holder.class);
  private static final Duration SHORT_TTL = Duration.ofSeconds(2);
  private static final Duration HOLD = Duration.ofMillis(200);

  /** Outlasts every outage that a step may cause. */
  private static final Duration LONG_TTL = Duration.ofMinutes(3);

  private static final AtomicLong SERIAL = new AtomicLong();

  private final String owner;
  private final LeaseProvider provider;
  private final Ledger ledger;
  private volatile @Nullable Lease kept;
  private volatile boolean stopped;

  private Holder(String owner, LeaseProvider provider, Ledger ledger) {
    this.owner = owner;
    this.provider = provider;
    this.ledger = ledger;
  }

  static Holder start(String owner, LeaseProvider provider, Ledger ledger) {
    Holder holder = new Holder(owner, provider, ledger);
    Threads.daemon(owner + "-holder", holder::contend).start();
    return holder;
  }

  private void contend() {
    while (!stopped) {
      try {
        Lease lease = provider.lease(LeaseSettings.of("contended", uniqueName(), SHORT_TTL));
        if (Retry.await(lease.acquire(SHORT_TTL))) {
          ledger.granted(lease, 0);
          LockSupport.parkNanos(HOLD.toNanos());
          Retry.await(lease.release());
        }
      } catch (RuntimeException e) {
        LOG.trace("{} will retry", owner, e);
        LockSupport.parkNanos(HOLD.toNanos());
      }
    }
  }

  /** Acquires and releases a new lease, whose token must exceed all earlier ones. */
  void probe() {
    Retry.await(acquire(LeaseSettings.of(uniqueName(), owner, SHORT_TTL)).release());
  }

  /** Tries to acquire the anchor, which the remote client holds. */
  void challenge() {
    Lease lease = provider.lease(LeaseSettings.of(ANCHOR, owner, SHORT_TTL).withAcquireRetries(1));
    if (Retry.await(lease.acquire())) {
      ledger.granted(lease, 0);
      ledger.check();
    }
  }

  /** Acquires the anchor, or reclaims it in a restored cluster. */
  void keepAnchor() {
    kept = acquire(LeaseSettings.of(ANCHOR, owner, LONG_TTL).withReclaim(true));
  }

  /**
   * Checks that this holder still has its lease with the long TTL, which the first call acquires if
   * needed.
   */
  void checkKept() {
    Lease lease = kept;
    if (lease == null) {
      kept = acquire(LeaseSettings.of(uniqueName(), owner, LONG_TTL));
      return;
    }
    String name = lease.settings().name();
    Optional<LeaseStatus> stored = Retry.await(provider.inspector().find(name));
    if (!lease.checkAlive()
        || stored.isEmpty()
        || stored.get().fencingToken() != lease.fencingToken().orElse(0)) {
      throw new CheckFailedException(
          "%s lost lease '%s'; the store has %s".formatted(owner, name, stored));
    }
  }

  void releaseKept() {
    Retry.await(Objects.requireNonNull(kept).release());
  }

  private Lease acquire(LeaseSettings settings) {
    long floor = ledger.greatestToken();
    Lease lease = provider.lease(settings);
    Retry.expect(Retry.await(lease.acquire()), "lease '" + settings.name() + "' held");
    // Skip the minimum token for ANCHOR: a retry may return an earlier attempt's grant.
    ledger.granted(lease, settings.reclaim() ? 0 : floor);
    return lease;
  }

  private String uniqueName() {
    return owner + "#" + SERIAL.incrementAndGet();
  }

  void stop() {
    stopped = true;
  }
}
