package io.leasehold.harness.check;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * S8: an acquire is rejected only if a {@linkplain LeaseStates#explaining tenure explains that}.
 * S9: the same after a release. S23: a wait is not rejected before its end.
 */
final class JustifiedRejections implements Check {

  @Override
  public void check(History history, Findings findings) {
    for (LeaseHistory lease : history.leases()) {
      LeaseStates states = new LeaseStates(history, lease);
      int unproven = 0;
      for (Call call : lease.calls()) {
        if (call.isRefusal() && lastedLongEnough(history, call, findings)) {
          List<Tenure> tenures = states.explaining(call);
          if (tenures.stream().allMatch(tenure -> tenure.grant() != null)) {
            check(
                call,
                !tenures.isEmpty(),
                states.endedBefore(history.earliestTimeout(call)),
                findings);
          } else if (tenures.stream().allMatch(tenure -> tenure.grant() == null)) {
            unproven++;
          }
        }
      }
      if (unproven > 0) {
        findings.abandon(
            "no watch covered %s of the rejections of lease %s".formatted(unproven, lease.name()));
      }
    }
  }

  private static boolean lastedLongEnough(History history, Call refusal, Findings findings) {
    if (!refusal.isTimedOutWait()) {
      return true;
    }
    findings.checked(Rule.S23, 1);
    if (refusal.returnedAt() >= history.earliestTimeout(refusal)) {
      return true;
    }
    findings.violated(
        Rule.S23,
        refusal.lease(),
        refusal.returnedAt(),
        "a wait of %s was rejected after %s"
            .formatted(
                CallText.duration(refusal.invoke().waitNanos()),
                CallText.duration(refusal.returnedAt() - refusal.invokedAt())),
        List.of(Evidence.of("refused", refusal)));
    return false;
  }

  private static void check(
      Call refusal, boolean explained, @Nullable Grant ended, Findings findings) {
    Call release = ended == null || ended.hold() == null ? null : ended.hold().confirmedRelease();
    findings.checked(Rule.S8, 1);
    findings.checked(Rule.S9, release == null ? 0 : 1);
    if (explained) {
      return;
    }
    List<Evidence> evidence = new ArrayList<>();
    String what = "rejected although no other owner could have held the lease";
    if (ended != null) {
      evidence.add(ended.evidence("earlier hold"));
      if (release != null) {
        what =
            "rejected although token %s had been released by %s"
                .formatted(ended.token(), CallText.seconds(release.returnedAt()));
        evidence.add(Evidence.of("released", release));
      }
    }
    evidence.add(Evidence.of("refused", refusal));
    findings.violated(
        release == null ? Rule.S8 : Rule.S9, refusal.lease(), refusal.invokedAt(), what, evidence);
  }
}
