package io.leasehold.harness.check;

import java.util.List;

/**
 * S5: unless a hold may have been released, revoked or reclaimed, the next grant comes at least one
 * TTL, less the drift, after its session's last known renewal. The grant and every confirming
 * acquire count as renewals at their invocation time, because they reached the store after it.
 */
final class EarlyTakeover implements Check {

  @Override
  public void check(History history, Findings findings) {
    double drift = history.header().parameters().drift();
    for (LeaseHistory lease : history.leases()) {
      UnsafeEnds unsafe = new UnsafeEnds(history, lease);
      for (int i = 0; i < lease.holds().size(); i++) {
        Hold hold = lease.holds().get(i);
        Hold successor = lease.successor(i);
        if (hold.acquire() == null || successor == null) {
          continue;
        }
        long taken = successor.provenAt();
        if (EarliestEnd.byIntent(history, lease, hold) <= taken || unsafe.includes(i)) {
          continue;
        }
        findings.checked(Rule.S5, 1);
        Call renewal = EarliestEnd.lastRenewal(hold.acquire(), hold.confirms(), taken);
        long earliest = EarliestEnd.byExpiry(renewal, drift);
        if (taken < earliest) {
          findings.violated(
              Rule.S5,
              lease.name(),
              taken,
              "token %s was followed by token %s by %s, %s before it could have expired"
                  .formatted(
                      hold.token(),
                      successor.token(),
                      CallText.seconds(taken),
                      CallText.duration(earliest - taken)),
              List.of(
                  Evidence.of("last renewal", renewal), Evidence.grantOf("taken over", successor)));
        }
      }
    }
  }
}
