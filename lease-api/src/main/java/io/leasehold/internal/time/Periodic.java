package io.leasehold.internal.time;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.leasehold.internal.concurrent.FullHeap;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Repeats a task until it is cancelled, even if the task throws or the heap is full. Thread-safe.
 */
public final class Periodic implements Timer.Cancellable {

  private final AtomicLong rounds = new AtomicLong();
  private final Runnable task;
  private final Runnable scheduleNext;
  private volatile Timer.Cancellable next = () -> {};
  private volatile boolean cancelled;

  /** Creates a schedule that has not started. */
  public Periodic(Timer timer, Duration period, Runnable task) {
    this.task = task;
    this.scheduleNext =
        FullHeap.retrying(() -> {
          long round =
              // Number the attempts, so that only the latest one runs the task: a timer may
              // throw after it has queued the task, and the retry then queues it again.
              rounds.incrementAndGet();
          next = timer.schedule(period, () -> run(round));
        });
  }

  /** Schedules the first run, one period from now. Call it once. */
  @CanIgnoreReturnValue
  public Periodic start() {
    scheduleNext.run();
    return this;
  }

  private void run(long round) {
    if (!cancelled && round == rounds.get()) {
      scheduleNext.run();
      task.run();
    }
  }

  @Override
  public void cancel() {
    cancelled = true;
    next.cancel();
  }
}
