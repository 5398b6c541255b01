package io.leasehold.harness.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Conversion of a node's timestamps to the harness' clock, with error bounds. */
class NodeClockTest {

  @Test
  void knownOffsetIsSubtractedExactly() {
    NodeClock clock = NodeClock.ahead(3_700_000_000_000_123L);

    assertThat(clock.toHarnessTime(3_700_000_000_000_123L + 42)).isEqualTo(42);
    assertThat(clock.errorNanos()).isZero();
  }

  @Test
  void readingsBoundTheErrorOfADriftingClock() {
    // The node's clock was 1000 when ours was 5_000_000, and runs a tenth faster.
    NodeClock clock = new NodeClock(1.1, 1_000, 5_000_300);
    clock.observe(4_990_000, 1_000, 5_200_000);
    clock.observe(5_995_000, 1_000 + 1_100_000, 6_001_000);

    assertThat(clock.isConsistent()).isTrue();
    long translated = clock.toHarnessTime(1_000 + 110_000_000);
    assertThat(Math.abs(translated - 105_000_000)).isLessThanOrEqualTo(clock.errorNanos());
    assertThat(clock.errorNanos()).isBetween(3_000L, 30_000L);
  }

  @Test
  void readingsThatContradictTheConfiguredClockRateAreInconsistent() {
    NodeClock clock = new NodeClock(1.1, 0, 0);
    clock.observe(0, 0, 1_000);
    clock.observe(1_000_000_000, 1_000_000_000, 1_000_001_000);

    assertThat(clock.isConsistent()).isFalse();
  }
}
