package io.leasehold.harness.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.leasehold.harness.check.HistoryChecker;
import io.leasehold.harness.check.Rule;
import io.leasehold.harness.check.Verdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** A short chaos run in each simulated network violates no rule. */
@Tag("chaos")
@Isolated
final class ChaosNetworksIT {

  @TempDir private Path directory;

  private String output = "";

  @BeforeEach
  void requireRootAndPrograms() {
    try (Namespaces namespaces = PodsIT.namespacesOrSkip()) {
      namespaces.iptables(Namespaces.HUB, "-L");
      Shell.run("cc", "--version");
    } catch (IOException e) {
      abort("needs iptables and a C compiler: " + e.getMessage());
    }
    assumeTrue(Shims.faketime().isPresent(), "needs libfaketime");
  }

  @Test
  void leaderRestartsAfterAFollowerHasMoved() throws Exception {
    Verdict verdict =
        run("--network pods --faults restart,drift --duration 15s --address-cache 5s");

    assertThat(output).contains("all nodes resolve the new address");
    assertThat(verdict.totals().byKind().get("restart")).isGreaterThanOrEqualTo(2);
    assertExercised(verdict, Rule.L7, Rule.L8);
  }

  @Test
  void leaderIsKilledAcrossRegions() throws Exception {
    assumeTrue(Files.exists(Path.of("/dev/net/tun")), "needs /dev/net/tun");

    // Long enough for four kills, because L9 cannot fail with fewer than three.
    Verdict verdict = run("--network regions --faults kill,drift --duration 80s");

    assertThat(output).contains("measured round trips");
    assertExercised(verdict, Rule.L7, Rule.L8, Rule.L9);
  }

  private Verdict run(String options) throws Exception {
    List<String> arguments = new ArrayList<>(List.of(options.split(" ", -1)));
    arguments.addAll(
        List.of("--schedule=serial", "--clients=1", "--leases=3", "--report=" + directory));
    arguments.add("--think-time=2s"); // A saturated machine would stall the nodes.

    output = ChaosOutput.ofPassingRun(arguments.toArray(String[]::new));

    Verdict verdict = HistoryChecker.check(directory.resolve("history.jsonl")).verdict();
    assertThat(verdict.totals().byKind()).containsKey("drift");
    assertThat(verdict.rules().get(Rule.L6).judged()).isPositive();
    return verdict;
  }

  /** These rules exempt a fault if the machine stalled a second member at about the same time. */
  private void assertExercised(Verdict verdict, Rule... rules) {
    for (Rule rule : rules) {
      long checks = verdict.rules().get(rule).judged();
      assumeTrue(
          checks > 0 || verdict.totals().stalls() == 0,
          "no rule was violated, but host stalls left " + rule + " unexercised");
      assertThat(checks).as("%s", rule).isPositive();
    }
  }
}
