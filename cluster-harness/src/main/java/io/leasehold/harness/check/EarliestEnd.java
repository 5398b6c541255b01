package io.leasehold.harness.check;

import io.leasehold.LeaseEvent.Kind;
import io.leasehold.LeaseLost.Reason;
import io.leasehold.harness.check.history.HistoryEvent.Lost;
import io.leasehold.harness.check.history.HttpOwners;
import java.util.List;

/** Computes the earliest time at which a hold can have ended in the store. */
final class EarliestEnd {

  private EarliestEnd() {}

  /** Returns the earliest end of a hold, unless it {@linkplain UnsafeEnds ended unsafely}. */
  static long of(History history, LeaseHistory lease, Hold hold) {
    if (hold.acquire() == null) {
      return hold.lastAliveAt();
    }
    Call renewal = lastRenewal(hold.acquire(), hold.confirms(), Call.NEVER);
    long expiry = byExpiry(renewal, history.header().parameters().drift());
    return Math.max(
        Math.min(byIntent(history, lease, hold), expiry),
        Math.max(hold.lastAliveAt(), renewal.invokedAt()));
  }

  /**
   * Returns the time of the first event that may have ended a hold before its expiry, or {@link
   * Call#NEVER}. These are a release, a revocation, a node shutdown, a loss after which the holder
   * releases, and an acquire with an unknown outcome, which is rolled back.
   */
  static long byIntent(History history, LeaseHistory lease, Hold hold) {
    long first = hold.releaseInvokedAt();
    first = Math.min(first, history.nodeOf(hold.handle()).closedAt());
    first = Math.min(first, history.unknownAcquireAfter(hold.handle(), hold.grantedAt()));
    Call revocation = lease.revocationOf(hold.token());
    first = revocation == null ? first : Math.min(first, revocation.invokedAt());
    // The release may reach the store before the handler runs.
    boolean released = lease.grantOf(hold).endedAs(Kind.RELEASED);
    for (Lost lost : hold.losses()) {
      if (releasesAfter(lost)) {
        first = Math.min(first, released ? hold.lastAliveAt() : lost.from());
      }
    }
    return first;
  }

  /** Whether the holder ended the hold itself and then released the lease. */
  private static boolean releasesAfter(Lost lost) {
    return !HttpOwners.includes(lost.handle())
        && lost.reason() != Reason.EXPIRED
        && lost.reason() != Reason.TAKEN_OVER;
  }

  /**
   * The last call before an instant that is known to have renewed a hold: its grant, or a
   * confirming acquire. It reached the store after it was invoked.
   */
  static Call lastRenewal(Call acquire, List<Call> confirms, long before) {
    Call last = acquire;
    for (Call confirm : confirms) {
      if (confirm.returnedAt() < before && confirm.invokedAt() > last.invokedAt()) {
        last = confirm;
      }
    }
    return last;
  }

  /** Returns the earliest expiry after a renewal, assuming the fastest allowed clock. */
  static long byExpiry(Call renewal, double drift) {
    return renewal.invokedAt() + (long) (renewal.invoke().ttlNanos() / (1 + drift));
  }
}
