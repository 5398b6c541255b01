package io.leasehold.harness.check;

import io.leasehold.harness.check.History.NodeRun;
import io.leasehold.harness.check.history.HistoryEvent.Digest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * S14: an acknowledged grant reaches every replica despite kills and power loss. After enough
 * fault-free time to catch up, each replica's last token is at least the granted one. S5 and S8
 * check that the hold itself survives: no other owner gets the lease early.
 *
 * <p>A new JVM applies its backlog slowly. Until a replica has first caught up, it therefore gets
 * the recovery time instead of the response time, provided that its index advances and is not known
 * to include the grant.
 */
final class Durability implements Check {

  @Override
  public void check(History history, Findings findings) {
    long answer = history.header().parameters().answerNanos();
    long recovery = history.header().parameters().recoveryNanos();
    TreeMap<Long, Hold> greatestBy = new TreeMap<>();
    for (Hold hold : acknowledged(history)) {
      Hold greatest = greatestBy.isEmpty() ? null : greatestBy.lastEntry().getValue();
      if (greatest == null || hold.token() > greatest.token()) {
        greatestBy.put(history.faultFree().after(hold.grantedAt(), answer), hold);
      }
    }
    Map<NodeRun, Long> indexes = new HashMap<>();
    Set<NodeRun> caughtUp = new HashSet<>();
    for (Digest digest : history.digests()) {
      NodeRun run = new NodeRun(digest.node(), digest.run());
      boolean advances = digest.index() > indexes.getOrDefault(run, Long.MAX_VALUE);
      indexes.put(run, digest.index());
      var entry = greatestBy.lowerEntry(digest.before());
      @Nullable Hold greatest = entry == null ? null : entry.getValue();
      if (greatest == null || startedWithin(answer, history, digest)) {
        continue;
      }
      if (advances
          && !caughtUp.contains(run)
          && startedWithin(recovery, history, digest)
          && !isAppliedBy(digest.index(), greatest, history)) {
        continue;
      }
      caughtUp.add(run);
      findings.checked(Rule.S14, 1);
      if (digest.lastToken() < greatest.token()) {
        findings.violated(
            Rule.S14,
            greatest.handle().lease(),
            digest.at(),
            "token %s was acknowledged, but the last token of %s is smaller"
                .formatted(greatest.token(), digest.node()),
            List.of(Evidence.grantOf("hold", greatest), ReplicaDigests.evidence(digest)));
      }
    }
  }

  /** Whether any replica had the hold's token at this index or an earlier one. */
  private static boolean isAppliedBy(long index, Hold hold, History history) {
    return history.digests().stream()
        .anyMatch(digest -> digest.index() <= index && digest.lastToken() >= hold.token());
  }

  /** Whether the digest was taken within so much fault-free time after its node's start. */
  private static boolean startedWithin(long nanos, History history, Digest digest) {
    NodeHistory run =
        history.nodes().getOrDefault(new NodeRun(digest.node(), digest.run()), NodeHistory.UNKNOWN);
    long started = Math.max(0, run.startedAt());
    return history.faultFreeOf(digest.node()).after(started, nanos) >= digest.before();
  }

  /** Returns the acknowledged holds, sorted by the return time of their acquires. */
  private static List<Hold> acknowledged(History history) {
    List<Hold> holds = new ArrayList<>();
    for (LeaseHistory lease : history.leases()) {
      lease.holds().stream().filter(hold -> hold.acquire() != null).forEach(holds::add);
    }
    holds.sort(Comparator.comparingLong(Hold::grantedAt));
    return holds;
  }
}
