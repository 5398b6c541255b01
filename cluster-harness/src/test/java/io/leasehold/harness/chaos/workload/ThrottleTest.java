package io.leasehold.harness.chaos.workload;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.time.VirtualTime;
import java.io.IOException;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class ThrottleTest {

  private static final Duration TARGET = ofMillis(25);
  private static final Duration FAST = ofMillis(5);
  private static final int CALLERS = 60;

  private final VirtualTime time = new VirtualTime();
  private final Throttle throttle = new Throttle(TARGET, time, new SplittableRandom(1));
  private int calls;
  private long busyUntil = time.nanos();

  @Test
  void delaysNothingUpToTheTarget() {
    measure(20, TARGET);
    scheduleCallers(ofMillis(10));

    time.advance(ofMillis(9));
    assertThat(calls).isZero();
    time.advance(ofMillis(1));
    assertThat(calls).isEqualTo(CALLERS);
  }

  @Test
  void callersWaitForTheFirstMeasurement() {
    scheduleCallers(Duration.ZERO);

    time.advance(ofSeconds(60));
    assertThat(calls).isZero();

    measure(1, FAST);
    time.advance(ofMillis(250));
    assertThat(calls).isEqualTo(CALLERS);
  }

  @Test
  void callersOfANewProcessWaitUpToTwentySecondsForALowLatency() {
    scheduleCallers(Duration.ZERO);
    measure(10, ofSeconds(2));
    assertThat(calls).isZero();

    time.advance(ofSeconds(7));
    assertThat(calls).as("they start gradually").isBetween(1, CALLERS / 2);
    time.advance(ofSeconds(16));
    assertThat(calls).isEqualTo(CALLERS);
  }

  @Test
  void noCallerPausesForMoreThanTwentySeconds() {
    measure(20, ofSeconds(30));
    scheduleCallers(Duration.ZERO);

    time.advance(ofSeconds(20));
    assertThat(calls).isEqualTo(CALLERS);
  }

  @Test
  void anOutageDoesNotLowerTheRate() {
    measure(20, FAST);
    for (int i = 0; i < 20; i++) {
      CompletableFuture<Boolean> response = new CompletableFuture<>();
      var _ = throttle.measure(() -> response);
      time.advance(ofSeconds(3));
      response.completeExceptionally(new IOException("no quorum"));
    }
    measure(2, ofSeconds(9));
    scheduleCallers(Duration.ZERO);

    time.runDue();
    assertThat(calls).isEqualTo(CALLERS);
  }

  @Test
  void pausesEndWithTheOverload() {
    measure(30, ofSeconds(1));
    scheduleCallers(Duration.ZERO);
    measure(6, FAST);
    assertThat(calls).isLessThan(CALLERS / 4);

    time.advance(ofMillis(250));
    assertThat(calls).isEqualTo(CALLERS);
  }

  /** Without the throttle, every call would wait for those of all other callers: 600 ms. */
  @Test
  void keepsASlowServerBusyWithoutALongQueue() {
    probe();
    for (int i = 0; i < CALLERS; i++) {
      keepCalling();
    }
    time.advance(ofSeconds(20));
    calls = 0;

    for (int second = 0; second < 60; second++) {
      time.advance(ofSeconds(1));
      assertThat(throttle.latency().orElseThrow()).isLessThan(ofMillis(300));
    }
    assertThat(calls / 60).as("calls per second, of 100 possible").isGreaterThan(40);
  }

  private void probe() {
    var _ = throttle.measure(this::serve).thenRun(() -> time.schedule(ofMillis(100), this::probe));
  }

  private void keepCalling() {
    throttle.schedule(
        time,
        Duration.ZERO,
        () -> {
          calls++;
          var _ = serve().thenRun(this::keepCalling);
        });
  }

  /** Serves one call at a time, in 10 ms each. */
  private CompletableFuture<Boolean> serve() {
    busyUntil = Math.max(busyUntil, time.nanos()) + ofMillis(10).toNanos();
    CompletableFuture<Boolean> response = new CompletableFuture<>();
    var _ =
        time.schedule(Duration.ofNanos(busyUntil - time.nanos()), () -> response.complete(true));
    return response;
  }

  private void scheduleCallers(Duration delay) {
    for (int i = 0; i < CALLERS; i++) {
      throttle.schedule(time, delay, () -> calls++);
    }
  }

  private void measure(int count, Duration latency) {
    for (int i = 0; i < count; i++) {
      CompletableFuture<Boolean> response = new CompletableFuture<>();
      var _ = throttle.measure(() -> response);
      time.advance(latency);
      response.complete(true);
    }
  }
}
