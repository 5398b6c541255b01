package io.leasehold.harness.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.leasehold.harness.process.LocalCluster;
import io.leasehold.harness.process.NodePlan;
import io.leasehold.harness.process.Program;
import io.leasehold.server.Main;
import io.leasehold.server.client.NodeClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Delays the fsync calls of the members' processes. Each health check writes a log entry. */
final class SlowLeaderDiskIT {

  private final List<Process> processes = new ArrayList<>();

  @TempDir private Path directory;

  @AfterEach
  void stop() throws InterruptedException {
    for (Process process : processes) {
      process.destroyForcibly().waitFor();
    }
  }

  @Test
  void leadershipMovesOnlyIfTheFollowersDisksAreFaster() throws Exception {
    Shims shims = Shims.compile(directory);
    assumeTrue(shims.isAvailable(), "needs a C compiler");
    List<NodePlan> plans = LocalCluster.plan(directory, 3, NodePlan.SMALL_JVM);
    for (NodePlan plan : plans) {
      start(plan, shims);
    }
    NodeClient n1 = NodeClient.of(plans.getFirst().http());
    eventually(() -> assertThat(n1.transfer("n1").join().leader()).isEqualTo("n1"));
    eventually(() -> assertThat(n1.health().join().state()).isEqualTo("READY"));
    long term = n1.status().join().term();

    for (String id : List.of("n3", "n2", "n1")) {
      shims.setFsyncFault(control(id), "delay 200");
    }
    writeEntries(n1, 20);
    assertThat(n1.status().join().term()).isEqualTo(term);
    assertThat(n1.status().join().warning()).isNull();

    shims.setFsyncFault(control("n2"), "");
    shims.setFsyncFault(control("n3"), "");
    eventually(() -> assertThat(n1.health().join().leader()).isIn("n2", "n3"));
    long successorTerm = n1.status().join().term();
    writeEntries(n1, 15);
    assertThat(n1.status().join().term()).isEqualTo(successorTerm);
    assertThat(n1.health().join().warning())
        .contains("the disk of " + plans.getFirst().folder(), "is slow");
    eventually(() -> assertThat(n1.failureTolerance().join()).hasValue(1));

    shims.setFsyncFault(control("n1"), "");
    eventually(() -> assertThat(n1.health().join().state()).isEqualTo("READY"));
  }

  private static void writeEntries(NodeClient node, int count) {
    long goal = node.status().join().appliedIndex() + count;
    eventually(() -> {
      node.health().join();
      assertThat(node.status().join().appliedIndex()).isGreaterThanOrEqualTo(goal);
    });
  }

  private static void eventually(ThrowingRunnable assertion) {
    await().atMost(Duration.ofSeconds(60)).ignoreExceptions().untilAsserted(assertion);
  }

  private Path control(String id) throws IOException {
    return Files.createDirectories(directory.resolve("control-" + id));
  }

  private void start(NodePlan plan, Shims shims) throws IOException {
    List<String> command = new ArrayList<>(Program.command(plan.jvmOptions(), Main.class));
    command.addAll(plan.arguments());
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve(plan.id() + ".out").toFile());
    builder.environment().putAll(shims.environment(control(plan.id()), 1));
    processes.add(builder.start());
  }
}
