package io.leasehold.harness.check;

import java.util.ArrayList;
import java.util.List;

/**
 * S8: an acquire is rejected only if another owner may have held the lease between its invocation
 * (for a waiter, the earliest end of its wait) and its return. S9: a hold whose release had been
 * acknowledged by then does not justify a rejection.
 */
final class JustifiedRejections implements Check {

  @Override
  public void check(History history, Findings findings) {
    double drift = history.header().parameters().drift();
    for (LeaseHistory lease : history.leases()) {
      LongestTenures tenures = new LongestTenures(Tenure.of(lease), Tenure::to);
      for (Call call : lease.calls()) {
        if (call.isRefusal()) {
          check(lease, call, refusedFrom(call, drift), tenures, findings);
        }
      }
    }
  }

  /** The earliest time at which the rejection can have taken effect. */
  static long refusedFrom(Call refusal, double drift) {
    return refusal.invokedAt() + (long) (refusal.invoke().waitNanos() * (1 - drift));
  }

  private static void check(
      LeaseHistory lease, Call refusal, long from, LongestTenures tenures, Findings findings) {
    findings.checked(Rule.S8, 1);
    Tenure last = tenures.begunBy(refusal.returnedAt(), refusal.handle());
    if (last != null && last.releasedBy() != null) {
      findings.checked(Rule.S9, 1);
    }
    if (last != null && last.to() >= from) {
      return;
    }
    List<Evidence> evidence = new ArrayList<>();
    Rule rule = Rule.S8;
    String what = "rejected although no other owner could have held the lease";
    if (last != null) {
      evidence.add(last.why().get());
      if (last.releasedBy() != null) {
        rule = Rule.S9;
        what =
            "rejected although token %s had been released by %s"
                .formatted(last.token(), CallText.seconds(last.to()));
        evidence.add(Evidence.of("released", last.releasedBy()));
      }
    }
    evidence.add(Evidence.of("refused", refusal));
    findings.violated(rule, lease.name(), refusal.invokedAt(), what, evidence);
  }
}
