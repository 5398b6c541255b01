package io.leasehold.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** The caller and the table of the row for new clusters. */
final class FirstMinuteTest {

  private static final long MILLI = 1_000_000;

  private final AtomicLong now = new AtomicLong();
  private final List<String> calls = new ArrayList<>();

  @Test
  void pacedCyclesStartOnTimeAndReleaseAlsoAfterARejection() {
    long[] latencies = new PacedCycles(now::get, now::addAndGet).run(new Recorded(), 50, 100, 3);

    assertThat(latencies).containsExactly(7, PacedCycles.FAILED, 7);
    assertThat(calls).containsExactly("+50", "-57", "+150", "-157", "+250", "-257");
  }

  @Test
  void tableComputesRatiosPerRoundAndLeavesFailuresOutOfTheLatencies() {
    var slow = FirstMinute.Result.of(900 * MILLI, new long[] {40 * MILLI, 4 * MILLI, 4 * MILLI});
    var fast =
        FirstMinute.Result.of(
            450 * MILLI, new long[] {10 * MILLI, PacedCycles.FAILED, 2 * MILLI, 2 * MILLI});

    assertThat(FirstMinute.table(Map.of("a", Map.of(2, fast), "b", Map.of(1, slow, 2, slow)), "a"))
        .contains(
            "| a | 450.0 |  | 10.0 |  | 2.0 |  | 10.0 |  | 1 |",
            "| b | 900.0 | 0.50 | 40.0 | 0.25 | 4.0 | 0.50 | 40.0 | 0.25 | 0 |");
  }

  /** An acquire takes 7 ns, and the second is rejected. */
  private final class Recorded implements Contender {
    private int acquires;

    @Override
    public CompletionStage<Boolean> acquire() {
      calls.add("+" + now.getAndAdd(7));
      return CompletableFuture.completedFuture(++acquires != 2);
    }

    @Override
    public CompletionStage<Boolean> acquire(Duration maxWait) {
      return acquire();
    }

    @Override
    public CompletionStage<?> release() {
      calls.add("-" + now.get());
      return CompletableFuture.completedFuture(true);
    }
  }
}
