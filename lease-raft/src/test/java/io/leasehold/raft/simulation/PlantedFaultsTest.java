package io.leasehold.raft.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.raft.simulation.FaultyBuild.Finding;
import io.leasehold.raft.simulation.RecipeSimulation.Recipe;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The simulation detects every planted fault, through a rule that the fault is expected to violate.
 * {@code target/planted-faults.txt} lists each violation and the number of steps needed to find it.
 *
 * <p>Two faults are omitted because they are harmless here. One is reusing a token for a second
 * grant to the same holder (the Spin model's SAME_TOKEN): a session numbers its batches and has
 * only one in flight, so the first grant's release is applied before the second grant. The other is
 * not comparing the digest of held leases, which is only a second line of defence behind session
 * events.
 */
final class PlantedFaultsTest {

  private static final long SEEDS_MAX = 4_000;

  /**
   * The first seed to try for faults that few seeds detect. A stale value only makes the search
   * slower; {@code target/planted-faults.txt} shows the current seeds.
   */
  private static final Map<PlantedFault, Long> RARE =
      Map.ofEntries(
          Map.entry(PlantedFault.LARGE_SESSION_LISTED_IN_ONE_RESPONSE, Plan.FIRST_LARGE_SEED),
          Map.entry(PlantedFault.LARGE_SESSION_CLOSED_IN_ONE_ENTRY, Plan.FIRST_LARGE_SEED + 103),
          Map.entry(PlantedFault.SUSPEND_FORGETS_WHAT_IS_UNDER_WAY, 4_010L),
          Map.entry(PlantedFault.DEADLINE_FROM_THE_RETRY, 418L),
          Map.entry(PlantedFault.LOST_HOLD_NOT_GIVEN_BACK, 336L),
          Map.entry(PlantedFault.LATE_RENEWAL_REVIVES, 165L),
          Map.entry(PlantedFault.DEADLINE_FROM_THE_REPLY, 167L),
          Map.entry(PlantedFault.LOSS_WAITS_FOR_THE_TIMER, 1_716L),
          Map.entry(PlantedFault.LEADER_READS_WITHOUT_A_QUORUM, 1_140L),
          Map.entry(PlantedFault.UNCONFIRMED_RESPONSE_ACCEPTED, Plan.FIRST_REMOTE_SEED + 72),
          Map.entry(PlantedFault.MARGIN_REMOVED, 153L),
          Map.entry(PlantedFault.GRANT_OF_AN_EARLIER_ACQUIRE_TAKEN, 152L),
          Map.entry(PlantedFault.SUSPEND_NOT_NOTICED, 141L),
          Map.entry(PlantedFault.HAND_OVER_TO_A_DEAD_WAITER, 185L),
          Map.entry(PlantedFault.LATE_GRANT_BELIEVED, 49L));

  private static final Path TABLE = Path.of("target", "planted-faults.txt");

  private static final Map<PlantedFault, Detection> DETECTIONS = new EnumMap<>(PlantedFault.class);

  /** The seed that detected a fault, and the total number of steps until then. */
  private record Detection(long seed, long steps, Finding finding) {}

  @BeforeAll
  static void searchForAllFaults() {
    LoggedErrors.listen().close(); // initializes logging before the parallel runs
    Arrays.stream(PlantedFault.values())
        .parallel()
        .forEach(fault ->
            search(fault)
                .ifPresent(detection -> {
                  synchronized (DETECTIONS) {
                    DETECTIONS.put(fault, detection);
                  }
                }));
  }

  private static Optional<Detection> search(PlantedFault fault) {
    FaultyBuild build = FaultyBuild.with(fault.name(), fault.patches());
    long steps = 0;
    long first =
        fault.name().startsWith("COMBINED_")
            ? Plan.FIRST_REMOTE_SEED
            : RARE.getOrDefault(fault, 1L);
    for (long seed = first; seed < first + SEEDS_MAX; seed++) {
      FaultyBuild.Run run =
          fault.name().startsWith("CHECKPOINT_")
              ? build.run(Recipe.CHECKPOINTS, seed)
              : build.run(seed);
      steps += run.steps();
      if (run.finding().isPresent()) {
        return Optional.of(new Detection(seed, steps, run.finding().get()));
      }
    }
    return Optional.empty();
  }

  @ParameterizedTest
  @EnumSource
  void plantedFaultViolatesAnExpectedRule(PlantedFault fault) {
    Optional<Violation.Rule> detectedBy =
        Optional.ofNullable(DETECTIONS.get(fault)).map(detection -> detection.finding().rule());

    assertThat(detectedBy).as("rule violated within %d seeds", SEEDS_MAX).isPresent();
    assertThat(detectedBy.orElseThrow()).isIn(fault.expectedRules());
  }

  @AfterAll
  static void writeTable() throws IOException {
    StringBuilder table =
        new StringBuilder(
            "%-40s %-14s %5s %10s  %s%n"
                .formatted("planted fault", "rule", "seed", "steps", "what was seen"));
    DETECTIONS.forEach((fault, detection) ->
        table.append(
            "%-40s %-14s %5d %10d  %s%n"
                .formatted(
                    fault,
                    detection.finding().rule(),
                    detection.seed(),
                    detection.steps(),
                    detection.finding().message().lines().findFirst().orElse(""))));
    Files.writeString(TABLE, table);
    System.out.print(table);
  }
}
