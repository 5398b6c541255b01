package io.leasehold.harness.check;

import io.leasehold.harness.check.history.HistoryEvent.Fault;

/**
 * A fault from its beginning to its end.
 *
 * @param endedAt the end of the history if the fault was never reverted
 */
public record FaultSpan(Fault fault, long endedAt) {

  /** Whether this is an observed host stall instead of an injected fault. */
  public boolean isStall() {
    return fault.kind().equals(Fault.STALL);
  }

  /** The fault's start time. */
  public long beganAt() {
    return fault.at();
  }
}
