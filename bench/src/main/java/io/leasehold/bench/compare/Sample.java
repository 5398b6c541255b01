package io.leasehold.bench.compare;

import org.HdrHistogram.Histogram;

/**
 * One store's measurement in one round.
 *
 * @param cycles completed cycles
 * @param acquires acquire latencies in nanoseconds
 * @param error one of the failures, or an empty string
 */
record Sample(
    double cycles,
    double seconds,
    CpuTime cpu,
    Histogram acquires,
    long failures,
    String error,
    boolean leaderChanged) {

  double perSecond() {
    return cycles / seconds;
  }

  double cpuMicros() {
    return 1e6 * cpu.total() / cycles;
  }

  double p50Millis() {
    return acquires.getTotalCount() == 0
        ? Double.POSITIVE_INFINITY
        : acquires.getValueAtPercentile(50) / 1e6;
  }

  double compilerPercent() {
    return cpu.total() == 0 ? 0 : 100 * cpu.compiler() / cpu.total();
  }
}
