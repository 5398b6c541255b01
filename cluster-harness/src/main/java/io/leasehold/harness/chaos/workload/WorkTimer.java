package io.leasehold.harness.chaos.workload;

import io.leasehold.time.ExecutorTimer;
import io.leasehold.time.Timer;
import java.time.Duration;

/** A timer that halts the process if a task throws, so that the workload cannot stop unnoticed. */
final class WorkTimer implements Timer {

  private final Timer timer;

  WorkTimer(String name) {
    timer = new ExecutorTimer(name);
  }

  @Override
  public Cancellable schedule(Duration delay, Runnable task) {
    HeapExhaustion.awaitEnd();
    return timer.schedule(delay, () -> runOrHalt(task));
  }

  /** Runs a task repeatedly with a fixed delay between runs. */
  void repeat(Duration pause, Runnable task) {
    var _ =
        schedule(
            pause,
            () -> {
              task.run();
              repeat(pause, task);
            });
  }

  private static void runOrHalt(Runnable task) {
    HeapExhaustion.awaitEnd();
    try {
      task.run();
    } catch (RuntimeException | Error e) {
      e.printStackTrace();
      Runtime.getRuntime().halt(4);
    }
  }
}
