package io.leasehold.harness.check;

import io.leasehold.harness.check.history.HistoryEvent.Watched;
import java.util.List;

/**
 * S10: every grant and revocation that a watch reports has a call that can have caused it, so a
 * call that definitely failed has no effect. {@link Origins} has the causes of a grant.
 */
final class FailuresHaveNoEffect implements Check {

  @Override
  public void check(History history, Findings findings) {
    for (LeaseHistory lease : history.leases()) {
      Origins origins = new Origins(history, lease);
      for (Grant grant : lease.grants()) {
        Watched seen = grant.seen();
        if (seen != null) {
          String what =
              "token %s was granted to %s/%s without a matching acquire"
                  .formatted(grant.token(), seen.holder(), seen.owner());
          check(!origins.of(grant).isEmpty(), seen, what, findings);
        }
        Watched revoked = grant.revocation();
        if (revoked != null) {
          Call call = lease.revocationOf(grant.token());
          String what = "token %s was revoked without a matching call".formatted(grant.token());
          check(call != null && call.invokedAt() <= revoked.at(), revoked, what, findings);
        }
      }
    }
  }

  private static void check(boolean caused, Watched event, String what, Findings findings) {
    findings.checked(Rule.S10, 1);
    if (!caused) {
      findings.violated(
          Rule.S10,
          event.lease(),
          event.at(),
          what,
          List.of(ObservedOrder.evidence("observed", event)));
    }
  }
}
