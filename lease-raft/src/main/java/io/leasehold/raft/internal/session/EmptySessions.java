package io.leasehold.raft.internal.session;

import io.leasehold.raft.internal.runtime.ClientRuntime;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * Closes timed sessions that hold no lease, a few at a time. Until the gate is open, each close
 * takes a log entry of its own, so the closes after many refused acquires would otherwise delay
 * renewals. Sessions that are still queued when the provider closes expire by themselves. Confined
 * to the strand.
 */
public final class EmptySessions {

  private static final int IN_FLIGHT_MAX = 4;

  private final ClientRuntime runtime;
  private final int queuedMax;
  private final Queue<TimedSession> queue = new ArrayDeque<>();
  private int inFlight;

  /**
   * @param queuedMax further sessions close immediately, because they count against limits
   */
  public EmptySessions(ClientRuntime runtime, int queuedMax) {
    this.runtime = runtime;
    this.queuedMax = queuedMax;
  }

  public void close(TimedSession session) {
    queue.add(session);
    proceed();
  }

  private void proceed() {
    while (queue.size() > (inFlight < IN_FLIGHT_MAX ? 0 : queuedMax)) {
      inFlight++;
      var _ = queue.remove().close().whenComplete((_, _) -> runtime.run(this::ended));
    }
  }

  private void ended() {
    inFlight--;
    proceed();
  }
}
