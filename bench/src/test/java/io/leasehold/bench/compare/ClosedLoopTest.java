package io.leasehold.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ClosedLoopTest {

  private static final long MILLI = 1_000_000;

  private final AtomicLong now = new AtomicLong();
  private final ClosedLoop loop =
      new ClosedLoop(now::get, Runnable::run, 8 * MILLI + 1, 48 * MILLI + 1);

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void countsOnlyResponsesWithinTheWindow(boolean blocking) throws InterruptedException {
    Tally tally = run(blocking, CompletableFuture.completedFuture(true));

    assertThat(tally.operations()).isEqualTo(20);
    assertThat(tally.failures()).isZero();
    assertThat(tally.latencies().getValueAtPercentile(50)).isCloseTo(3 * MILLI, within(5_000L));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void failedAcquiresAddNoThroughput(boolean blocking) throws InterruptedException {
    Tally tally = run(blocking, CompletableFuture.failedFuture(new IOException("no quorum")));

    assertThat(tally.operations()).isZero();
    assertThat(tally.failures()).isEqualTo(13);
    assertThat(tally.error()).contains("no quorum");
  }

  @Test
  void rejectionIsAFailure() throws InterruptedException {
    assertThat(run(false, CompletableFuture.completedFuture(false)).failures()).isEqualTo(13);
  }

  @Test
  void missingResponseIsAFailure() throws InterruptedException {
    loop.startAsync(new Timed(now, new CompletableFuture<>()));
    now.set(100 * MILLI);

    assertThat(loop.finish(Duration.ZERO).failures()).isEqualTo(1);
  }

  private Tally run(boolean blocking, CompletionStage<Boolean> response)
      throws InterruptedException {
    if (blocking) {
      loop.startBlocking(new Timed(now, response));
    } else {
      loop.startAsync(new Timed(now, response));
    }
    return loop.finish(Duration.ofMinutes(1));
  }

  /** An acquire takes 3 ms and a release 1 ms. */
  private record Timed(AtomicLong now, CompletionStage<Boolean> response) implements Contender {

    @Override
    public CompletionStage<Boolean> acquire() {
      now.addAndGet(3 * MILLI);
      return response;
    }

    @Override
    public CompletionStage<Boolean> acquire(Duration maxWait) {
      return acquire();
    }

    @Override
    public CompletionStage<?> release() {
      now.addAndGet(MILLI);
      return CompletableFuture.completedFuture(true);
    }
  }
}
