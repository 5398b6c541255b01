package io.leasehold.bench.features;

import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;

/** The threads and resources of one trial. Thread-safe. */
final class Scope implements AutoCloseable {

  /** Keeps the connects and closes of hundreds of clients from overloading the members. */
  static final int CALLERS = 16;

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final Queue<AutoCloseable> resources = new ConcurrentLinkedQueue<>();
  private final Queue<AutoCloseable> dependents = new ConcurrentLinkedQueue<>();

  /** Work for one index. */
  interface Task {
    void run(int index) throws Exception;
  }

  /** Closes the resource with this scope, at the same time as the others. */
  <T extends AutoCloseable> T add(T resource) {
    resources.add(resource);
    return resource;
  }

  /** Closes the resource before those of {@link #add}, on which it may depend. */
  void first(AutoCloseable resource) {
    dependents.add(resource);
  }

  /** Runs the task for each index below the count, and fails with the first failure. */
  CompletableFuture<Void> fork(int count, int threadsMax, Task task) {
    CompletableFuture<Void> result = new CompletableFuture<>();
    AtomicInteger next = new AtomicInteger();
    int threadCount = Math.max(1, Math.min(count, threadsMax));
    AtomicInteger running = new AtomicInteger(threadCount);
    for (int thread = 0; thread < threadCount; thread++) {
      threads.execute(() -> {
        try {
          for (int i = next.getAndIncrement(); i < count; i = next.getAndIncrement()) {
            task.run(i);
          }
        } catch (Exception e) {
          result.completeExceptionally(e);
        }
        if (running.decrementAndGet() == 0) {
          result.complete(null);
        }
      });
    }
    return result;
  }

  void forEach(int count, Task task) {
    Trial.await(fork(count, CALLERS, task));
  }

  @Override
  public void close() {
    try {
      closeAll(List.copyOf(dependents));
    } finally {
      closeAll(List.copyOf(resources));
      threads.shutdownNow();
    }
  }

  private void closeAll(List<AutoCloseable> all) {
    forEach(all.size(), i -> all.get(i).close());
  }
}
