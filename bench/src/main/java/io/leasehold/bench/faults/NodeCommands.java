package io.leasehold.bench.faults;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/** The commands that the nodes of every store serve. Each responds with a number. */
final class NodeCommands {

  /** A node's own member of the store. */
  interface Store {

    boolean leads();

    long term();

    /** Acquires a free lease, which is not kept. */
    CompletionStage<Boolean> acquire(String name);

    /** Acquires and renews a free lease. The result tells whether it has lasted since. */
    CompletionStage<BooleanSupplier> hold(String name, Duration ttl);
  }

  private final Store store;
  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
  private final AtomicLong names = new AtomicLong();
  private final List<CompletableFuture<BooleanSupplier>> holders = new ArrayList<>();
  private Probe probe = new Probe(System::nanoTime);
  private Future<?> probing = CompletableFuture.completedFuture(true);

  NodeCommands(Store store) {
    this.store = store;
  }

  /** Times are readings of {@link System#nanoTime}, which all processes share on Linux. */
  long run(String[] words) {
    return switch (words[0]) {
      case "leads" -> store.leads() ? 1 : 0;
      case "term" -> store.term();
      case "acquire" -> acquire().join() ? 1 : 0;
      case "hold" -> hold(Integer.parseInt(words[1]), Duration.parse(words[2]));
      case "lost" -> removeLost();
      case "probe" -> startProbe(Duration.parse(words[1]));
      case "first-success" -> probe.firstSuccess().join();
      case "end-probe" -> endProbe();
      default -> throw new IllegalArgumentException("Unknown command: " + words[0]);
    };
  }

  String newName() {
    return ProcessHandle.current().pid() + "-" + names.incrementAndGet();
  }

  private CompletableFuture<Boolean> acquire() {
    return store.acquire(newName()).exceptionally(_ -> false).toCompletableFuture();
  }

  /** Adds holders up to a count. They start evenly over one renewal interval, in the background. */
  private int hold(int count, Duration ttl) {
    int missing = count - holders.size();
    for (int i = 0; i < missing; i++) {
      holders.add(holdAfter(ttl.toNanos() / 3 * i / missing, ttl));
    }
    return missing;
  }

  private CompletableFuture<BooleanSupplier> holdAfter(long nanos, Duration ttl) {
    return CompletableFuture.supplyAsync(
            this::newName, CompletableFuture.delayedExecutor(nanos, NANOSECONDS, timer))
        .thenCompose(name -> store.hold(name, ttl))
        .exceptionallyCompose(_ -> holdAfter(MILLISECONDS.toNanos(100), ttl));
  }

  /**
   * Waits until all holders have started, and then removes and counts those that lost their lease.
   */
  private int removeLost() {
    holders.forEach(CompletableFuture::join);
    int before = holders.size();
    holders.removeIf(holder -> !holder.join().getAsBoolean());
    return before - holders.size();
  }

  /**
   * Does not wait for responses, because a request that went to a dead leader may only time out.
   */
  private long startProbe(Duration interval) {
    Probe started = new Probe(System::nanoTime);
    Runnable send =
        () -> {
          var _ = acquire().thenAccept(started::onResponse);
        };
    probe = started;
    probing = timer.scheduleWithFixedDelay(send, 0, interval.toNanos(), NANOSECONDS);
    return 0;
  }

  private long endProbe() {
    probing.cancel(false);
    return probe.longestPause();
  }
}
