package io.leasehold.harness.check;

import io.leasehold.harness.check.history.HistoryEvent.Read;
import java.util.ArrayList;
import java.util.List;

/** S24: a read returns a state that the lease had at some time during the call. */
final class FreshReads implements Check {

  @Override
  public void check(History history, Findings findings) {
    for (LeaseHistory lease : history.leases()) {
      if (!lease.reads().isEmpty()) {
        LeaseStates states = new LeaseStates(history, lease);
        lease.reads().forEach(read -> check(read, states, findings));
      }
    }
  }

  private static void check(Read read, LeaseStates states, Findings findings) {
    findings.checked(Rule.S24, 1);
    if (states.showing(read.token(), read.before(), read.at()).isEmpty()) {
      List<Evidence> evidence = new ArrayList<>(states.evidence(read.before(), read.at()));
      evidence.add(Evidence.of("stale", read));
      findings.violated(
          Rule.S24,
          read.handle().lease(),
          read.at(),
          read.token() == 0
              ? "a read found the lease free, although it was held throughout the call"
              : "a read found token %s, which the lease did not have during the call"
                  .formatted(read.token()),
          evidence);
    }
  }
}
