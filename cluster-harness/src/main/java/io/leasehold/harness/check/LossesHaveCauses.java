package io.leasehold.harness.check;

import io.leasehold.LeaseLost.Reason;
import io.leasehold.harness.check.history.HistoryEvent.Lost;
import io.leasehold.harness.check.history.HttpOwners;
import java.util.List;

/**
 * L2: every loss has a cause. An expiry or a lost session requires a fault of a member or of the
 * holder's process within the preceding TTL. A revocation requires a revoke call, a takeover before
 * expiry requires a reclaim by a newer session of the same owner, and a close requires a node
 * shutdown. {@link HttpOwners} defines the reasons of HTTP holders.
 */
final class LossesHaveCauses implements Check {

  @Override
  public void check(History history, Findings findings) {
    for (LeaseHistory lease : history.leases()) {
      UnsafeEnds unsafe = new UnsafeEnds(history, lease);
      for (int i = 0; i < lease.holds().size(); i++) {
        Hold hold = lease.holds().get(i);
        for (Lost lost : hold.losses()) {
          if (hold.acquire() == null) {
            continue;
          }
          findings.checked(Rule.L2, 1);
          if (!hasCause(history, lease, unsafe, i, hold.acquire(), lost)) {
            findings.violated(
                Rule.L2,
                lease.name(),
                lost.at(),
                "token %s was lost (%s) without a cause".formatted(hold.token(), lost.reason()),
                List.of(Evidence.grantOf("hold", hold), Evidence.of("reported", lost)));
          }
        }
      }
    }
  }

  private static boolean hasCause(
      History history, LeaseHistory lease, UnsafeEnds unsafe, int index, Call acquire, Lost lost) {
    Hold hold = lease.holds().get(index);
    Call revocation = lease.revocationOf(hold.token());
    boolean revoked = revocation != null && revocation.invokedAt() <= lost.at();
    if (lost.reason() == Reason.REVOKED) {
      return revoked;
    }
    if (HttpOwners.includes(hold.handle())
        && (lost.reason() == Reason.EXPIRED || (lost.reason() == Reason.SESSION_LOST && revoked))) {
      return true;
    }
    if (lost.reason() == Reason.CLOSED) {
      return history.nodeOf(hold.handle()).endedAt() <= lost.at();
    }
    if (unsafe.includes(index)) {
      return true;
    }
    long since = lost.from() - acquire.invoke().ttlNanos();
    return !history.faultFreeOf(hold.handle().node()).between(since, lost.at());
  }
}
