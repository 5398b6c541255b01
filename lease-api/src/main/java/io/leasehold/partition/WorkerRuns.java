package io.leasehold.partition;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The latest worker of a {@link Partitions}, with counters that include its earlier workers.
 * Thread-safe.
 */
final class WorkerRuns implements PartitionStatistics {

  private @Nullable Worker latest;
  private long earlierStarts;
  private long earlierFailures;

  /** Replaces the latest worker, whose tasks must have ended. */
  synchronized void add(Worker next) {
    earlierStarts = taskStarts();
    earlierFailures = taskFailures();
    latest = next;
  }

  /** Returns empty before the first start. */
  synchronized Optional<Worker> latest() {
    return Optional.ofNullable(latest);
  }

  @Override
  public int workers() {
    return latest().map(Worker::workers).orElse(0);
  }

  @Override
  public int stopping() {
    return latest().map(Worker::stopping).orElse(0);
  }

  @Override
  public synchronized long taskStarts() {
    return earlierStarts + latest().map(Worker::taskStarts).orElse(0L);
  }

  @Override
  public synchronized long taskFailures() {
    return earlierFailures + latest().map(Worker::taskFailures).orElse(0L);
  }

  @Override
  public List<Integer> failing() {
    return latest().map(Worker::failing).orElse(List.of());
  }

  @Override
  public List<Integer> stuck() {
    return latest().map(Worker::stuck).orElse(List.of());
  }

  @Override
  public List<Integer> unowned() {
    return latest().map(Worker::unowned).orElse(List.of());
  }

  @Override
  public boolean backingOff() {
    return latest().map(Worker::backingOff).orElse(false);
  }

  @Override
  public String toString() {
    return "PartitionStatistics[workers=%s, stopping=%s, taskStarts=%s, taskFailures=%s, failing=%s, stuck=%s, backingOff=%s, unowned=%s]"
        .formatted(
            workers(),
            stopping(),
            taskStarts(),
            taskFailures(),
            failing(),
            stuck(),
            backingOff(),
            unowned());
  }
}
