package io.leasehold.harness.check;

import static java.util.Objects.requireNonNull;

import io.leasehold.LeaseEvent.Kind;
import io.leasehold.harness.check.history.Handle;
import io.leasehold.harness.check.history.HistoryEvent.Watched;
import io.leasehold.harness.check.history.HttpOwners;
import java.util.List;

/**
 * Finds the acquires that can have caused a grant of one lease. A grant that no call returned needs
 * a call of its owner that was in progress then, and one of these reasons:
 *
 * <ul>
 *   <li>The call's outcome is unknown.
 *   <li>The call's wait timed out while the grant was on its way (R37).
 *   <li>The grant was revoked, expired or was reclaimed before the caller learned of it (R36, R73).
 * </ul>
 *
 * <p>An unknown call is assumed to have no effect once its wait, its TTL and 30 s without faults
 * have passed. A Java caller's next response settles it sooner, but HTTP requests have no order.
 */
final class Origins {

  private final History history;
  private final LeaseHistory lease;

  Origins(History history, LeaseHistory lease) {
    this.history = history;
    this.lease = lease;
  }

  /** Returns the calls of which one caused the grant; empty if none can have. */
  List<Call> of(Grant grant) {
    Call acquire = grant.acquire();
    if (acquire != null) {
      return List.of(acquire);
    }
    return lease.calls().stream()
        .filter(call -> call.isAcquire() && isByHolder(call, grant))
        .filter(call -> call.token() == 0 || call.token() > grant.token())
        .filter(call -> call.invokedAt() <= grant.startedBy())
        .filter(call -> settledAt(call) >= grant.startsAfter())
        .filter(call -> mayNotReport(call, grant))
        .toList();
  }

  private static boolean isByHolder(Call call, Grant grant) {
    Handle caller = call.handle();
    if (grant.hold() != null) {
      return caller.equals(grant.hold().handle());
    }
    Watched seen = requireNonNull(grant.seen());
    return caller.owner().equals(seen.owner()) && caller.node().equals(seen.holder());
  }

  private boolean mayNotReport(Call call, Grant grant) {
    if (call.mayHideAGrant()) {
      return !grant.endedAs(Kind.RELEASED) || mayHaveReleased(call, grant);
    }
    return call.isTimedOutWait() || mayHaveEndedDuring(call, grant);
  }

  /**
   * The request of a killed process may still be granted, and then expires. A release from that
   * process arrives before its successor has had a response. After a graceful shutdown, the
   * successor itself completes the releases, within a response time.
   */
  private boolean mayHaveReleased(Call call, Grant grant) {
    Handle caller = call.handle();
    boolean closed = history.nodeOf(caller).closedAt() != Call.NEVER;
    long delay = closed ? history.header().parameters().answerNanos() : 0;
    return HttpOwners.includes(caller)
        || lease.calls().stream()
            .filter(next -> next.handle().run() > caller.run() && isByHolder(next, grant))
            .noneMatch(next ->
                next.isAcquire() && next.isOk() && next.returnedAt() + delay < grant.startsAfter());
  }

  private boolean mayHaveEndedDuring(Call call, Grant grant) {
    Call revocation = lease.revocationOf(grant.token());
    if (revocation != null && revocation.invokedAt() <= call.returnedAt()) {
      return true;
    }
    if (grant.endedAs(Kind.RELEASED)) {
      return false;
    }
    return EarliestEnd.byExpiry(call, history.header().parameters().drift()) <= call.returnedAt()
        || lease.calls().stream().anyMatch(rival -> mayHaveReclaimed(rival, call, grant));
  }

  private boolean mayHaveReclaimed(Call rival, Call call, Grant grant) {
    return rival.invoke().reclaim()
        && !rival.isFailed()
        && rival.handle().owner().equals(call.handle().owner())
        && !rival.handle().equals(call.handle())
        && (rival.token() == 0 || rival.token() > grant.token())
        && rival.invokedAt() <= call.returnedAt()
        && settledAt(rival) >= call.invokedAt();
  }

  /**
   * The time after which an acquire cannot be granted. A session sends its requests in order, so a
   * response to a later one settles an unknown outcome. Without such a response, the request may be
   * in transit or queued until its wait, its TTL and the time for recovery have passed.
   */
  long settledAt(Call call) {
    if (!call.isUnknown() || call.wasWithdrawn()) {
      return call.returnedAt();
    }
    long settled =
        history
            .faultFree()
            .after(
                history.abandonedAt(call),
                call.invoke().ttlNanos() + history.header().parameters().recoveryNanos());
    if (HttpOwners.includes(call.handle())) {
      return settled;
    }
    return history.callsOf(call.handle()).stream()
        .filter(next -> next.isAcquire() && next.isOk() && next.invokedAt() > call.returnedAt())
        .findFirst()
        .map(Call::returnedAt)
        .orElse(settled);
  }
}
