package io.leasehold.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class RequestSchedulerTest {

  private static final Duration ITERATION = Duration.ofMillis(1);

  private final VirtualTime time = new VirtualTime();
  private final List<String> served = new ArrayList<>();
  private long busyNanos;
  private final RequestScheduler scheduler =
      new RequestScheduler(task -> time.schedule(ITERATION, task), () -> busyNanos);

  @Test
  void requestsStartImmediatelyUntilTheSliceIsUsed() {
    for (String name : List.of("a1", "a2", "a3", "a4", "a5")) {
      request(name, RequestScheduler.SLICE.dividedBy(2));
    }
    assertThat(served).containsExactly("a1", "a2");

    time.advance(ITERATION);
    assertThat(served).containsExactly("a1", "a2", "a3", "a4");

    time.advance(ITERATION);
    request("a6", Duration.ZERO);
    assertThat(served).endsWith("a5", "a6");
  }

  @Test
  void sliceGrowsWithTheOtherWorkOfTheEventLoopUpToALimit() {
    Duration cost = RequestScheduler.SLICE.multipliedBy(2);
    for (int i = 0; i < 100; i++) {
      request("a" + i, cost);
    }

    busyNanos += 3 * cost.toNanos();
    time.advance(ITERATION);
    assertThat(served).hasSize(1 + 3);

    busyNanos += 5 * RequestScheduler.SLICE_MAX.toNanos();
    time.advance(ITERATION);
    assertThat(served).hasSize(1 + 3 + (int) RequestScheduler.SLICE_MAX.dividedBy(cost));
  }

  @Test
  void sliceEndsAfterAFewCheapRequests() {
    for (int i = 0; i < 100; i++) {
      request("a" + i, Duration.ZERO);
    }
    assertThat(served).hasSize(RequestScheduler.SLICE_REQUESTS);

    time.advance(ITERATION);
    assertThat(served).hasSize(2 * RequestScheduler.SLICE_REQUESTS);
  }

  @Test
  void anotherGroupPassesAFlood() {
    for (int i = 0; i < 100; i++) {
      request("a" + i, RequestScheduler.SLICE);
    }
    request("b", RequestScheduler.SLICE);

    time.advance(ITERATION.multipliedBy(2));

    assertThat(served).containsExactly("a0", "a1", "b");
  }

  @Test
  void fullQueueServesItsOldestRequest() {
    for (int i = 0; i <= RequestScheduler.WAITING_MAX + 1; i++) {
      request("a" + i, RequestScheduler.SLICE);
    }

    assertThat(served).containsExactly("a0", "a1");
  }

  @Test
  void requestGivesItsTurnToAnEarlierOneWithItsKeyAndWaitsForNoOthers() {
    for (int i = 0; i < 100; i++) {
      request("a" + i, RequestScheduler.SLICE);
    }
    request("a-acquire", Optional.of("owner"), RequestScheduler.SLICE);
    request("b-release", Optional.of("owner"), RequestScheduler.SLICE);

    time.advance(ITERATION.multipliedBy(4));

    assertThat(served).containsExactly("a0", "a1", "a-acquire", "a2", "b-release");
  }

  @Test
  void requestThatWaitsForItsKeyHoldsUpNoOtherOfItsGroup() {
    for (int i = 0; i < 100; i++) {
      request("a" + i, Optional.of("owner"), RequestScheduler.SLICE);
    }
    request("b-release", Optional.of("owner"), RequestScheduler.SLICE);
    request("b-renewal", RequestScheduler.SLICE);

    time.advance(ITERATION.multipliedBy(4));

    assertThat(served).containsExactly("a0", "a1", "a2", "a3", "b-renewal");
  }

  private void request(String name, Duration cost) {
    request(name, Optional.empty(), cost);
  }

  /** The name's first letter is the group. */
  private void request(String name, Optional<String> orderingKey, Duration cost) {
    scheduler.run(
        () -> name.substring(0, 1),
        () -> orderingKey,
        new RequestScheduler.Demand(),
        () -> {
          served.add(name);
          busyNanos += cost.toNanos();
        });
  }
}
