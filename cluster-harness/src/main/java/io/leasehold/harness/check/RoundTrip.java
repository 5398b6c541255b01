package io.leasehold.harness.check;

import java.util.function.Predicate;

/** Measures the store's response time, so that bounds on recipes scale with a busy host. */
final class RoundTrip {

  private RoundTrip() {}

  /**
   * Returns the mean duration of the selected calls that were answered without queueing; 0 if there
   * are none. Each is weighted by its duration, because a slow period contains few calls.
   */
  static long nanos(History history, Predicate<Call> selected) {
    double sum = 0;
    double squares = 0;
    for (LeaseHistory lease : history.leases()) {
      for (Call call : lease.calls()) {
        if (call.isOk() && call.invoke().waitNanos() == 0 && selected.test(call)) {
          double duration = (double) (call.returnedAt() - call.invokedAt());
          sum += duration;
          squares += duration * duration;
        }
      }
    }
    return sum > 0 ? (long) (squares / sum) : 0;
  }
}
