package io.leasehold.store.member.port.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.protocol.Work;
import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A port's budget in front of a log that commits in order, in virtual time. */
final class ThrottleTest {

  private static final Work BATCH = new Work(Work.Kind.BATCHES, 8);
  private static final Duration STEP = Duration.ofMillis(100);

  private final VirtualTime time = new VirtualTime();
  private Duration commitTime = Duration.ZERO;
  private final Overload overload = new Overload(() -> commitTime, time);
  private final WorkBudget budget = new WorkBudget(Work.DEFAULT_BUDGET, overload, time);
  private final Throttle throttle = budget.throttle();
  private final List<String> rejections = new ArrayList<>();
  private Duration unitTime = Duration.ZERO;
  private long logFreeNanos = time.nanos();
  private long committedUnits;
  private long slowestRenewalNanos;

  private void append(int units, Runnable then) {
    Throttle.Request request = throttle.start(Duration.ZERO);
    logFreeNanos = Math.max(logFreeNanos, time.nanos()) + unitTime.toNanos() * units;
    var _ =
        time.schedule(
            commitTime.plusNanos(logFreeNanos - time.nanos()),
            () -> {
              request.end(true);
              then.run();
            });
  }

  /** Offers batches at a rate, and one renewal per step. */
  private void offer(int batchesPerStep, int seconds) {
    for (int step = 0; step < 10 * seconds; step++) {
      for (int i = 0; i < batchesPerStep; i++) {
        var _ =
            budget.admit(
                BATCH,
                "any",
                new WorkBudget.Demand(),
                place ->
                    append(
                        BATCH.units(),
                        () -> {
                          committedUnits += BATCH.units();
                          place.close();
                        }),
                rejections::add);
      }
      long sent = time.nanos();
      append(1, () -> slowestRenewalNanos = Math.max(slowestRenewalNanos, time.nanos() - sent));
      time.advance(STEP);
    }
  }

  @Test
  void renewalsStayOnTimeAndTheLogStaysBusyUnderTenTimesItsCapacity() {
    unitTime = Duration.ofMillis(1);

    offer(125, 30);

    assertThat(Duration.ofNanos(slowestRenewalNanos)).isLessThan(Duration.ofSeconds(1));
    assertThat(committedUnits).isGreaterThan(24_000);
    assertThat(overload.warning().orElseThrow()).contains("overloaded");
    assertThat(rejections).isNotEmpty().allMatch(message -> message.contains("work-max"));
  }

  @Test
  void limitAndHealthReturnToNormalAfterTheLoad() {
    unitTime = Duration.ofMillis(5);
    offer(125, 10);
    assertThat(throttle.limit()).isLessThan(Throttle.INITIAL_UNITS);

    offer(0, 15);

    assertThat(throttle.limit()).isEqualTo(Throttle.INITIAL_UNITS);
    assertThat(overload.isActive()).isFalse();
  }

  @ParameterizedTest(name = "a commit takes {0} ms")
  @CsvSource({"150, 300", "600, 70"})
  void distanceOrASlowDiskIsNoOverloadAndTheLimitGrowsToWorkMax(int millis, int batchesPerStep) {
    commitTime = Duration.ofMillis(millis);
    offer(batchesPerStep, 5);
    rejections.clear();

    offer(batchesPerStep / 2, 10);

    assertThat(throttle.limit()).isEqualTo(Work.DEFAULT_BUDGET);
    assertThat(rejections).isEmpty();
    assertThat(overload.isActive()).isFalse();
  }

  @Test
  void lostRequestCountsOnlyUntilALaterOneCommits() {
    var _ = throttle.start(Duration.ZERO);

    offer(10, 5);

    assertThat(throttle.limit()).isEqualTo(Throttle.INITIAL_UNITS);
  }

  @Test
  void intendedDelayIsNoLateness() {
    Throttle.Request delayed = throttle.start(Duration.ofSeconds(1));
    time.advance(Duration.ofSeconds(1));
    delayed.end(true);

    assertThat(throttle.limit()).isEqualTo(Throttle.INITIAL_UNITS);
  }

  @Test
  void memberThatStallsIsNotReportedAsOverloaded() {
    offer(10, 1);
    unitTime = Duration.ofHours(1);

    offer(10, 5);

    assertThat(rejections).isNotEmpty();
    assertThat(throttle.isCommitting()).isFalse();
    assertThat(overload.isActive()).isFalse();
    assertThat(throttle.hasBacklog()).isFalse();
  }

  @Test
  void requestsThatWaitedThroughAnElectionAreNoBacklog() {
    throttle.start(Duration.ZERO).end(true);
    Throttle.Request first = throttle.start(Duration.ZERO);
    Throttle.Request second = throttle.start(Duration.ZERO);
    time.advance(Duration.ofSeconds(1));

    first.end(true);
    second.end(true);

    assertThat(throttle.hasBacklog()).isFalse();
  }

  @Test
  void oneLateRequestIsABacklogForTwoSeconds() {
    throttle.start(Duration.ZERO).end(true);
    Throttle.Request late = throttle.start(Duration.ZERO);
    time.advance(Duration.ofMillis(400));

    late.end(true);
    time.advance(Throttle.MEMORY.minusMillis(1));
    assertThat(throttle.hasBacklog()).isTrue();

    time.advance(Duration.ofMillis(1));
    assertThat(throttle.hasBacklog()).isFalse();
  }
}
