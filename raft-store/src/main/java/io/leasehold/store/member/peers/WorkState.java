package io.leasehold.store.member.peers;

import java.time.Duration;

/**
 * The application's work under the leases of one member.
 *
 * @param stopping whether the application has begun to stop
 * @param needs how long running work may need its leases after the stop, counting down once that
 *     has begun; zero if no work runs
 */
public record WorkState(boolean stopping, Duration needs) {

  /** No work and no stop. */
  public static final WorkState IDLE = new WorkState(false, Duration.ZERO);

  /** Stopping, with no work left. */
  public static final WorkState FINISHED = new WorkState(true, Duration.ZERO);

  /** Whether the member may stop voting at any moment. */
  public boolean isFinished() {
    return stopping && !needs.isPositive();
  }
}
