package io.leasehold.harness.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.harness.check.history.HistoryEvent.Digest;
import io.leasehold.harness.check.history.HistoryEvent.Fault;
import io.leasehold.harness.check.history.HistoryReader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** A leader whose Raft log is locked reports every loss (S13). */
@Tag("chaos")
@Isolated
final class ChaosLockedLogIT {

  @TempDir private Path directory;

  @Test
  void lockedLogStopsTheReplicaAndViolatesNoRuleOfSafety() throws Exception {
    String output =
        ChaosOutput.ofPassingRun(
            "--safety-only",
            "--seed=3",
            "--faults=locked-log",
            "--schedule=serial",
            "--duration=30s",
            "--clients=0",
            "--leases=3",
            "--report=" + directory);

    assertThat(output).containsPattern("locked-log n. \\{at=leader}");
    List<Fault> faults = new ArrayList<>();
    List<Digest> digests = new ArrayList<>();
    HistoryReader.read(
        directory.resolve("history.jsonl"),
        event -> {
          if (event instanceof Fault fault && fault.kind().equals("locked-log")) {
            faults.add(fault);
          } else if (event instanceof Digest digest) {
            digests.add(digest);
          }
        });
    String target = faults.get(0).targets().getFirst();
    long middle = (faults.get(0).at() + faults.get(1).at()) / 2;
    assertThat(
            digests.stream()
                .filter(digest -> digest.node().equals(target) && digest.run() == 1)
                .filter(digest -> digest.before() > middle)
                .map(Digest::index)
                .distinct())
        .as("the target's applied indexes in the second half of the fault")
        .hasSizeLessThanOrEqualTo(1);
  }
}
