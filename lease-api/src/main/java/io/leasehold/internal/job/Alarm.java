package io.leasehold.internal.job;

import io.leasehold.time.Timer;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Runs an action at a time of the wall clock, or earlier. The timer does not follow a step of that
 * clock, so a periodic check must also ask {@link #isDue}. Thread-safe.
 */
public final class Alarm {

  /** Timers count in nanoseconds, which can overflow. */
  private static final Duration DELAY_MAX = Duration.ofDays(1);

  private final Timer timer;
  private final Runnable action;
  private volatile Instant at = Timetable.NEVER;
  private Timer.@Nullable Cancellable scheduled;
  private boolean cancelled;

  public Alarm(Timer timer, Runnable action) {
    this.timer = timer;
    this.action = action;
  }

  /** Replaces the earlier time. */
  public synchronized void set(Instant time, Instant now) {
    if (cancelled || (scheduled != null && time.equals(at))) {
      return;
    }
    unschedule();
    at = time;
    if (!time.equals(Timetable.NEVER)) {
      Duration delay = Collections.min(List.of(Duration.between(now, time), DELAY_MAX));
      scheduled = timer.schedule(delay.isNegative() ? Duration.ZERO : delay, this::ring);
    }
  }

  private void ring() {
    synchronized (this) {
      unschedule();
    }
    action.run();
  }

  private void unschedule() {
    if (scheduled != null) {
      scheduled.cancel();
      scheduled = null;
    }
  }

  public boolean isDue(Instant now) {
    return !now.isBefore(at);
  }

  /** Permanent. */
  public synchronized void cancel() {
    cancelled = true;
    unschedule();
  }
}
