package io.leasehold.singleton;

import io.leasehold.LeaseStatus;
import io.leasehold.internal.time.Ticks;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Detects a late tick that an earlier holder may have run under another schedule. Such a holder's
 * claim has another name, or ends too early, so it does not prevent a repeat. The job's live claims
 * reveal that holder, because each claim lasts until the next one is due, or for an hour if that is
 * shorter.
 *
 * <p>A tick is late if it was due before this grant began. No other holder can have run a later
 * one. Confined to its {@link TickLoop}.
 */
final class ScheduleChange {

  /**
   * A claim can outlive its tick, because lease time pauses while the store is down. Another
   * period's numbers are further off than this.
   */
  static final Duration OWN_CLAIM_AGE_MAX = Duration.ofDays(30);

  private final Schedule schedule;
  private final TickClaims claims;
  private final Runnable wake;

  private @Nullable Instant grantBegan;
  private @Nullable CompletableFuture<List<LeaseStatus>> listing;
  private @Nullable Tick checked;
  private boolean mayHaveRun;

  /**
   * @param wake makes the loop call {@link #check} again
   */
  ScheduleChange(JobPlan job, Runnable wake) {
    this.schedule = job.schedule();
    this.claims = job.claims();
    this.wake = wake;
  }

  /** Takes the first time that it gets as the beginning of the grant. */
  void observe(Instant now) {
    if (grantBegan == null) {
      grantBegan = now;
    }
  }

  /**
   * Returns whether {@link #mayHaveRun} is known for a tick, and otherwise starts to find out.
   * Throws if the store or the calendar has failed; the next call then tries again.
   */
  boolean check(Tick tick, Instant now) {
    if (tick.equals(checked) || (grantBegan != null && tick.time().isAfter(grantBegan))) {
      return true;
    }
    CompletableFuture<List<LeaseStatus>> live = listing;
    if (live == null) {
      live = claims.live();
      listing = live;
      var _ = live.whenComplete((result, failure) -> wake.run());
    }
    if (!live.isDone()) {
      return false;
    }
    listing = null;
    mayHaveRun = live.join().stream().anyMatch(claim -> suggestsRun(claim, tick, now));
    checked = tick;
    return true;
  }

  boolean mayHaveRun(Tick tick) {
    return mayHaveRun && tick.equals(checked);
  }

  private boolean suggestsRun(LeaseStatus claim, Tick tick, Instant now) {
    OptionalLong number = claims.numberOf(claim);
    if (number.isEmpty() || precedes(claim, tick, now)) {
      return false;
    }
    if (claim.name().equals(schedule.claimName(tick))) {
      // Two calendars share the name. This schedule's own claim would outlast the tick.
      return now.plus(claim.remaining()).isBefore(tick.closes());
    }
    return !schedule.explainsClaim(
        number.getAsLong(),
        claim.ttl(),
        tick.time().minus(OWN_CLAIM_AGE_MAX),
        now.plus(Ticks.CLOCK_ALLOWANCE));
  }

  /** Returns whether a claim was made before the tick was due on any clock. */
  private static boolean precedes(LeaseStatus claim, Tick tick, Instant now) {
    Duration age = claim.ttl().minus(claim.remaining());
    Duration leastAge = age.minus(age.dividedBy(8)); // The store's clock may be fast.
    return now.minus(leastAge).plus(Ticks.CLOCK_ALLOWANCE).isBefore(tick.time());
  }
}
