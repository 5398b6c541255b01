package io.leasehold.harness.check;

import io.leasehold.harness.check.history.HistoryEvent.Watched;
import java.util.List;

/**
 * S1: if hold g precedes hold h of the same lease, no alive sample of g lies entirely after h is
 * known to have started. A hold is known to have started once its acquire has returned or it was
 * sampled alive. Nor does one follow a watch's report that g has ended. A confirming acquire of g
 * counts as a sample. {@link UnsafeEnds} are exempt.
 */
final class Exclusion implements Check {

  @Override
  public void check(History history, Findings findings) {
    for (LeaseHistory lease : history.leases()) {
      UnsafeEnds unsafe = new UnsafeEnds(history, lease);
      for (int i = 0; i < lease.holds().size(); i++) {
        Hold hold = lease.holds().get(i);
        Hold successor = lease.successor(i);
        Watched ending = lease.grantOf(hold).ending();
        boolean sampled = hold.lastTrue() != null || !hold.confirms().isEmpty();
        if (!sampled || (successor == null && ending == null) || unsafe.includes(i)) {
          continue;
        }
        findings.checked(Rule.S1, 1);
        if (successor != null && lastValidAt(hold) > successor.provenAt()) {
          check(lease, i, successor, findings);
        } else if (ending != null && lastValidAt(hold) > ending.at()) {
          findings.violated(
              Rule.S1,
              lease.name(),
              lastValidAt(hold),
              "token %s was still alive at %s, but the store had ended it"
                  .formatted(hold.token(), CallText.seconds(lastValidAt(hold))),
              List.of(Evidence.grantOf("hold", hold), ObservedOrder.evidence("ended", ending)));
        }
      }
    }
  }

  private static long lastValidAt(Hold hold) {
    return hold.confirms().stream()
        .mapToLong(Call::invokedAt)
        .reduce(hold.lastAliveAt(), Math::max);
  }

  private static void check(LeaseHistory lease, int index, Hold successor, Findings findings) {
    Hold hold = lease.holds().get(index);
    long over = successor.provenAt();
    if (hold.lastTrue() != null && hold.lastAliveAt() > over) {
      findings.violated(
          Rule.S1,
          lease.name(),
          hold.lastAliveAt(),
          "two holders: token %s was still alive at %s, but token %s had been granted by %s"
              .formatted(
                  hold.token(),
                  CallText.seconds(hold.lastAliveAt()),
                  successor.token(),
                  CallText.seconds(over)),
          List.of(
              Evidence.grantOf("older hold", hold),
              Evidence.grantOf("newer hold", successor),
              Evidence.last("still alive", hold.lastTrue())));
    }
    for (Call confirm : hold.confirms()) {
      if (confirm.invokedAt() > over) {
        findings.violated(
            Rule.S1,
            lease.name(),
            confirm.invokedAt(),
            "two holders: token %s was confirmed after token %s had been granted"
                .formatted(hold.token(), successor.token()),
            List.of(
                Evidence.grantOf("older hold", hold),
                Evidence.grantOf("newer hold", successor),
                Evidence.of("confirmed", confirm)));
      }
    }
  }
}
