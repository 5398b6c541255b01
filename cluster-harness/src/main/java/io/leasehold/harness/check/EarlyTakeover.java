package io.leasehold.harness.check;

import static java.util.Objects.requireNonNull;

import io.leasehold.LeaseEvent.Kind;
import io.leasehold.harness.check.history.HistoryEvent.Watched;
import java.util.List;

/**
 * S5: unless a hold may have been released, revoked or reclaimed, it ends at least one TTL, less
 * the drift, after its session's last known renewal. The grant and every confirming acquire count
 * as renewals at their invocation time, because they reached the store after it.
 */
final class EarlyTakeover implements Check {

  @Override
  public void check(History history, Findings findings) {
    double drift = history.header().parameters().drift();
    for (LeaseHistory lease : history.leases()) {
      UnsafeEnds unsafe = new UnsafeEnds(history, lease);
      for (int i = 0; i < lease.holds().size(); i++) {
        Hold hold = lease.holds().get(i);
        Grant grant = lease.grantOf(hold);
        Watched ending = grant.ending();
        long ended = Math.min(lease.supersededAt(i), ending == null ? Call.NEVER : ending.at());
        boolean intended =
            (ending == null || grant.endedAs(Kind.RELEASED))
                && EarliestEnd.byIntent(history, lease, hold) <= ended;
        if (hold.acquire() == null || ended == Call.NEVER || intended || unsafe.includes(i)) {
          continue;
        }
        findings.checked(Rule.S5, 1);
        Call renewal = EarliestEnd.lastRenewal(hold.acquire(), hold.confirms(), ended);
        long earliest = EarliestEnd.byExpiry(renewal, drift);
        if (ended < earliest) {
          findings.violated(
              Rule.S5,
              lease.name(),
              ended,
              "token %s had ended by %s, %s before it could have expired"
                  .formatted(
                      hold.token(), CallText.seconds(ended), CallText.duration(earliest - ended)),
              List.of(
                  Evidence.of("last renewal", renewal),
                  ending != null && ending.at() == ended
                      ? ObservedOrder.evidence("ended", ending)
                      : Evidence.grantOf("taken over", requireNonNull(lease.successor(i)))));
        }
      }
    }
  }
}
