package io.leasehold.server.http;

import io.leasehold.store.member.port.admission.FairQueue;
import io.leasehold.time.Ticker;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Shares the event loop between callers. Netty would otherwise serve every request that has
 * arrived, pipelined ones too, before it next accepts a connection or reads a renewal. Requests
 * start immediately until they have used a slice of time, and the others then wait in a {@link
 * FairQueue}. Confined to the event loop.
 */
final class RequestScheduler {

  static final Duration SLICE = Duration.ofMillis(10);

  /** A slice is as long as the event loop's other work before it, up to this limit. */
  static final Duration SLICE_MAX = Duration.ofMillis(100);

  /**
   * A request causes more work later than it takes to start, so a slice also limits their number.
   */
  static final int SLICE_REQUESTS = 8;

  /** An open connection has at most one request here, but a closed one may have left its own. */
  static final int WAITING_MAX = 2 * Connections.OPEN_MAX;

  private final Executor nextIteration;
  private final Ticker ticker;
  private final FairQueue<Waiting> queue = new FairQueue<>();
  private long usedNanos;
  private int started;
  private long pausedNanos;
  private boolean yielding;

  /** Counts one connection's requests that have waited in a row. */
  static final class Demand {
    private long requests;
  }

  private record Waiting(String identity, long demand, Optional<?> orderingKey, Runnable request)
      implements FairQueue.Request {}

  /**
   * @param nextIteration runs a task after the event loop has next read its sockets
   */
  RequestScheduler(Executor nextIteration, Ticker ticker) {
    this.nextIteration = nextIteration;
    this.ticker = ticker;
  }

  /**
   * Runs a request now or in its turn.
   *
   * @param group requests of different groups take turns
   * @param orderingKey requests with equal keys run in the order of these calls, in any groups
   */
  void run(
      Supplier<String> group, Supplier<Optional<?>> orderingKey, Demand demand, Runnable request) {
    if (yielding) {
      queue.add(new Waiting(group.get(), ++demand.requests, orderingKey.get(), request));
      if (queue.size() > WAITING_MAX) {
        timed(queue.take().request());
      }
      return;
    }
    demand.requests = 0;
    timed(request);
    if (isUsed(SLICE.toNanos())) {
      pause();
    }
  }

  private void pause() {
    yielding = true;
    pausedNanos = ticker.nanos();
    nextIteration.execute(this::resume);
  }

  private void resume() {
    long away = ticker.nanos() - pausedNanos;
    long slice = Math.clamp(away, SLICE.toNanos(), SLICE_MAX.toNanos());
    usedNanos = 0;
    started = 0;
    try {
      while (queue.size() > 0 && !isUsed(slice)) {
        timed(queue.take().request());
      }
    } finally {
      yielding = false;
      if (queue.size() > 0 || isUsed(SLICE.toNanos())) {
        pause();
      }
    }
  }

  private boolean isUsed(long sliceNanos) {
    return usedNanos >= sliceNanos || started >= SLICE_REQUESTS;
  }

  private void timed(Runnable request) {
    started++;
    long start = ticker.nanos();
    request.run();
    usedNanos += ticker.nanos() - start;
  }
}
