package io.leasehold.bench.compare;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.HdrHistogram.AtomicHistogram;
import org.jspecify.annotations.Nullable;

/** One round of callers that each acquire and release until the end of a measurement window. */
final class ClosedLoop {

  private static final long MAX_LATENCY_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final LongSupplier clock;
  private final Executor backoff;
  private final long start;
  private final long end;
  private final AtomicHistogram acquires = new AtomicHistogram(1_000, MAX_LATENCY_NANOS, 3);
  private final LongAdder releases = new LongAdder();
  private final LongAdder failures = new LongAdder();
  private final List<Caller> callers = new ArrayList<>();
  private volatile String error = "";

  /**
   * Creates a round with a window from {@code start} to {@code end}, in the clock's nanoseconds.
   *
   * @param backoff resumes a caller after a failure
   */
  ClosedLoop(LongSupplier clock, Executor backoff, long start, long end) {
    this.clock = clock;
    this.backoff = backoff;
    this.start = start;
    this.end = end;
  }

  /** Starts a caller without a thread: each response triggers the next request. */
  void startAsync(Contender contender) {
    Caller caller = new Caller(contender);
    callers.add(caller);
    caller.cycleAsync();
  }

  /** Starts a caller on its own thread. */
  void startBlocking(Contender contender) {
    Caller caller = new Caller(contender);
    callers.add(caller);
    Thread thread = new Thread(caller::cycleBlocking, "caller");
    thread.setDaemon(true);
    thread.start();
  }

  /** Waits for the callers. Each that is still busy {@code grace} after the window is a failure. */
  Tally finish(Duration grace) throws InterruptedException {
    for (Caller caller : callers) {
      if (!caller.done.await(end + grace.toNanos() - clock.getAsLong(), TimeUnit.NANOSECONDS)) {
        fail("no response");
      }
    }
    ByteBuffer encoded = ByteBuffer.allocate(acquires.getNeededByteBufferCapacity());
    acquires.encodeIntoByteBuffer(encoded);
    return new Tally(
        acquires.getTotalCount() + releases.sum(), failures.sum(), error, encoded.flip());
  }

  private void fail(String reason) {
    failures.increment();
    error = reason;
  }

  private final class Caller {
    private final Contender contender;
    private final CountDownLatch done = new CountDownLatch(1);
    private long lastResponse = clock.getAsLong();
    private boolean healthy;

    Caller(Contender contender) {
      this.contender = contender;
    }

    void cycleAsync() {
      if (lastResponse >= end) {
        done.countDown();
      } else {
        contender.acquire().whenComplete(this::releaseAsync);
      }
    }

    /** Also releases after a failed acquire, which may have taken effect. */
    private void releaseAsync(@Nullable Boolean granted, @Nullable Throwable failure) {
      onAcquire(granted, failure);
      contender
          .release()
          .whenComplete((_, releaseFailure) -> {
            onRelease(releaseFailure);
            if (healthy) {
              cycleAsync();
            } else {
              backoff.execute(this::cycleAsync);
            }
          });
    }

    void cycleBlocking() {
      while (lastResponse < end) {
        try {
          onAcquire(contender.acquire().toCompletableFuture().join(), null);
        } catch (RuntimeException e) {
          onAcquire(null, e);
        }
        try {
          contender.release().toCompletableFuture().join();
          onRelease(null);
        } catch (RuntimeException e) {
          onRelease(e);
        }
        if (!healthy) {
          CompletableFuture.runAsync(() -> {}, backoff).join();
        }
      }
      done.countDown();
    }

    private void onAcquire(@Nullable Boolean granted, @Nullable Throwable failure) {
      long sent = lastResponse;
      lastResponse = clock.getAsLong();
      healthy = Boolean.TRUE.equals(granted);
      if (!healthy) {
        fail(failure == null ? "lease not granted" : failure.toString());
      } else if (counts()) {
        acquires.recordValue(Math.min(lastResponse - sent, MAX_LATENCY_NANOS));
      }
    }

    private void onRelease(@Nullable Throwable failure) {
      lastResponse = clock.getAsLong();
      if (failure != null) {
        healthy = false;
        fail(failure.toString());
      } else if (counts()) {
        releases.increment();
      }
    }

    private boolean counts() {
      return healthy && lastResponse >= start && lastResponse < end;
    }
  }
}
