package io.leasehold.bench.jobs;

import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The jobs of a run.
 *
 * @param seed 0 for numbered names, and otherwise the seed of random ones
 * @param tasks how long the task sleeps, for each tick in turn
 */
record Workload(int jobs, long seed, Duration period, List<Duration> tasks) {

  static Workload parse(String text) {
    String[] fields = text.split(",");
    return new Workload(
        Integer.parseInt(fields[0]),
        Long.parseLong(fields[1]),
        Duration.parse(fields[2]),
        Stream.of(fields).skip(3).map(Duration::parse).toList());
  }

  String format() {
    return Stream.concat(Stream.of(jobs, seed, period), tasks.stream())
        .map(Object::toString)
        .collect(Collectors.joining(","));
  }

  List<String> names() {
    Random random = new Random(seed);
    return IntStream.range(0, jobs)
        .mapToObj(i -> (seed == 0 ? "job" : Long.toHexString(random.nextLong())) + "-" + i)
        .toList();
  }

  /** Returns the task's duration for the tick at these milliseconds since 1970. */
  Duration taskAt(long tick) {
    return tasks.get(Math.floorMod(tick / period.toMillis(), tasks.size()));
  }
}
