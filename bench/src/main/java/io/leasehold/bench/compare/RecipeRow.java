package io.leasehold.bench.compare;

import static io.leasehold.bench.compare.RecipeLock.Access.PERMIT;
import static io.leasehold.bench.compare.RecipeLock.Access.READ;
import static io.leasehold.bench.compare.RecipeLock.Access.WRITE;

import io.leasehold.bench.compare.RecipeLock.Access;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * One load of the recipes' comparison. Rows run in this order.
 *
 * <p>An uncontended round has 20 calls in 1 s, each on another lock. A read-write round has 500 or
 * 100 reads and one write a second, for 10 s. A semaphore round has 64 permits and 300 acquires a
 * second, and one burst of 64 callers that hold for 1 s. An overload round has no burst, and
 * triples the rates for 5 s.
 */
enum RecipeRow {
  UNCONTENDED_READ,
  UNCONTENDED_WRITE,
  UNCONTENDED_PERMIT,
  READ_WRITE_LIGHT,
  READ_WRITE,
  SEMAPHORE,
  READ_WRITE_OVERLOAD,
  SEMAPHORE_OVERLOAD;

  /** The phases of an overload round, in seconds from its start. */
  static final int OVERLOAD_START = 3;

  static final int OVERLOAD_END = OVERLOAD_START + 5;
  static final int RECOVERY_END = OVERLOAD_END + 5;
  static final int ROUND_END = RECOVERY_END + 2;

  private static final double HOLD = 0.05;

  /**
   * One call.
   *
   * @param at seconds from the start of the round
   * @param lock the number of its lock
   * @param hold in seconds
   */
  record Arrival(double at, Access access, int lock, double hold) {}

  boolean isContended() {
    return compareTo(READ_WRITE_LIGHT) >= 0;
  }

  boolean isOverload() {
    return compareTo(READ_WRITE_OVERLOAD) >= 0;
  }

  /** One round's calls, in order. */
  List<Arrival> arrivals() {
    return switch (this) {
      case UNCONTENDED_READ -> steady(READ, 20, 0, 1, 20);
      case UNCONTENDED_WRITE -> steady(WRITE, 20, 0, 1, 20);
      case UNCONTENDED_PERMIT -> steady(PERMIT, 20, 0, 1, 20);
      case READ_WRITE_LIGHT -> merge(steady(READ, 100, 0, 10, 1), steady(WRITE, 1, 0, 10, 1));
      case READ_WRITE -> merge(steady(READ, 500, 0, 10, 1), steady(WRITE, 1, 0, 10, 1));
      case SEMAPHORE ->
          merge(
              steady(PERMIT, 300, 0, 10, 1),
              Collections.nCopies(RecipeLock.PERMITS, new Arrival(1, PERMIT, 0, 1)));
      case READ_WRITE_OVERLOAD -> merge(overload(READ, 500), overload(WRITE, 1));
      case SEMAPHORE_OVERLOAD -> overload(PERMIT, 300);
    };
  }

  /** Two seconds of all kinds of calls, on enough locks that few have to wait. */
  static List<Arrival> warmUp() {
    return merge(
        merge(steady(READ, 200, 0, 2, 41), steady(WRITE, 50, 0, 2, 41)),
        steady(PERMIT, 150, 0, 2, 41));
  }

  private static List<Arrival> overload(Access access, int rate) {
    return merge(
        steady(access, rate, 0, ROUND_END, 1),
        steady(access, 2 * rate, OVERLOAD_START, OVERLOAD_END, 1));
  }

  private static List<Arrival> steady(Access access, int rate, int from, int to, int locks) {
    return IntStream.range(from * rate, to * rate)
        .mapToObj(i -> new Arrival((i + 0.5) / rate, access, i % locks, HOLD))
        .toList();
  }

  private static List<Arrival> merge(List<Arrival> some, List<Arrival> others) {
    return Stream.concat(some.stream(), others.stream())
        .sorted(Comparator.comparingDouble(Arrival::at))
        .toList();
  }

  /** The name on the command line. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
