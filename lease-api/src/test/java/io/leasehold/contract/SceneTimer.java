package io.leasehold.contract;

import io.leasehold.time.Ticker;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * A timer on a cluster's clock, whether virtual or real. Any thread may schedule tasks; they run on
 * the test's thread while it advances time.
 */
final class SceneTimer implements Timer {

  private final Ticker time;
  private final Queue<Alarm> alarms = new ConcurrentLinkedQueue<>();

  SceneTimer(Ticker time) {
    this.time = time;
  }

  @Override
  public Cancellable schedule(Duration delay, Runnable task) {
    Alarm alarm = new Alarm(time.nanos(), delay, task);
    alarms.add(alarm);
    return () -> alarms.remove(alarm);
  }

  void runDue() {
    for (Alarm alarm : List.copyOf(alarms)) {
      Duration elapsed = Duration.ofNanos(time.nanos() - alarm.scheduledNanos);
      if (elapsed.compareTo(alarm.delay) >= 0 && alarms.remove(alarm)) {
        alarm.task.run();
      }
    }
  }

  /** A scheduled task, compared by identity. */
  private static final class Alarm {
    final long scheduledNanos;
    final Duration delay;
    final Runnable task;

    Alarm(long scheduledNanos, Duration delay, Runnable task) {
      this.scheduledNanos = scheduledNanos;
      this.delay = delay;
      this.task = task;
    }
  }
}
