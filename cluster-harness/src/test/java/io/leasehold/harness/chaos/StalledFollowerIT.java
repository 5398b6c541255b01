package io.leasehold.harness.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.leasehold.harness.process.LocalCluster;
import io.leasehold.harness.process.NodePlan;
import io.leasehold.harness.process.Program;
import io.leasehold.server.Main;
import io.leasehold.server.client.NodeClient;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Blocks the fsync calls of one follower's process. */
final class StalledFollowerIT {

  @TempDir private Path directory;

  @Test
  void stalledDiskIsReportedByEveryMemberAndFailureToleranceIsZero() throws Exception {
    Shims shims = Shims.compile(directory);
    assumeTrue(shims.isAvailable(), "needs a C compiler");
    List<NodePlan> plans = LocalCluster.plan(directory, 3, NodePlan.SMALL_JVM);
    Process process = start(plans.get(2), shims);
    try (LocalCluster others = LocalCluster.start(plans.subList(0, 2))) {
      NodeClient leader = others.client("n1");
      NodeClient stalled = NodeClient.of(plans.get(2).http());
      eventually(() -> assertThat(leader.transfer("n1").join().leader()).isEqualTo("n1"));
      eventually(() -> assertHealthy(leader));

      shims.setFsyncFault(directory, "delay 6000");

      assertThat(leader.failureTolerance().join().orElseThrow()).isLessThan(1);
      eventually(() ->
          assertThatThrownBy(() -> stalled.health().join())
              .hasMessageContaining("this member's disk is stalled")
              .hasMessageNotContaining("quorum"));
      for (String id : others.ids()) {
        eventually(() ->
            assertThat(others.client(id).health().join().warning())
                .contains("member n3 has a stalled disk"));
        eventually(() -> assertGauges(others.client(id), 0));
      }

      shims.setFsyncFault(directory, "");

      eventually(() -> assertHealthy(leader));
    } finally {
      process.destroyForcibly().waitFor();
    }
  }

  private static void assertHealthy(NodeClient node) throws IOException {
    assertThat(node.failureTolerance().join()).hasValue(1);
    assertThat(node.health().join().state()).isEqualTo("READY");
    assertGauges(node, 1);
  }

  private static void assertGauges(NodeClient node, int tolerance) throws IOException {
    try (InputStream metrics =
        URI.create("http://" + node.at() + "/metrics").toURL().openStream()) {
      assertThat(new String(metrics.readAllBytes(), StandardCharsets.UTF_8))
          .containsPattern("leasehold_failure_tolerance\\{.*} " + tolerance)
          .containsPattern("leasehold_voters\\{.*} 3");
    }
  }

  private static void eventually(ThrowingRunnable assertion) {
    await().atMost(Duration.ofSeconds(40)).ignoreExceptions().untilAsserted(assertion);
  }

  private Process start(NodePlan plan, Shims shims) throws IOException {
    List<String> command = new ArrayList<>(Program.command(plan.jvmOptions(), Main.class));
    command.addAll(plan.arguments());
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("stalled.out").toFile());
    builder.environment().putAll(shims.environment(directory, 1));
    return builder.start();
  }
}
