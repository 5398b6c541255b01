package io.leasehold.bench.jobs;

import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** The starts on all instances of this many jobs, including those of the warm-up. */
record Starts(List<Start> all, int jobs) {

  /** Returns the delay of the tick's last start, which is infinite if a job did not start. */
  double lastDelay(long tick) {
    return missed(tick) > 0
        ? Double.POSITIVE_INFINITY
        : of(tick).mapToLong(Start::delay).max().orElseThrow();
  }

  long missed(long tick) {
    return jobs - of(tick).map(Start::job).distinct().count();
  }

  long repeated() {
    return all.size() - distinct(start -> List.of(start.job(), start.tick()));
  }

  /** Returns the starts of this tick and of later ones. */
  Starts from(long tick) {
    return new Starts(all.stream().filter(start -> start.tick() >= tick).toList(), jobs);
  }

  /**
   * Counts the changes of a job's token. No task fails, so once a group has spread its jobs, each
   * follows a lost lease.
   */
  long lostLeases() {
    return distinct(start -> List.of(start.job(), start.fencingToken())) - distinct(Start::job);
  }

  private Stream<Start> of(long tick) {
    return all.stream().filter(start -> start.tick() == tick);
  }

  private long distinct(Function<Start, Object> key) {
    return all.stream().map(key).distinct().count();
  }
}
