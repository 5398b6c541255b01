package io.leasehold.harness.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.server.client.NodeClient;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Blocks the fsync calls of one follower's process. */
final class StalledFollowerIT extends SlowDiskTestBase {

  @Test
  void stalledDiskIsReportedByEveryMemberAndFailureToleranceIsZero() throws Exception {
    plan(3);
    NodeClient leader = cluster.start().client("n1");
    NodeClient stalled = cluster.client("n3");
    lead("n1");
    eventually(this::assertHealthy);

    delaySyncs(6_000, "n3");

    assertThat(leader.failureTolerance().join().orElseThrow()).isLessThan(1);
    eventually(() ->
        assertThatThrownBy(() -> stalled.health().join())
            .hasMessageContaining("this member's disk is stalled")
            .hasMessageNotContaining("quorum"));
    for (String id : List.of("n1", "n2")) {
      eventually(() ->
          assertThat(cluster.client(id).health().join().warning())
              .contains("member n3 has a stalled disk"));
      eventually(() -> assertGauges(id, 0));
    }

    delaySyncs(0, "n3");

    eventually(this::assertHealthy);
  }

  private void assertHealthy() {
    NodeClient node = cluster.client("n1");
    assertThat(node.failureTolerance().join()).hasValue(1);
    assertThat(node.health().join().state()).isEqualTo("READY");
    assertGauges("n1", 1);
  }

  private void assertGauges(String id, int tolerance) {
    assertThat(cluster.http(id).get("/metrics").join().body())
        .containsPattern("leasehold_failure_tolerance\\{.*} " + tolerance)
        .containsPattern("leasehold_voters\\{.*} 3");
  }
}
