package io.leasehold.harness.check;

import io.leasehold.LeaseLost.Reason;
import io.leasehold.harness.check.history.Handle;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds the holds of one lease that may have ended in a way that is documented as unsafe: by an
 * unsafe revocation, or by a reclaim from a newer session of the same owner. A call counts only if
 * it may have taken effect before the next hold began. Immutable.
 */
final class UnsafeEnds {

  private final History history;
  private final LeaseHistory lease;
  private final Origins origins;
  private final List<Call> revocations;

  /** The reclaims that may have had a grant that they did not return. */
  private final List<Call> hiddenReclaims;

  /** Null if no call of this lease reclaims. */
  private final @Nullable SessionAges sessions;

  UnsafeEnds(History history, LeaseHistory lease) {
    this.history = history;
    this.lease = lease;
    origins = new Origins(history, lease);
    revocations =
        lease.calls().stream()
            .filter(call -> call.mayHaveRevoked() && call.invoke().unsafe())
            .toList();
    List<Call> reclaims = lease.calls().stream().filter(call -> call.invoke().reclaim()).toList();
    hiddenReclaims =
        reclaims.stream().filter(call -> call.mayHideAGrant() || call.isTimedOutWait()).toList();
    sessions = reclaims.isEmpty() ? null : new SessionAges(history);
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
    for (Call call : sessions == null ? List.<Call>of() : successorsOf(lease.grantOf(hold))) {
      if (mayReclaim(call, hold.handle())) {
        first = Math.min(first, call.invokedAt());
      }
    }
    return first <= lease.supersededAt(index) ? first : Call.NEVER;
  }

  /** The acquires that may have taken a grant over. */
  private List<Call> successorsOf(Grant grant) {
    if (grant.endedSafely()) {
      return List.of();
    }
    Grant next = lease.grantAfter(grant.token());
    List<Call> calls = new ArrayList<>(next == null ? List.of() : origins.of(next));
    hiddenReclaims.stream()
        .filter(call -> grant.gapFrom() != Call.NEVER && arrivedBy(call) >= grant.gapFrom())
        .forEach(calls::add);
    return List.copyOf(calls);
  }

  /** A reclaim takes effect on arrival. Without a response, it may still be in transit. */
  private long arrivedBy(Call call) {
    long answerNanos = history.header().parameters().answerNanos();
    return call.isUnknown()
        ? history.faultFree().after(history.abandonedAt(call), answerNanos)
        : call.returnedAt();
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
