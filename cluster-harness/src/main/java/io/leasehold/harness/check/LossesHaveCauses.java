package io.leasehold.harness.check;

import io.leasehold.LeaseLost.Reason;
import io.leasehold.harness.check.history.HistoryEvent.Lost;
import io.leasehold.harness.check.history.HttpOwners;
import java.util.List;

/**
 * L2: no loss without a cause. A hold that ran out, or whose session was forgotten, must have had
 * something disturb a member or its own process within its time to live before; one that was
 * revoked, somebody who asked for it; one that was taken over although it had not run out, its own
 * owner's reclaim; one closed, a node that was closing. {@link HttpOwners} defines the reasons of
 * HTTP holders.
 */
final class LossesHaveCauses implements Check {

  @Override
  public void judge(History history, Findings findings) {
    for (LeaseHistory lease : history.leases()) {
      for (int i = 0; i < lease.holds().size(); i++) {
        Hold hold = lease.holds().get(i);
        for (Lost lost : hold.losses()) {
          if (hold.acquire() == null) {
            continue;
          }
          findings.judged(Rule.L2, 1);
          if (!hasCause(history, lease, i, hold.acquire(), lost)) {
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
      History history, LeaseHistory lease, int index, Call acquire, Lost lost) {
    Hold hold = lease.holds().get(index);
    Call revocation = lease.revocationOf(hold);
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
    if (lease.endedUnsafely(index)) {
      return true;
    }
    long since = lost.from() - acquire.invoke().ttlNanos();
    return !history.calmOf(hold.handle().node()).between(since, lost.at());
  }
}
