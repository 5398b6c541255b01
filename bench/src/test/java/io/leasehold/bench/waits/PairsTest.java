package io.leasehold.bench.waits;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.DoubleSupplier;
import java.util.stream.DoubleStream;
import org.junit.jupiter.api.Test;

final class PairsTest {

  @Test
  void measurementOrderAlternatesAndRatiosAreComputedPerRound() {
    DoubleSupplier inOrder = DoubleStream.of(1, 10, 20, 6).iterator()::nextDouble;

    assertThat(Pairs.interleaved(2, inOrder, inOrder).row("close"))
        .isEqualTo("| close | 3.5 | 15.0 | 0.20 [0.10, 0.30] |");
  }
}
