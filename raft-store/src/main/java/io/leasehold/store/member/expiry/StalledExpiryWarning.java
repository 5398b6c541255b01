package io.leasehold.store.member.expiry;

import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.store.member.ratis.LeaderClock;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;

/**
 * Warns while the leader applies no expiry although one is due, whatever the cause. The node's
 * timer calls {@link #tick}, so the warning does not depend on the thread that scans for expiries.
 */
public final class StalledExpiryWarning {

  /** In lease time, which a pause of the process hardly advances. */
  static final Duration LIMIT = Duration.ofSeconds(10);

  private static final QueuedLogger LOG = QueuedLogger.of(StalledExpiryWarning.class);

  private static final String WARNING =
      "this leader has not applied a due expiry for %s s, so dead holders keep their leases; take a thread dump, run `leasehold transfer`, and then restart this member"
          .formatted(LIMIT.toSeconds());

  private final String node;
  private final LeaderClock clock;
  private final ExpiryProposer expiry;
  private final BooleanSupplier canCommit;

  /**
   * The lease time of the last tick without a reason to suspect a stall. The due time alone does
   * not suffice, because a closed session's is in the distant past.
   */
  private long unsuspectedNanos;

  private volatile boolean stalled;

  /**
   * @param canCommit false without a quorum and in an overload, where another leader would not help
   */
  public StalledExpiryWarning(
      String node, LeaderClock clock, ExpiryProposer expiry, BooleanSupplier canCommit) {
    this.node = node;
    this.clock = clock;
    this.expiry = expiry;
    this.canCommit = canCommit;
  }

  public void tick() {
    OptionalLong now = clock.tick();
    if (now.isEmpty()) {
      unsuspectedNanos = 0; // The next term may resume from an earlier lease time.
      stalled = false;
      return;
    }
    boolean before = stalled;
    stalled = isStalledAt(now.getAsLong());
    if (stalled && !before) {
      LOG.warn("node {}: {}", node, WARNING);
    }
  }

  private boolean isStalledAt(long nowNanos) {
    OptionalLong since = expiry.overdueSinceNanos(nowNanos);
    if (since.isEmpty() || !canCommit.getAsBoolean()) {
      unsuspectedNanos = nowNanos;
      return false;
    }
    return nowNanos - Math.max(since.getAsLong(), unsuspectedNanos) >= LIMIT.toNanos();
  }

  /** Thread-safe. */
  public Optional<String> warning() {
    return stalled ? Optional.of(WARNING) : Optional.empty();
  }
}
