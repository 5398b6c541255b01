package io.leasehold.harness.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.server.client.NodeClient;
import org.junit.jupiter.api.Test;

/** Delays the fsync calls of the members' processes. Each health check writes a log entry. */
final class SlowLeaderDiskIT extends SlowDiskTestBase {

  @Test
  void leadershipMovesOnlyIfTheFollowersDisksAreFaster() throws Exception {
    plan(3);
    NodeClient n1 = cluster.start().client("n1");
    lead("n1");
    eventually(() -> assertThat(n1.health().join().state()).isEqualTo("READY"));
    long term = n1.status().join().term();

    delaySyncs(200, "n3", "n2", "n1");
    writeEntries(n1, 20);
    assertThat(n1.status().join().term()).isEqualTo(term);
    assertThat(n1.status().join().warning()).isNull();

    delaySyncs(0, "n2", "n3");
    eventually(() -> assertThat(n1.health().join().leader()).isIn("n2", "n3"));
    long successorTerm = n1.status().join().term();
    writeEntries(n1, 15);
    assertThat(n1.status().join().term()).isEqualTo(successorTerm);
    assertThat(n1.health().join().warning())
        .contains("the disk of " + cluster.plan("n1").folder(), "is slow");
    eventually(() -> assertThat(n1.failureTolerance().join()).hasValue(1));

    delaySyncs(0, "n1");
    eventually(() -> assertThat(n1.health().join().state()).isEqualTo("READY"));
  }

  private static void writeEntries(NodeClient node, int count) {
    long goal = node.status().join().appliedIndex() + count;
    eventually(() -> {
      node.health().join();
      assertThat(node.status().join().appliedIndex()).isGreaterThanOrEqualTo(goal);
    });
  }
}
