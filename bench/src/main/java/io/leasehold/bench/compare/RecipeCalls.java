package io.leasehold.bench.compare;

import io.leasehold.bench.compare.RecipeRow.Arrival;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;

/** Starts calls on schedule, each on its own thread, whether or not earlier calls have ended. */
final class RecipeCalls {

  static final Duration MAX_WAIT = Duration.ofSeconds(3);

  /**
   * The outcome of a round.
   *
   * @param waits each call's milliseconds from its scheduled arrival to its grant; infinite if it
   *     was not granted within {@link #MAX_WAIT}
   * @param errors the failures other than timeouts
   */
  record Outcome(List<Double> waits, List<String> errors) {}

  private final Endpoint endpoint;
  private final Executor threads = Executors.newCachedThreadPool();
  private final Map<List<Integer>, RecipeLock> locks = new HashMap<>();
  private final Random random = new Random(1);

  RecipeCalls(Endpoint endpoint) {
    this.endpoint = endpoint;
  }

  /** Returns when all calls have ended, so that none disturbs the next round. */
  Outcome run(List<Arrival> arrivals, int connections) {
    List<RecipeLock> targets =
        arrivals.stream().map(call -> lock(random.nextInt(connections), call.lock())).toList();
    Queue<String> errors = new ConcurrentLinkedQueue<>();
    List<CompletableFuture<Double>> waits = new ArrayList<>();
    long start = System.nanoTime();
    for (Arrival arrival : arrivals) {
      RecipeLock lock = targets.get(waits.size());
      long due = start + Math.round(arrival.at() * 1e9);
      parkUntil(due);
      waits.add(CompletableFuture.supplyAsync(() -> call(lock, arrival, due, errors), threads));
    }
    return new Outcome(waits.stream().map(CompletableFuture::join).toList(), List.copyOf(errors));
  }

  private RecipeLock lock(int connection, int number) {
    return locks.computeIfAbsent(
        List.of(connection, number), key -> endpoint.recipeLock(connection, "lock" + number));
  }

  private static double call(RecipeLock lock, Arrival arrival, long due, Queue<String> errors) {
    long deadline = due + MAX_WAIT.toNanos();
    long left = deadline - System.nanoTime();
    if (left <= 0) {
      return Double.POSITIVE_INFINITY;
    }
    try {
      AutoCloseable held = lock.acquire(arrival.access(), Duration.ofNanos(left));
      long granted = System.nanoTime();
      parkUntil(granted + Math.round(arrival.hold() * 1e9));
      held.close();
      return granted <= deadline ? (granted - due) / 1e6 : Double.POSITIVE_INFINITY;
    } catch (Exception e) {
      if (!(e instanceof TimeoutException)) {
        errors.add(e.toString());
      }
      return Double.POSITIVE_INFINITY;
    }
  }

  private static void parkUntil(long nanos) {
    while (System.nanoTime() < nanos) {
      LockSupport.parkNanos(nanos - System.nanoTime());
    }
  }
}
