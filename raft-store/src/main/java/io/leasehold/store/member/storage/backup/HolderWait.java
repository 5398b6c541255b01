package io.leasehold.store.member.storage.backup;

import io.leasehold.LeaseLimits;
import io.leasehold.internal.text.DurationFormat;
import io.leasehold.store.member.storage.ClusterOrigin;
import io.leasehold.time.Ticker;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/**
 * The time after a restore or recovery in which holders of grants that the data lacks may still be
 * working. Immutable.
 *
 * <p>A member does not agree to bootstrap the new cluster before its own wait has ended, and a
 * bootstrap needs every member. There is thus no leader, and no grant of any kind, until the last
 * wait has ended (correctness.md, P20).
 *
 * <p>The wall clock is read once, to subtract the time between the restore and this start.
 */
public final class HolderWait {

  private final Ticker ticker;
  private final long endNanos;
  private final String reason;

  public HolderWait(ClusterOrigin origin, Clock wallClock, Ticker ticker) {
    Instant now = wallClock.instant();
    // The restore's time was rounded down. A clock that is now behind it must not extend the wait.
    Duration passed = Duration.between(Instant.ofEpochSecond(origin.restoredAtSeconds() + 1), now);
    Duration left = passed.isNegative() ? origin.holderWait() : origin.holderWait().minus(passed);
    left = left.isNegative() ? Duration.ZERO : left;
    this.ticker = ticker;
    this.endNanos = ticker.nanos() + left.toNanos();
    this.reason =
        "holders of the old cluster's leases may work for %s after the restore or recovery, so the new cluster grants nothing before %s: wait until then (docs/operations.md, Waiting for old holders)"
            .formatted(
                DurationFormat.roundedUp(origin.holderWait()),
                now.plus(left).truncatedTo(ChronoUnit.SECONDS));
  }

  /**
   * Checks a wait that the operator has chosen.
   *
   * @throws IllegalArgumentException if it is negative, or longer than any TTL
   */
  public static void requireValid(Duration wait) {
    if (wait.isNegative() || wait.compareTo(LeaseLimits.TTL_MAX) > 0) {
      throw new IllegalArgumentException(
          "the wait for old holders must be between 0 and %s: %s; give the longest TTL that your applications use"
              .formatted(DurationFormat.exact(LeaseLimits.TTL_MAX), DurationFormat.exact(wait)));
    }
  }

  /** Returns why this member must not bootstrap yet; empty once the wait has ended. */
  public Optional<String> reason() {
    return ticker.nanos() - endNanos < 0 ? Optional.of(reason) : Optional.empty();
  }
}
