package io.leasehold.raft.internal.remote;

import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs a task at a time that changes often. An earlier timer is kept, so that a busy client does
 * not set one for each request. Confined to the strand.
 */
final class LazyAlarm {

  private final ClientRuntime runtime;
  private final BooleanSupplier needed;
  private final Runnable task;
  private Timer.@Nullable Cancellable timer;
  private long timerNanos;
  private long dueNanos;

  /**
   * @param needed if false when the timer fires, the alarm is off until it is set again
   */
  LazyAlarm(ClientRuntime runtime, BooleanSupplier needed, Runnable task) {
    this.runtime = runtime;
    this.needed = needed;
    this.task = task;
  }

  /** Replaces the time at which the task runs. */
  void setAt(long nanos) {
    dueNanos = nanos;
    if (timer == null || nanos - timerNanos < 0) {
      if (timer != null) {
        timer.cancel();
      }
      timerNanos = nanos;
      timer = runtime.after(Duration.ofNanos(Math.max(0, nanos - runtime.nowNanos())), this::fire);
    }
  }

  private void fire() {
    timer = null;
    if (!needed.getAsBoolean()) {
      return;
    }
    if (runtime.nowNanos() - dueNanos < 0) {
      setAt(dueNanos);
    } else {
      task.run();
    }
  }
}
