package io.leasehold.harness.check;

import io.leasehold.LeaseEvent.Kind;
import io.leasehold.harness.check.history.HistoryEvent.Watched;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * S25: a revocation returns whether the lease had its token. After one has returned true, the grant
 * is not confirmed again, and is not alive for more than its TTL. A watch that reports the whole
 * grant also reports its revocation.
 */
final class Revocations implements Check {

  @Override
  public void check(History history, Findings findings) {
    for (LeaseHistory lease : history.leases()) {
      List<Call> calls = lease.calls().stream().filter(it -> it.isRevoke() && it.isOk()).toList();
      if (calls.isEmpty()) {
        continue;
      }
      LeaseStates states = new LeaseStates(history, lease);
      for (Call call : calls) {
        findings.checked(Rule.S25, 1);
        Grant grant = lease.grantOf(call.invoke().token());
        if (positionsOf(call, states).isEmpty()) {
          String state = call.mayHaveRevoked() ? "did not exist" : "existed throughout";
          violated(call, grant, "returned, although the grant " + state, findings);
        } else if (grant != null && call.mayHaveRevoked()) {
          checkEffect(history, call, grant, findings);
        }
      }
    }
  }

  /** The positions that fit the result of a revocation. */
  static List<Integer> positionsOf(Call revocation, LeaseStates states) {
    long token = revocation.invoke().token();
    return revocation.mayHaveRevoked()
        ? states.showing(token, revocation.invokedAt(), revocation.returnedAt())
        : states.notShowing(token, revocation.invokedAt(), revocation.returnedAt());
  }

  private static void checkEffect(History history, Call call, Grant grant, Findings findings) {
    Hold hold = grant.hold();
    if (hold != null && hold.acquire() != null) {
      double drift = history.header().parameters().drift();
      long ttl = (long) (hold.acquire().invoke().ttlNanos() * (1 + drift));
      if (hold.lastAliveAt() > call.returnedAt() + ttl) {
        violated(call, grant, "succeeded, but the hold was alive a TTL later", findings);
        return;
      }
      if (hold.confirms().stream().anyMatch(confirm -> confirm.invokedAt() > call.returnedAt())) {
        violated(call, grant, "succeeded, but the hold was confirmed afterwards", findings);
        return;
      }
    }
    if (grant.revocation() == null && isWatchedThroughout(history, call.lease(), grant)) {
      violated(call, grant, "succeeded, but no watch reported it", findings);
    }
  }

  private static boolean isWatchedThroughout(History history, String lease, Grant grant) {
    for (Watches.Segment segment : history.watches().segmentsOf(lease)) {
      List<Watched> events =
          segment.eventsOf(lease).stream().filter(it -> it.token() == grant.token()).toList();
      if (events.stream().anyMatch(event -> event.kind() == Kind.GRANTED)
          && events.stream().anyMatch(Watches::isEnding)) {
        return true;
      }
    }
    return false;
  }

  private static void violated(Call call, @Nullable Grant grant, String what, Findings findings) {
    List<Evidence> evidence = new ArrayList<>();
    if (grant != null) {
      evidence.add(grant.evidence("hold"));
    }
    evidence.add(Evidence.of("revocation", call));
    findings.violated(
        Rule.S25,
        call.lease(),
        call.returnedAt(),
        "the revocation of token %s %s".formatted(call.invoke().token(), what),
        evidence);
  }
}
