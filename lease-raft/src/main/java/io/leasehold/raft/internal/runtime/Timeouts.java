package io.leasehold.raft.internal.runtime;

import io.leasehold.time.Timer;
import java.time.Duration;

/**
 * Timeouts of one duration. They expire in the order in which they start, so a linked list and one
 * timer task replace a locked priority queue operation per request. Confined to the strand.
 */
public final class Timeouts {

  private final ClientRuntime runtime;
  private final long durationNanos;

  /** The sentinel of a circular list; its successor expires first. */
  private final Timeout head = new Timeout(0, () -> {});

  private boolean scheduled;

  public Timeouts(ClientRuntime runtime, Duration duration) {
    this.runtime = runtime;
    this.durationNanos = duration.toNanos();
  }

  /** Runs a task on the strand after the duration, unless it is cancelled. */
  public Timer.Cancellable start(Runnable task) {
    Timeout timeout = new Timeout(runtime.nowNanos() + durationNanos, task);
    timeout.previous = head.previous;
    timeout.next = head;
    head.previous.next = timeout;
    head.previous = timeout;
    schedule();
    return timeout;
  }

  private void schedule() {
    if (!scheduled && head.next != head) {
      runtime.wakeAfter(Math.max(0, head.next.dueNanos - runtime.nowNanos()), this::expireFirst);
      scheduled = true;
    }
  }

  /** Each expiry is a separate strand task, so that many of them do not delay a renewal. */
  private void expireFirst() {
    Timeout first = head.next;
    if (first == head || first.dueNanos - runtime.nowNanos() > 0) {
      scheduled = false;
      schedule();
      return;
    }
    first.cancel();
    runtime.run(this::expireFirst);
    first.task.run();
  }

  private static final class Timeout implements Timer.Cancellable {
    final long dueNanos;
    final Runnable task;
    Timeout previous = this;
    Timeout next = this;

    Timeout(long dueNanos, Runnable task) {
      this.dueNanos = dueNanos;
      this.task = task;
    }

    @Override
    public void cancel() {
      previous.next = next;
      next.previous = previous;
      previous = this;
      next = this;
    }
  }
}
