package io.leasehold.harness.chaos.workload;

import io.leasehold.harness.check.history.Handle;
import io.leasehold.harness.check.history.HistoryEvent.Task;
import io.leasehold.singleton.SingletonContext;
import io.leasehold.singleton.SingletonTask;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/**
 * A singleton task that calls {@code checkAlive()} before each short step and records the results.
 * It completes, fails, or runs until the check returns false. In the last case it may stop slowly,
 * to simulate cleanup. Confined to the thread that runs it.
 */
final class SteppingTask implements SingletonTask {

  private final Handle handle;
  private final Duration ttl;
  private final Recorder recorder;
  private final Mix mix;

  /** Creates a task; {@code mix} must not be shared. */
  SteppingTask(Handle handle, Duration ttl, Recorder recorder, Mix mix) {
    this.handle = handle;
    this.ttl = ttl;
    this.recorder = recorder;
    this.mix = mix;
  }

  @Override
  public void run(SingletonContext context) {
    Run run = new Run(context, recorder.nextCall());
    run.record(Task.Moment.START);
    context.onCancel(run::cancelled);
    try {
      run.work();
    } finally {
      run.end();
    }
  }

  private final class Run {
    private final SingletonContext context;
    private final long number;
    private volatile boolean ended;

    Run(SingletonContext context, long number) {
      this.context = context;
      this.number = number;
    }

    void work() {
      long workEnd = recorder.now() + mix.task(ttl).toNanos();
      while (step()) {
        if (recorder.now() - workEnd > 0) {
          if (mix.fails()) {
            throw new IllegalStateException("injected task failure");
          }
          return;
        }
      }
      long cleanupEnd = recorder.now() + mix.linger(ttl).toNanos();
      while (recorder.now() - cleanupEnd < 0) {
        boolean unusedInterrupt = Thread.interrupted();
        boolean unusedAlive = step();
      }
    }

    /** Records the result of {@code checkAlive()}, simulates work, and returns that result. */
    private boolean step() {
      long before = recorder.now();
      boolean alive = context.checkAlive();
      write(before, recorder.now(), alive ? Task.Moment.ALIVE : Task.Moment.NOT_ALIVE);
      LockSupport.parkNanos(mix.step().toNanos());
      return alive;
    }

    /** Records the task's cancellation, unless the task has already ended. Thread-safe. */
    void cancelled() {
      long now = recorder.now();
      if (!ended) {
        write(now, now, Task.Moment.CANCEL);
      }
    }

    void end() {
      ended = true;
      record(Task.Moment.END);
    }

    void record(Task.Moment moment) {
      long now = recorder.now();
      write(now, now, moment);
    }

    private void write(long from, long at, Task.Moment moment) {
      recorder.write(new Task(from, at, number, handle, context.fencingToken(), moment));
    }
  }
}
