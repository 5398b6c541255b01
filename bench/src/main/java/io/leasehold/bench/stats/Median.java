package io.leasehold.bench.stats;

import java.util.Arrays;
import java.util.List;

/** The middle value, the mean of the two middle values, or NaN if there are no values. */
public final class Median {

  private Median() {}

  public static double of(List<Double> values) {
    return of(values.stream().mapToDouble(Double::doubleValue).toArray());
  }

  public static double of(double[] values) {
    double[] sorted = Arrays.stream(values).sorted().toArray();
    int n = sorted.length;
    return n == 0 ? Double.NaN : (sorted[(n - 1) / 2] + sorted[n / 2]) / 2;
  }
}
