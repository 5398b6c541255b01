package io.leasehold.bench.features;

import io.leasehold.bench.compare.LeaseholdClient;
import io.leasehold.partition.Partitions;
import io.leasehold.singleton.Singleton;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/** Prepares the trials of partitions and jobs, whose tasks do nothing. */
record Tasks(int size, String name, Scope scope) {

  private static final Duration PERIOD = Duration.ofSeconds(1);
  private static final int TICKS = 2;

  /** One worker takes all partitions, and then hands half of them to a second. */
  Trial partitions(LeaseholdClient first, LeaseholdClient second) {
    List<Partitions> workers = new ArrayList<>();
    scope.first(() -> workers.forEach(Partitions::close));
    return Trial.of(() -> {
      for (LeaseholdClient client : List.of(first, second)) {
        workers.add(
            Partitions.builder(client.provider(), client.settings(name), size)
                .startAsync(context -> {
                  CompletableFuture<Void> ended = new CompletableFuture<>();
                  context.onCancel(() -> ended.complete(null));
                  return ended;
                }));
        Trial.await(
            "even shares",
            () -> workers.stream().allMatch(it -> it.owned().size() == size / workers.size()));
      }
    });
  }

  /** All jobs are due together, first half a period after their start. */
  Trial jobs(LeaseholdClient client) {
    List<Singleton> jobs = new ArrayList<>();
    scope.first(() -> jobs.stream().map(Singleton::shutdown).toList().forEach(Trial::await));
    return Trial.of(() -> {
      long period = PERIOD.toMillis();
      Duration offset = Duration.ofMillis((System.currentTimeMillis() + period / 2) % period);
      AtomicInteger finished = new AtomicInteger();
      for (int i = 0; i < size; i++) {
        AtomicInteger runs = new AtomicInteger();
        jobs.add(
            Singleton.builder(client.provider(), client.settings(name + i))
                .every(PERIOD, offset)
                .start(_ -> finished.addAndGet(runs.incrementAndGet() == TICKS ? 1 : 0)));
      }
      Trial.await("the ticks", () -> finished.get() == size);
    });
  }
}
