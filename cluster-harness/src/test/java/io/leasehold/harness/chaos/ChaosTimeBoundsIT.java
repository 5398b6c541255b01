package io.leasehold.harness.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.harness.check.HistoryChecker;
import io.leasehold.harness.check.Judgement;
import io.leasehold.harness.check.Rule;
import io.leasehold.harness.check.history.HistoryEvent.Sample;
import io.leasehold.harness.check.history.HistoryReader;
import io.leasehold.harness.check.history.HttpOwners;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * A short chaos run on real processes violates no rule, including the time bounds. Faults that the
 * host does not support are reported in the output.
 */
@Tag("chaos")
@Isolated
class ChaosTimeBoundsIT {

  @TempDir Path folder;

  @Test
  void shortRunUnderFaultsViolatesNoRule() throws Exception {
    String output =
        ChaosOutput.ofPassingRun(
            "--duration=40s",
            "--ttl=3s",
            "--leases=6",
            "--think-time=1500ms",
            "--report=" + folder);

    Judgement judgement = HistoryChecker.check(folder.resolve("history.jsonl"));
    assertThat(judgement.verdict().totals().granted()).isPositive();
    assertThat(judgement.verdict().totals().injectedFaults()).isPositive();
    assertThat(judgement.verdict().rules())
        .as("replica digests, lease time, durability and singleton tasks were checked")
        .allSatisfy((rule, score) -> {
          if (Set.of(Rule.S11, Rule.S12, Rule.S14, Rule.S18).contains(rule)) {
            assertThat(score.judged()).as("%s", rule).isPositive();
          }
        });
    assertThat(List.of(Rule.S19, Rule.S20, Rule.S21, Rule.S22, Rule.L4, Rule.L5))
        .as("the recipes were checked")
        .allMatch(rule -> judgement.verdict().rules().get(rule).judged() > 0);
    assertThat(judgement.verdict().totals().byKind())
        .containsKeys("client-kill", "client-pause", "client-partition", "client-link");
    assertThat(output).containsPattern("HTTP holders: [1-9][0-9,]* grants, [1-9]");
    assertThat(output).contains("holds were reclaimed");
    Set<String> holders = new HashSet<>();
    HistoryReader.read(
        folder.resolve("history.jsonl"),
        event -> {
          if (event instanceof Sample sample
              && sample.alive()
              && !HttpOwners.includes(sample.handle())) {
            holders.add(sample.handle().node());
          }
        });
    assertThat(holders).contains("c1", "c2");
    assertThat(folder.resolve("report.html")).isNotEmptyFile();
  }
}
