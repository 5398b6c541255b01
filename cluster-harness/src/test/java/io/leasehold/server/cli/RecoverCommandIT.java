package io.leasehold.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.harness.process.LocalCluster;
import io.leasehold.harness.process.NodePlan;
import io.leasehold.server.client.NodeClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The recover and restore commands on the data of a killed node process. */
final class RecoverCommandIT {

  private static final String MEMBERS = "--members=n1=127.0.0.1:7101";

  @TempDir Path root;

  @Test
  void outputStatesTheLeaseCountThePossibleLossAndTheWait() {
    Path backup = root.resolve("leases.zip");
    NodePlan old;
    try (LocalCluster cluster = LocalCluster.start(root.resolve("old"), 1)) {
      old = cluster.plan("n1");
      NodeClient node = cluster.client("n1");
      NodeClient.await(node.acquire("saved", "a", Duration.ofMinutes(2), Duration.ZERO));
      NodeClient.await(node.backup(backup));
      NodeClient.await(node.acquire("later", "a", Duration.ofMinutes(7), Duration.ZERO));

      Run refused = recover(old.folder());
      assertThat(refused.code()).isEqualTo(1);
      assertThat(refused.err()).contains("stop its node first").hasLineCount(1);
      cluster.killAll();
    }

    for (Path survivor : List.of(old.folder(), old.store())) {
      Run run = recover(survivor);
      assertThat(run.code()).as(run.err()).isZero();
      assertThat(run.out())
          .contains(
              "Leases: 2, index: ",
              "may be missing",
              "(at least 7m)",
              "grants nothing for 7m from now",
              "Remote clients need the new cluster name")
          .doesNotContain("Warning");
    }
    assertThat(restore(backup, "restored").out())
        .contains(
            "Leases: 1, index: ",
            "A majority confirmed",
            "grants nothing for 2m from now",
            "Remote clients need the new cluster name");
    assertThat(restore(backup, "0", "--wait=0").out()).contains("does not wait for old holders.");
    assertThat(restore(backup, "1h", "--wait=1h").out()).contains("grants nothing for 1h from now");
    assertThat(root.resolve("1h/store/node.properties"))
        .content()
        .contains("holderWaitMillis=3600000");
    Run tooLong = restore(backup, "25h", "--wait=25h");
    assertThat(tooLong.code()).isEqualTo(2);
    assertThat(tooLong.err()).contains("must be between 0 and 24 h: 25 h");
  }

  private Run restore(Path backup, String directory, String... options) {
    List<String> command = new ArrayList<>(List.of("snapshot", "restore", backup.toString()));
    command.addAll(
        List.of("--cluster=new", "--id=n1", MEMBERS, "--dir=" + root.resolve(directory)));
    command.addAll(List.of(options));
    return Run.of(command.toArray(String[]::new));
  }

  @Test
  void longWarningKeepsItsAdviceOnTheTokenFloor() throws IOException {
    NodePlan old;
    try (LocalCluster cluster = LocalCluster.start(root.resolve("old"), 1)) {
      old = cluster.plan("n1");
      NodeClient node = cluster.client("n1");
      NodeClient.await(node.acquire("saved", "a", Duration.ofMinutes(2), Duration.ZERO));
      cluster.process("n1").stop(); // so that the table has the lease
    }
    Path raft = old.store().resolve("raft");
    try (Stream<Path> groups = Files.list(raft)) {
      Path own = groups.filter(Files::isDirectory).findFirst().orElseThrow();
      Files.move(own, raft.resolve(new UUID(1, 2).toString()));
    }

    Run run = recover(old.store());

    assertThat(run.out())
        .as(run.err())
        .contains("Leases: 1,", "names another Raft group", "fencing-token-floor");
  }

  private Run recover(Path survivor) {
    String dir = "--dir=" + root.resolve("from-" + survivor.getFileName());
    return Run.of("recover", survivor.toString(), "--cluster=new", "--id=n1", MEMBERS, dir);
  }
}
