package io.leasehold.singleton;

import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Derives a singleton's statistics from its totals and the state machine of its latest run. */
final class LiveStatistics implements SingletonStatistics {

  private final TaskCounts counts;
  private final BooleanSupplier isStarted;
  private final Supplier<Optional<SingletonStateMachine>> latestRun;

  LiveStatistics(
      TaskCounts counts,
      BooleanSupplier isStarted,
      Supplier<Optional<SingletonStateMachine>> latestRun) {
    this.counts = counts;
    this.isStarted = isStarted;
    this.latestRun = latestRun;
  }

  @Override
  public long taskStarts() {
    return counts.starts.get();
  }

  @Override
  public long taskFailures() {
    return counts.failures.get();
  }

  @Override
  public boolean failing() {
    return counts.tickFailed || latestRunIs(SingletonStateMachine::isFailing);
  }

  @Override
  public boolean stuck() {
    return latestRunIs(SingletonStateMachine::isStuck);
  }

  @Override
  public boolean waiting() {
    // A started singleton's run is closed only if its provider is.
    return isStarted.getAsBoolean()
        && latestRunIs(it -> it.isWaiting() || it.state() == Singleton.State.CLOSED);
  }

  @Override
  public String toString() {
    return "SingletonStatistics[taskStarts=%s, taskFailures=%s, failing=%s, stuck=%s, waiting=%s]"
        .formatted(taskStarts(), taskFailures(), failing(), stuck(), waiting());
  }

  private boolean latestRunIs(Predicate<SingletonStateMachine> condition) {
    return latestRun.get().filter(condition).isPresent();
  }
}
