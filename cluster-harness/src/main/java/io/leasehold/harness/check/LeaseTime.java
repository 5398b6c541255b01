package io.leasehold.harness.check;

import io.leasehold.harness.check.history.HistoryEvent.Digest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * S12: lease time never decreases along the log and never advances faster than a leader's clock
 * may. A run starts with an empty store, so lease time cannot exceed the run's elapsed time plus
 * the drift. A clock that jumps, such as the wall clock, violates one of the two conditions.
 *
 * <p>A history cannot show the rate of lease time between two entries, because it does not record
 * when the first was timestamped. Nor can it show that a term has one leader, because a node does
 * not report its role and term atomically. The leader's clock guarantees the former, which the
 * simulation in lease-raft checks on every entry, and Raft guarantees the latter.
 */
final class LeaseTime implements Check {

  @Override
  public void check(History history, Findings findings) {
    List<Digest> digests = new ArrayList<>(history.digests());
    digests.sort(Comparator.comparingLong(Digest::index));
    double rate = 1 + history.header().parameters().drift();
    Digest before = null;
    for (Digest digest : digests) {
      findings.checked(Rule.S12, 1);
      if (before != null && digest.leaseTimeNanos() < before.leaseTimeNanos()) {
        findings.violated(
            Rule.S12,
            "",
            digest.at(),
            "lease time decreases between index %s and %s"
                .formatted(before.index(), digest.index()),
            List.of(ReplicaDigests.evidence(before), ReplicaDigests.evidence(digest)));
      }
      if (digest.leaseTimeNanos() > digest.at() * rate) {
        findings.violated(
            Rule.S12,
            "",
            digest.at(),
            "lease time at index %s exceeds the run's length plus the allowed drift"
                .formatted(digest.index()),
            List.of(ReplicaDigests.evidence(digest)));
      }
      before = digest;
    }
  }
}
