package io.leasehold.harness.check;

/**
 * LIN: the acquires, releases and revocations of a lease have a total order that explains every
 * result, with each call taking effect between its invocation and its return. {@link OrderSearch}
 * searches for that order.
 */
final class Linearizability implements Check {

  @Override
  public void check(History history, Findings findings) {
    for (LeaseHistory lease : history.leases()) {
      new OrderSearch(history, lease).run(findings);
    }
  }
}
