package io.leasehold.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class EstimateTest {

  @ParameterizedTest
  @CsvSource({"6,1,6", "8,1,8", "9,2,8", "12,3,10", "20,6,15", "100,40,61", "1000,469,532"})
  void boundsAreTheRanksOfTheSignTest(int n, int low, int high) {
    double[] descending = IntStream.range(0, n).mapToDouble(i -> n - i).toArray();

    assertThat(Estimate.of(descending)).isEqualTo(new Estimate((n + 1) / 2.0, low, high));
  }

  @Test
  void fewerThanSixValuesHaveNoInterval() {
    assertThat(Estimate.of(5, 1, Double.NaN, 900, 2, 3))
        .isEqualTo(new Estimate(3, Double.NaN, Double.NaN));
    assertThat(Estimate.of().median()).isNaN();
  }

  @Test
  void intervalCoversTheMedianOfASkewedDistribution() {
    Random random = new Random(7);

    long covered =
        Stream.generate(() -> Estimate.of(random.doubles(9).map(u -> 1 / u).toArray()))
            .limit(10_000)
            .filter(estimate -> estimate.low() <= 2 && 2 <= estimate.high())
            .count();

    assertThat(covered).as("seed 7").isBetween(9_500L, 9_700L);
  }
}
