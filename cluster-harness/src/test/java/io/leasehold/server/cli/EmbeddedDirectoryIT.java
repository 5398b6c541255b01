package io.leasehold.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.LeaseSettings;
import io.leasehold.LeaseStatus;
import io.leasehold.harness.process.LocalCluster;
import io.leasehold.harness.process.NodePlan;
import io.leasehold.raft.MemberConfig;
import io.leasehold.raft.RaftLeases;
import io.leasehold.server.client.NodeClient;
import io.leasehold.store.Member;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands and an embedded member use each other's data directories. */
final class EmbeddedDirectoryIT {

  private static final Duration TTL = Duration.ofMinutes(30);

  @TempDir static Path root;

  /** A node whose data directory belongs to a stopped embedded member with the lease "nightly". */
  private static NodePlan plan;

  @BeforeAll
  static void holdALeaseAndStop() {
    plan = NodePlan.cluster(root.resolve("cluster"), 1).getFirst();
    try (RaftLeases leases = embed(plan.cluster(), plan.folder())) {
      var lease = leases.lease(LeaseSettings.of("nightly", "first", TTL));
      assertThat(lease.acquire().toCompletableFuture().join()).isTrue();
    }
  }

  @Test
  void nodeContinuesWithTheDataOfAnEmbeddedMember() {
    try (LocalCluster cluster = LocalCluster.of(List.of(plan)).start()) {
      NodeClient node = cluster.client("n1");

      assertThat(NodeClient.await(node.acquire("nightly", "second", TTL, Duration.ZERO)).acquired())
          .isFalse();
      assertThat(plan.store()).doesNotExist();
    }
  }

  @Test
  void embeddedMemberStartsOnARecoveredDirectory() {
    Path recovered = root.resolve("recovered");
    Run run = recover(recovered);
    assertThat(run.code()).as(run.err()).isZero();

    try (RaftLeases leases = embed("new", recovered)) {
      assertThat(leases.inspector().find("nightly").toCompletableFuture().join())
          .map(LeaseStatus::owner)
          .contains("first");
    }
  }

  @Test
  void upRejectsTheDirectoryOfAMember() {
    Run run = Run.of("up", "--http=0", "--nodes=1", "--dir=" + plan.folder());

    assertThat(run.code()).isEqualTo(2);
    assertThat(run.err()).contains("is a member's data directory").hasLineCount(1);
  }

  @Test
  void clusterDirectoryOfUpIsRejectedAsADataDirectory() throws Exception {
    Path cluster = root.resolve("cluster");
    Files.createFile(cluster.resolve("up.lock"));

    for (Run run :
        List.of(
            recover(cluster),
            Run.of("node", "--id=n1", members(), "--http=0", "--dir=" + cluster))) {
      assertThat(run.code()).isEqualTo(2);
      assertThat(run.err()).contains("such as " + plan.folder());
    }
    assertThat(cluster.resolve("store")).doesNotExist();
  }

  private static RaftLeases embed(String cluster, Path directory) {
    return RaftLeases.start(
        MemberConfig.of(cluster, "n1", plan.members(), directory)
            .withRequestTimeout(Duration.ofMinutes(1)));
  }

  private static Run recover(Path into) {
    return Run.of(
        "recover",
        plan.folder().toString(),
        "--cluster=new",
        "--wait=0",
        "--id=n1",
        members(),
        "--dir=" + into);
  }

  private static String members() {
    return "--members=" + Member.textOf(plan.members());
  }
}
