package io.leasehold.harness.chaos.relay;

import java.util.concurrent.TimeUnit;

/**
 * The faults that apply to a link's traffic. Forward is from the connecting side to the listening
 * side.
 *
 * @param delayNanos the added latency
 * @param forwardStalled whether forward traffic is held until the condition is lifted
 * @param refused whether connections are reset
 * @param bytesPerSecond the bandwidth in each direction
 */
public record LinkCondition(
    long delayNanos,
    boolean forwardStalled,
    boolean backwardStalled,
    boolean refused,
    long bytesPerSecond) {

  /** A link without faults. */
  public static final LinkCondition GOOD =
      new LinkCondition(0, false, false, false, Long.MAX_VALUE);

  /**
   * Parses a condition: {@code delay MILLIS}, {@code stall forward}, {@code stall backward}, {@code
   * stall both}, {@code refuse}, {@code rate BYTES}.
   */
  public static LinkCondition parse(String text) {
    String[] words = text.split(" ");
    String value = words.length > 1 ? words[1] : "";
    return switch (words[0]) {
      case "delay" ->
          new LinkCondition(
              TimeUnit.MILLISECONDS.toNanos(Long.parseLong(value)),
              false,
              false,
              false,
              Long.MAX_VALUE);
      case "stall" ->
          new LinkCondition(
              0, !value.equals("backward"), !value.equals("forward"), false, Long.MAX_VALUE);
      case "refuse" -> new LinkCondition(0, false, false, true, Long.MAX_VALUE);
      case "rate" -> new LinkCondition(0, false, false, false, Long.parseLong(value));
      default -> throw new IllegalArgumentException("unknown link condition: " + text);
    };
  }

  /** Combines the faults of both conditions. */
  LinkCondition and(LinkCondition other) {
    return new LinkCondition(
        delayNanos + other.delayNanos,
        forwardStalled || other.forwardStalled,
        backwardStalled || other.backwardStalled,
        refused || other.refused,
        Math.min(bytesPerSecond, other.bytesPerSecond));
  }

  boolean isStalled(boolean forward) {
    return forward ? forwardStalled : backwardStalled;
  }
}
