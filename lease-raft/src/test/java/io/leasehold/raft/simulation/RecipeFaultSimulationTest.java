package io.leasehold.raft.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.raft.simulation.FaultyBuild.Finding;
import io.leasehold.raft.simulation.RecipeFault.ByContract;
import io.leasehold.raft.simulation.RecipeFault.BySimulation;
import io.leasehold.raft.simulation.RecipeFault.Detector;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The contract kit and the simulation detect each fault that is planted in the recipes. */
@Execution(ExecutionMode.CONCURRENT)
final class RecipeFaultSimulationTest {

  private static final long SEEDS_MAX = 2_000;

  @BeforeAll
  static void initializeLogging() {
    LoggedErrors.listen().close(); // before the concurrent runs
  }

  @ParameterizedTest
  @EnumSource
  void faultIsDetected(RecipeFault fault) {
    FaultyBuild build = FaultyBuild.with(fault.name(), fault.patches());

    for (Detector detector : fault.detectors()) {
      if (detector instanceof ByContract contract) {
        assertThat(build.failureOfRule(contract.rule())).as("%s", detector).isPresent();
      } else if (detector instanceof BySimulation simulation) {
        assertThat(search(fault, build, simulation)).as("%s", detector).isPresent();
      }
    }
  }

  /** Skips the seeds in which another check detects the fault first. */
  private static Optional<Finding> search(
      RecipeFault fault, FaultyBuild build, BySimulation simulation) {
    for (long seed = simulation.firstSeed(); seed < simulation.firstSeed() + SEEDS_MAX; seed++) {
      Optional<Finding> finding = build.run(simulation.recipe(), seed).finding();
      if (finding.isPresent() && simulation.rules().contains(finding.get().rule())) {
        System.out.printf("%s: %s in seed %d%n", fault, finding.get().rule(), seed);
        return finding;
      }
    }
    return Optional.empty();
  }

  @Test
  void everyContractRuleForRecipesHasAPlantedFaultToDetect() {
    List<Detector> detectors =
        Stream.of(RecipeFault.values()).flatMap(fault -> fault.detectors().stream()).toList();

    assertThat(detectors)
        .containsAll(RecipeRules.byNumber().keySet().stream().map(ByContract::new).toList());
  }

  @Test
  void rulesPassWithoutAFault() {
    FaultyBuild build = FaultyBuild.unchanged();

    assertThat(RecipeRules.byNumber().keySet())
        .isNotEmpty()
        .allSatisfy(rule -> assertThat(build.failureOfRule(rule)).isEmpty());
  }
}
