package io.leasehold.harness.check;

import io.leasehold.LeaseLost.Reason;
import io.leasehold.harness.check.history.HistoryEvent.Lost;
import io.leasehold.harness.check.history.HttpOwners;
import io.leasehold.harness.check.history.SteadyLeases;
import java.util.List;

/**
 * L7: a hold with a TTL of at least 10 s is not lost if its holder was on the {@link MajoritySide}
 * for the preceding TTL. The rule leaves out revocations, takeovers, closes and HTTP holders, whose
 * renewals depend on the caller's retries. One check is one hold that was on the majority's side
 * when a member's fault began, and for a TTL afterwards or until its loss.
 */
final class MinorityFaults implements Check {

  @Override
  public void check(History history, Findings findings) {
    MajoritySide side = new MajoritySide(history);
    List<FaultSpan> faults = side.memberFaults();
    for (LeaseHistory lease : history.leases()) {
      UnsafeEnds unsafe = new UnsafeEnds(history, lease);
      for (int i = 0; i < lease.holds().size(); i++) {
        Hold hold = lease.holds().get(i);
        long ttl = hold.acquire() == null ? 0 : hold.acquire().invoke().ttlNanos();
        if (ttl < SteadyLeases.TTL.toNanos() || HttpOwners.includes(hold.handle())) {
          continue;
        }
        findings.checked(
            Rule.L7, faults.stream().filter(fault -> survived(hold, ttl, fault, side)).count());
        for (Lost lost : hold.losses()) {
          if (!hasOtherCause(lease, unsafe, i, lost)) {
            checkLoss(hold, ttl, lost, side, findings);
          }
        }
      }
    }
  }

  private static boolean survived(Hold hold, long ttl, FaultSpan fault, MajoritySide side) {
    long from = fault.beganAt();
    return hold.grantedAt() <= from
        && hold.lastAliveAt() >= from + ttl
        && side.includes(hold.handle().node(), from, from + ttl);
  }

  private static boolean hasOtherCause(
      LeaseHistory lease, UnsafeEnds unsafe, int index, Lost lost) {
    Call revocation = lease.revocationOf(lease.holds().get(index).token());
    return lost.reason() == Reason.CLOSED
        || (revocation != null && revocation.invokedAt() <= lost.at())
        || unsafe.includes(index);
  }

  private static void checkLoss(
      Hold hold, long ttl, Lost lost, MajoritySide side, Findings findings) {
    long from = Math.min(lost.from(), hold.firstFalseAt()) - ttl;
    String node = hold.handle().node();
    // L2 reports a loss while all members were healthy.
    if (!side.includes(node, from, lost.at()) || side.includesAll(from, lost.at())) {
      return;
    }
    findings.checked(Rule.L7, 1);
    findings.violated(
        Rule.L7,
        hold.handle().lease(),
        lost.at(),
        "token %s was lost (%s), although %s and a majority of the members were healthy"
            .formatted(hold.token(), lost.reason(), node),
        List.of(Evidence.grantOf("hold", hold), Evidence.of("reported", lost)));
  }
}
