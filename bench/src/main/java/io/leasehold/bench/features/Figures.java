package io.leasehold.bench.features;

import java.util.Arrays;

/** One store's samples of a feature at one size. Those that are missing are NaN. */
final class Figures {

  final double[] millis;
  final double[] cpuMillis;
  double megabytes = Double.NaN;

  Figures(int rounds) {
    millis = new double[rounds];
    Arrays.fill(millis, Double.NaN);
    cpuMillis = millis.clone();
  }
}
