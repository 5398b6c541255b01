package io.leasehold.harness.check;

import io.leasehold.LeaseLost.Reason;
import io.leasehold.harness.check.history.Handle;
import io.leasehold.harness.check.history.HistoryEvent.Lost;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds the holds of one lease that may have ended in a way that is documented as unsafe: by an
 * unsafe revocation, or by a reclaim from a newer session of the same owner. A call counts only if
 * it may have taken effect before the next hold began. Immutable.
 */
final class UnsafeEnds {

  /** A call that may have ended a hold, between its invocation and {@code until}. */
  private record Attempt(Call call, long until) {}

  private final LeaseHistory lease;
  private final List<Call> revocations;
  private final List<Attempt> hiddenReclaims;

  /** Null if no call of this lease reclaims. */
  private final @Nullable SessionAges sessions;

  UnsafeEnds(History history, LeaseHistory lease) {
    this.lease = lease;
    revocations =
        lease.calls().stream()
            .filter(call -> call.mayHaveRevoked() && call.invoke().unsafe())
            .toList();
    List<Call> reclaims = lease.calls().stream().filter(call -> call.invoke().reclaim()).toList();
    // A waiter that times out may have been granted the lease at the last moment.
    hiddenReclaims =
        reclaims.stream()
            .filter(
                call -> call.mayHideAGrant() || (call.isRefusal() && call.invoke().waitNanos() > 0))
            .map(call -> new Attempt(call, settledAt(history, call)))
            .toList();
    sessions = reclaims.isEmpty() ? null : new SessionAges(history);
  }

  /** When a call can no longer take effect. Without a response, it may still be in transit. */
  private static long settledAt(History history, Call call) {
    if (!call.isUnknown()) {
      return call.returnedAt();
    }
    long abandonedAt = Math.min(call.returnedAt(), history.nodeOf(call.handle()).endedAt());
    return history.faultFree().after(abandonedAt, history.header().parameters().answerNanos());
  }

  /** Whether the hold at {@code index} may have ended unsafely. */
  boolean includes(int index) {
    return earliest(index) != Call.NEVER;
  }

  /** The earliest time at which that can have happened, or {@link Call#NEVER}. */
  long earliest(int index) {
    Hold hold = lease.holds().get(index);
    long first = Call.NEVER;
    for (Call call : revocations) {
      if (call.invoke().token() == hold.token()) {
        first = Math.min(first, call.invokedAt());
      }
    }
    for (Attempt attempt : hiddenReclaims) {
      if (attempt.until() >= requestedAt(hold) && mayReclaim(attempt.call(), hold.handle())) {
        first = Math.min(first, attempt.call().invokedAt());
      }
    }
    Call next = index + 1 < lease.holds().size() ? lease.holds().get(index + 1).acquire() : null;
    if (next != null && mayReclaim(next, hold.handle())) {
      first = Math.min(first, next.invokedAt());
    }
    return first <= lease.supersededAt(index) ? first : Call.NEVER;
  }

  /** Whether an unsafe end may be the cause of a loss of the hold at {@code index}. */
  boolean mayExplain(int index, Lost lost) {
    return includes(index)
        || (lost.reason() == Reason.TAKEN_OVER
            && rejectedReclaimMayExplain(lease.holds().get(index), lost.at()));
  }

  /**
   * Whether a rejected reclaim may have ended the hold by this time. A client whose grant ends
   * before its response arrives asks again, and reports only the second result.
   */
  private boolean rejectedReclaimMayExplain(Hold hold, long lostAt) {
    return lease.calls().stream()
        .filter(call -> call.invokedAt() <= lostAt && call.returnedAt() >= requestedAt(hold))
        .anyMatch(call -> call.isRefusal() && mayReclaim(call, hold.handle()));
  }

  private static long requestedAt(Hold hold) {
    return hold.acquire() == null ? Long.MIN_VALUE : hold.acquire().invokedAt();
  }

  private boolean mayReclaim(Call call, Handle holder) {
    return sessions != null
        && call.invoke().reclaim()
        && call.handle().owner().equals(holder.owner())
        && sessions.mayBeNewer(call, holder);
  }

  /** Counts the holds whose holder reported a takeover, and whose successor reclaimed the lease. */
  long reclaimCount() {
    long count = 0;
    for (int i = 0; i + 1 < lease.holds().size(); i++) {
      Hold hold = lease.holds().get(i);
      Call next = lease.holds().get(i + 1).acquire();
      if (next != null
          && mayReclaim(next, hold.handle())
          && hold.losses().stream().anyMatch(lost -> lost.reason() == Reason.TAKEN_OVER)) {
        count++;
      }
    }
    return count;
  }
}
