package io.leasehold.internal.concurrent;

import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Finishes a provider's recipes at the JVM's exit. The provider stays open, because other hooks,
 * such as Pekko's, may still use it.
 */
final class RecipesAtExit {

  private static final System.Logger LOGGER = ShutdownSafeLogger.of(RunningWork.class);
  private static final Duration SEARCH_INTERVAL = Duration.ofMillis(500);

  private final List<RunningRecipe> all;

  /** Those that the application has left to this hook. */
  private final List<RunningRecipe> recipes;

  private final Queue<RunningRecipe> unstopped;
  private final Stop stop;
  private int unstoppedAtLastPoll;

  RecipesAtExit(List<RunningRecipe> recipes, Stop stop) {
    this.stop = stop;
    this.all = recipes.stream().filter(RunningRecipe::isInRealTime).toList();
    this.recipes = all.stream().filter(RunningRecipe::stopsAtExit).toList();
    this.unstopped = new ConcurrentLinkedQueue<>(this.recipes);
    this.unstoppedAtLastPoll = unstopped.size();
  }

  void finish() {
    searchForExits(Duration.ZERO);
    if (recipes.stream().anyMatch(RunningRecipe::runsTask)) {
      LOGGER.log(
          System.Logger.Level.INFO,
          "The JVM is exiting, so singletons, jobs and partitions stop now; if your own shutdown hook needs one, see stopOnJvmShutdown(false) in docs/tasks.md");
    }
    var ready = recipes.stream().map(it -> it.runsTask() ? it.readyForExit() : it.workEnded());
    var _ = StopWait.EXIT.await(Futures.allOf(ready), this::poll, () -> {});
  }

  /**
   * Abandons the tasks that are inside {@code System.exit}. Repeats until the JVM halts, because
   * other hooks wait longer than this one, and on a new thread, because a cancellation may block.
   */
  private void searchForExits(Duration delay) {
    Threads.after(delay, JvmExit.NAME)
        .execute(() -> {
          searchForExits(SEARCH_INTERVAL);
          all.stream()
              .filter(it -> it.task().filter(RunningTask::isInExit).isPresent())
              .forEach(it -> it.stop(Stop.TASK_EXITS));
        });
  }

  /**
   * Returns whether work still runs. A stop runs {@code onCancel} actions, and one that calls
   * {@code System.exit} never returns. So other threads stop the recipes, and a stalled one is
   * replaced.
   */
  private boolean poll(Duration waited) {
    int left = unstopped.size();
    if (left > 0 && left == unstoppedAtLastPoll && !JvmExit.tryStart(this::stopAll)) {
      stopAll();
    }
    unstoppedAtLastPoll = left;
    // The end of its grace aborts a task. This limit applies only if its recipe is blocked.
    return recipes.stream().anyMatch(it -> it.neededGrace().compareTo(waited) > 0);
  }

  private void stopAll() {
    for (RunningRecipe next = unstopped.poll(); next != null; next = unstopped.poll()) {
      var _ = next.stop(stop);
    }
  }
}
