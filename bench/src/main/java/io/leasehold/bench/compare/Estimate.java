package io.leasehold.bench.compare;

import io.leasehold.bench.stats.Median;
import java.util.Arrays;

/**
 * A median with a distribution-free confidence interval of at least 95 %, from the sign test. The
 * bounds are NaN for fewer than six values, because even their full range has less coverage.
 */
public record Estimate(double median, double low, double high) {

  private static final double TAIL = 0.025;

  /** Estimates from up to 1,000 values, ignoring NaN. */
  public static Estimate of(double... values) {
    double[] sorted =
        Arrays.stream(values).filter(value -> !Double.isNaN(value)).sorted().toArray();
    int n = sorted.length;
    double median = Median.of(sorted);
    // The number of values below the true median is binomial with p = 1/2.
    int rank = 0;
    double probability = Math.pow(0.5, n);
    for (double tail = probability; tail <= TAIL; tail += probability) {
      probability *= (double) (n - rank) / (rank + 1);
      rank++;
    }
    return rank == 0
        ? new Estimate(median, Double.NaN, Double.NaN)
        : new Estimate(median, sorted[rank - 1], sorted[n - rank]);
  }
}
