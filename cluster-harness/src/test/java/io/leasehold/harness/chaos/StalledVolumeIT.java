package io.leasehold.harness.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.leasehold.harness.process.LocalCluster;
import io.leasehold.harness.process.NodePlan;
import io.leasehold.harness.process.Program;
import io.leasehold.server.Main;
import io.leasehold.server.client.NodeClient;
import io.leasehold.server.node.NodeLog;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Blocks a leader's fsync calls together with its log file, which is a named pipe here. */
final class StalledVolumeIT {

  private final List<Process> processes = new ArrayList<>();
  private final StringBuilder logged = new StringBuilder();

  @TempDir private Path directory;

  @AfterEach
  void stop() throws InterruptedException {
    for (Process process : processes) {
      process.destroyForcibly().waitFor();
    }
  }

  /** Ratis logs at ERROR if the node logs at INFO, and at INFO if the node logs at DEBUG. */
  @ParameterizedTest
  @ValueSource(strings = {"INFO", "DEBUG"})
  void leaderTransfersLeadershipAlthoughItCannotLog(String level) throws Exception {
    Shims shims = Shims.compile(directory);
    assumeTrue(shims.isAvailable(), "needs a C compiler");
    List<NodePlan> plans = LocalCluster.plan(directory, 3, NodePlan.SMALL_JVM);
    NodePlan leader = plans.get(2);
    Path log = Files.createDirectories(leader.folder()).resolve(NodeLog.FILE);
    Shell.run("mkfifo", log.toString());
    try (RandomAccessFile bothEnds = new RandomAccessFile(log.toFile(), "rw");
        FileInputStream pipe = new FileInputStream(bothEnds.getFD())) {
      start(leader, shims, level);
      try (LocalCluster others = LocalCluster.start(plans.subList(0, 2))) {
        NodeClient n1 = others.client("n1");
        NodeClient n3 = NodeClient.of(leader.http());
        eventually(() -> {
          read(pipe);
          assertThat(n3.transfer("n3").join().leader()).isEqualTo("n3");
          assertThat(n1.failureTolerance().join()).hasValue(1);
        });

        Process filler = fill(log);
        eventually(() -> assertThat(pipe.available()).isGreaterThan(4096));
        shims.setFsyncFault(directory, "delay 120000");

        // Each health check writes a log entry.
        eventually(() -> assertThat(n1.health().join().leader()).isIn("n1", "n2"));
        filler.destroyForcibly().waitFor();

        eventually(() -> assertThat(read(pipe)).contains("because its own disk is stalled"));
      }
    }
  }

  /** Keeps the pipe full until the process is destroyed. */
  private Process fill(Path pipe) throws IOException {
    Process filler = new ProcessBuilder("cat", "/dev/zero").redirectOutput(pipe.toFile()).start();
    processes.add(filler);
    return filler;
  }

  /** Returns all that the node has logged so far. */
  private String read(FileInputStream pipe) throws IOException {
    byte[] bytes = new byte[pipe.available()];
    int length = pipe.read(bytes);
    return logged.append(new String(bytes, 0, length, UTF_8).replace("\0", "")).toString();
  }

  private static void eventually(ThrowingRunnable assertion) {
    await().atMost(Duration.ofSeconds(60)).ignoreExceptions().untilAsserted(assertion);
  }

  private void start(NodePlan plan, Shims shims, String level) throws IOException {
    List<String> command = new ArrayList<>(Program.command(plan.jvmOptions(), Main.class));
    command.addAll(plan.arguments());
    command.addAll(List.of("--log-level", level));
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("leader.out").toFile());
    builder.environment().putAll(shims.environment(directory, 1));
    processes.add(builder.start());
  }
}
