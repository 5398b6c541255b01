package io.leasehold.raft.internal.lease;

import io.leasehold.LeaseLost;
import java.util.List;

/**
 * The loss of one grant, with its handler calls. Any thread may submit the calls, also repeatedly,
 * so a thread that blocks or fails halfway withholds nothing. Thread-safe.
 */
final class Loss {

  private final LeaseLost event;
  private volatile List<Runnable> unsubmitted;

  /**
   * @param calls one per handler; only the first run of each has an effect
   */
  Loss(LeaseLost event, List<Runnable> calls) {
    this.event = event;
    this.unsubmitted = calls;
  }

  LeaseLost event() {
    return event;
  }

  /** Returns all calls until one thread has submitted all of them, and none afterwards. */
  List<Runnable> unsubmitted() {
    return unsubmitted;
  }

  void markSubmitted() {
    unsubmitted = List.of();
  }
}
