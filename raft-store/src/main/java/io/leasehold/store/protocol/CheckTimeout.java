package io.leasehold.store.protocol;

import io.leasehold.internal.text.DurationText;
import java.time.Duration;

/** Explains why a health check timed out. A member's check needs its own replica and a quorum. */
public final class CheckTimeout {

  private CheckTimeout() {}

  /**
   * Returns the cause and the remedy.
   *
   * @param replica {@link StoreFigures#NONE} for a remote client
   */
  public static String explain(Duration timeout, StoreFigures replica) {
    String limit = DurationText.of(timeout);
    // Half the timeout counts as a stall, which may have begun only with the check's own entry.
    if (replica.diskStoodStill().compareTo(timeout.dividedBy(2)) >= 0) {
      return "this member's disk is stalled, so a request did not complete within %s; check the disk"
          .formatted(limit);
    } else if (replica.entriesBehind() > 0) {
      return "this member lags and did not catch up within %s; check its disk and that it reaches a majority of the members"
          .formatted(limit);
    }
    return "no quorum responded within %s; check that a majority of the members is running and reachable"
        .formatted(limit);
  }
}
