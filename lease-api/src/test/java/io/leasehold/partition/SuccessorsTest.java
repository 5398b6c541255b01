package io.leasehold.partition;

import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.LeaseStatus;
import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SuccessorsTest {

  private final VirtualTime time = new VirtualTime();
  private int polls;

  @ParameterizedTest(name = "{0} workers, responses after {1} ms")
  @CsvSource({"100, 10, 50", "100, 2000, 5", "2, 2000, 320"})
  void onlyALargeGroupWithLateResponsesPollsLess(int workers, int responseMillis, int expected) {
    WorkerClock clock = new WorkerClock(Duration.ofSeconds(10), Duration.ofSeconds(5));
    Successors successors =
        new Successors(
            _ -> {
              polls++;
              CompletableFuture<Optional<LeaseStatus>> response = new CompletableFuture<>();
              time.schedule(
                  Duration.ofMillis(responseMillis), () -> response.complete(Optional.empty()));
              return response;
            },
            _ -> {},
            clock,
            time,
            Runnable::run);
    Set<Integer> partitions = IntStream.range(0, 1_000).boxed().collect(toSet());

    for (int second = 0; second < 10; second++) {
      successors.offer(partitions, workers, 2.0 / workers);
      time.advance(Duration.ofSeconds(1));
      clock.advance();
    }

    assertThat(polls).isEqualTo(expected);
  }
}
