package io.leasehold.harness.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.harness.process.ChildProcess;
import io.leasehold.harness.process.NodePlan;
import io.leasehold.harness.process.Program;
import io.leasehold.server.client.NodeClient;
import io.leasehold.server.node.NodeLog;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Blocks a leader's fsync calls together with its log file, which is a named pipe here. */
final class StalledVolumeIT extends SlowDiskTestBase {

  private final StringBuilder logged = new StringBuilder();

  /** Ratis logs at ERROR if the node logs at INFO, and at INFO if the node logs at DEBUG. */
  @ParameterizedTest
  @ValueSource(strings = {"INFO", "DEBUG"})
  void leaderTransfersLeadershipAlthoughItCannotLog(String level) throws Exception {
    plan(3);
    cluster.with((id, node) -> node.arguments("--log-level", id.equals("n3") ? level : "INFO"));
    NodePlan leader = cluster.plan("n3");
    Path log = Files.createDirectories(leader.folder()).resolve(NodeLog.FILE);
    Shell.run("mkfifo", log.toString());
    try (RandomAccessFile bothEnds = new RandomAccessFile(log.toFile(), "rw");
        FileInputStream pipe = new FileInputStream(bothEnds.getFD())) {
      cluster.launchAll();
      NodeClient n1 = cluster.client("n1");
      NodeClient n3 = cluster.client("n3");
      eventually(() -> {
        read(pipe);
        assertThat(n3.transfer("n3").join().leader()).isEqualTo("n3");
        assertThat(n1.failureTolerance().join()).hasValue(1);
      });

      Program filler = Program.of("cat", "/dev/zero").logTo(log); // keeps the pipe full
      try (ChildProcess _ = filler.start("filler", Duration.ofMinutes(1))) {
        eventually(() -> assertThat(pipe.available()).isGreaterThan(4096));
        delaySyncs(120_000, "n3");

        // Each health check writes a log entry.
        eventually(() -> assertThat(n1.health().join().leader()).isIn("n1", "n2"));
      }

      eventually(() -> assertThat(read(pipe)).contains("because its own disk is stalled"));
    }
  }

  /** Returns all that the node has logged so far. */
  private String read(FileInputStream pipe) throws IOException {
    byte[] bytes = new byte[pipe.available()];
    int length = pipe.read(bytes);
    return logged.append(new String(bytes, 0, length, UTF_8).replace("\0", "")).toString();
  }
}
