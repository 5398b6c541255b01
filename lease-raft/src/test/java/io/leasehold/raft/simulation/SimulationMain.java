package io.leasehold.raft.simulation;

import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;

/**
 * Runs a range of seeds with {@code SimulationMain FIRST COUNT}, or prints the events of one seed
 * with {@code SimulationMain --trace SEED}. A third argument names a {@link
 * RecipeSimulation.Recipe} to run instead of plain leases.
 */
public final class SimulationMain {

  private SimulationMain() {}

  /** Exits with 1 if a rule was violated. */
  public static void main(String[] arguments) {
    if (arguments.length != 2 && arguments.length != 3) {
      System.out.println("usage: SimulationMain (FIRST COUNT | --trace SEED) [RECIPE]");
      System.exit(2);
    }
    boolean plain = arguments.length == 2;
    if (arguments[0].equals("--trace")) {
      long seed = Long.parseLong(arguments[1]);
      (plain ? Simulation.trace(seed) : RecipeSimulation.trace(arguments[2], seed))
          .forEach(System.out::println);
      return;
    }
    long first = Long.parseLong(arguments[0]);
    long count = Long.parseLong(arguments[1]);
    AtomicLong broken = new AtomicLong();
    AtomicLong steps = new AtomicLong();
    AtomicLong grants = new AtomicLong();
    Map<Occurrence, Long> occurrences = new ConcurrentSkipListMap<>();
    LongStream.range(first, first + count)
        .parallel()
        .forEach(seed -> {
          try {
            Simulation.Result result =
                plain ? Simulation.run(seed) : RecipeSimulation.run(arguments[2], seed);
            steps.addAndGet(result.steps());
            grants.addAndGet(result.grants());
            result.occurrences().forEach((each, n) -> occurrences.merge(each, n, Long::sum));
          } catch (Violation violation) {
            broken.incrementAndGet();
            System.out.println(violation.getMessage());
          } catch (RuntimeException | Error e) {
            throw new IllegalStateException("seed " + seed, e);
          }
        });
    occurrences.forEach((each, n) -> System.out.printf("%-24s %d%n", each, n));
    System.out.printf(
        "%d seeds, %d steps, %d grants, %d broken%n",
        count, steps.get(), grants.get(), broken.get());
    System.exit(broken.get() == 0 ? 0 : 1);
  }
}
