package io.leasehold.harness.demo;

import io.leasehold.server.client.NodeCallException;
import io.leasehold.server.client.NodeClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Clients that each acquire and release their own lease in a loop, until the load is closed. A
 * failed request is retried on the next node.
 */
final class Load implements AutoCloseable {

  private static final int CALLERS = 4;
  private static final Duration TTL = Duration.ofSeconds(5);
  private static final long PAUSE_NANOS = 20_000_000;

  private final Stage stage;
  private final List<NodeClient> nodes;
  private final List<Thread> callers = new ArrayList<>();
  private final AtomicLong cycles = new AtomicLong();
  private final AtomicLong lastNanos = new AtomicLong(System.nanoTime());
  private final AtomicLong longestNanos = new AtomicLong();
  private volatile boolean closed;

  private Load(Stage stage) {
    this.stage = stage;
    this.nodes = stage.cluster().ids().stream().map(stage::node).toList();
  }

  static Load on(Stage stage) {
    Load load = new Load(stage);
    for (int i = 0; i < CALLERS; i++) {
      int number = i;
      Thread caller = new Thread(() -> load.call(number), "load-" + i);
      caller.setDaemon(true);
      caller.start();
      load.callers.add(caller);
    }
    return load;
  }

  private void call(int number) {
    String lease = "load-" + number;
    for (int at = number; !closed; ) {
      NodeClient node = nodes.get(at % nodes.size());
      try {
        if (NodeClient.await(node.acquireUntilShutdown(lease, "load", TTL, Duration.ZERO))
            .acquired()) {
          NodeClient.await(node.release(lease, "load"));
          served();
        }
      } catch (NodeCallException e) {
        at++;
      }
      pause();
    }
  }

  private void served() {
    cycles.incrementAndGet();
    long now = System.nanoTime();
    long gap = now - lastNanos.getAndSet(now);
    longestNanos.accumulateAndGet(gap, Math::max);
  }

  private static void pause() {
    LockSupport.parkNanos(PAUSE_NANOS);
  }

  /** Checks that the clients made progress, and reports the longest gap between two cycles. */
  void checkServed() {
    stage.check(
        cycles.get() > 0,
        "Clients kept acquiring and releasing: %s cycles".formatted(cycles.get()),
        "longest gap: " + Figures.of(Duration.ofNanos(longestNanos.get())));
  }

  @Override
  public void close() {
    closed = true;
    for (Thread caller : callers) {
      try {
        caller.join();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
