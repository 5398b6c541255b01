package io.leasehold.harness.check;

import io.leasehold.LeaseLost;
import io.leasehold.harness.check.history.HistoryHeader;
import io.leasehold.harness.check.history.HttpOwners;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * L6: after the last fault, every process with HTTP holders has acquired, renewed and released a
 * lease over HTTP. Holders that never hold would satisfy all other rules. The run waits for this,
 * so no time bound is needed here.
 */
final class HttpProgress implements Check {

  @Override
  public void check(History history, Findings findings) {
    String nodes = history.header().notes().get(HistoryHeader.HTTP_NOTE);
    if (nodes == null || history.drainedAt() == Call.NEVER) {
      return;
    }
    for (String node : nodes.split(",")) {
      findings.checked(Rule.L6, 1);
      if (holds(history)
          .filter(hold -> hold.handle().node().equals(node) && !hold.confirms().isEmpty())
          .noneMatch(hold ->
              Recovery.acquiredAndReleased(hold, history.faultsOverAt(), history.endedAt()))) {
        String what = node + " did not acquire, renew and release over HTTP after the last fault";
        findings.violated(Rule.L6, "", history.drainedAt(), what, List.of());
      }
    }
  }

  /** Returns the HTTP holders' totals as one line. */
  static String summary(History history) {
    long losses = holds(history).mapToLong(hold -> hold.losses().size()).sum();
    long abandoned =
        holds(history)
            .flatMap(hold -> hold.losses().stream())
            .filter(lost -> lost.reason() == LeaseLost.Reason.EXPIRED)
            .count();
    return String.format(
        Locale.ROOT,
        "HTTP holders: %,d grants, %,d renewals, %,d left to expire, %,d lost",
        holds(history).count(),
        holds(history).mapToLong(hold -> hold.confirms().size()).sum(),
        abandoned,
        losses - abandoned);
  }

  private static Stream<Hold> holds(History history) {
    return history.leases().stream()
        .flatMap(lease -> lease.holds().stream())
        .filter(hold -> HttpOwners.includes(hold.handle()));
  }
}
