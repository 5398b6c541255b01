package io.leasehold.harness.http;

import io.leasehold.store.admission.FairQueue;
import io.leasehold.time.Ticker;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.function.Supplier;

/**
 * Shares the event loop between callers. Netty would otherwise serve every request that has
 * arrived, pipelined ones too, before it next accepts a connection or reads a renewal. Requests
 * start immediately until they have used a slice of time, and the others then wait in a {@link
 * FairQueue}. Confined to the event loop.
 */
final class Turns {

  static final Duration SLICE = Duration.ofMillis(10);

  /** A slice is as long as the event loop's other work before it, up to this limit. */
  static final Duration SLICE_MAX = Duration.ofMillis(100);

  /** A timer, unlike a task, lets the event loop read its sockets first. */
  static final Duration YIELD = Duration.ofMillis(1);

  /** An open connection has at most one request here, but a closed one may have left its own. */
  static final int WAITING_MAX = 2 * Connections.OPEN_MAX;

  private final Timer timer;
  private final Ticker ticker;
  private final FairQueue<Waiting> queue = new FairQueue<>();
  private long usedNanos;
  private long pausedNanos;
  private boolean yielding;

  /** Counts one connection's requests that have waited in a row. */
  static final class Demand {
    private long requests;
  }

  private record Waiting(String identity, long demand, Runnable request)
      implements FairQueue.Request {}

  /**
   * @param timer runs its tasks on the event loop
   */
  Turns(Timer timer, Ticker ticker) {
    this.timer = timer;
    this.ticker = ticker;
  }

  /**
   * Runs a request now or in its turn.
   *
   * @param group requests of different groups take turns
   */
  void run(Supplier<String> group, Demand demand, Runnable request) {
    if (yielding) {
      queue.add(new Waiting(group.get(), ++demand.requests, request));
      if (queue.size() > WAITING_MAX) {
        timed(queue.take().request());
      }
      return;
    }
    demand.requests = 0;
    timed(request);
    if (usedNanos >= SLICE.toNanos()) {
      pause();
    }
  }

  private void pause() {
    yielding = true;
    pausedNanos = ticker.nanos();
    var unused = timer.schedule(YIELD, this::resume);
  }

  private void resume() {
    long away = ticker.nanos() - pausedNanos;
    long slice = Math.max(SLICE.toNanos(), Math.min(away, SLICE_MAX.toNanos()));
    usedNanos = 0;
    try {
      while (queue.size() > 0 && usedNanos < slice) {
        timed(queue.take().request());
      }
    } finally {
      yielding = false;
      if (queue.size() > 0 || usedNanos >= SLICE.toNanos()) {
        pause();
      }
    }
  }

  private void timed(Runnable request) {
    long start = ticker.nanos();
    request.run();
    usedNanos += ticker.nanos() - start;
  }
}
