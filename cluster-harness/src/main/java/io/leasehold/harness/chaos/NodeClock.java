package io.leasehold.harness.chaos;

/**
 * Converts a process' timestamps to the harness' clock. The offset of a time namespace and the rate
 * of a drifting clock are known, but the origin of a drifting clock is not. Each reading taken
 * between two readings of the harness' clock narrows it down, and the remaining error widens every
 * timestamp.
 */
final class NodeClock {

  /** An upper bound on the inaccuracy of one clock reading. */
  private static final long SLACK_NANOS = 20_000;

  private final double rate;
  private final long nodeOrigin;
  private final long origin;
  private double least = Double.NEGATIVE_INFINITY;
  private double most = Double.POSITIVE_INFINITY;

  /** Returns an exact clock with the harness' rate and the given offset. */
  static NodeClock ahead(long nanos) {
    NodeClock clock = new NodeClock(1, nanos, 0);
    clock.least = 0;
    clock.most = 0;
    return clock;
  }

  /**
   * Creates an uncalibrated clock with a known rate.
   *
   * @param nodeOrigin a reference reading of the node's clock
   * @param origin a reading of the harness' clock at about the same time
   */
  NodeClock(double rate, long nodeOrigin, long origin) {
    this.rate = rate;
    this.nodeOrigin = nodeOrigin;
    this.origin = origin;
  }

  /** Adds a reading of the node's clock, taken between two readings of the harness' clock. */
  void observe(long before, long node, long after) {
    double elapsed = (node - nodeOrigin) / rate;
    least = Math.max(least, before - origin - elapsed);
    most = Math.min(most, after - origin - elapsed);
  }

  /** Whether all readings are consistent with the expected rate. */
  boolean isConsistent() {
    return least <= most + 2 * SLACK_NANOS;
  }

  /** The maximum error of a converted timestamp, in either direction. */
  long errorNanos() {
    boolean exact = rate == 1 && least == 0 && most == 0;
    return exact ? 0 : (long) Math.ceil(Math.abs(most - least) / 2) + SLACK_NANOS;
  }

  /** Converts a node's timestamp to the harness' clock. */
  long toHarnessTime(long node) {
    return origin + Math.round((node - nodeOrigin) / rate + (least + most) / 2);
  }
}
