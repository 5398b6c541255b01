package io.leasehold.harness.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.leasehold.server.HostPort;
import io.leasehold.server.client.NodeCallException;
import io.leasehold.server.client.NodeClient;
import io.leasehold.store.Member;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests node startup. Each user error must produce a one-line message and a non-zero exit code. */
final class NodeStartIT {

  private static final Duration LIMIT = Duration.ofSeconds(60);

  @TempDir Path folder;
  private final List<NodeProcess> started = new ArrayList<>();
  private List<NodePlan> plans = List.of();

  @BeforeEach
  void plan() {
    plans = LocalCluster.plan(folder, 3, NodePlan.SMALL_JVM);
  }

  @AfterEach
  void stop() {
    started.forEach(NodeProcess::close);
  }

  @Test
  void nodeWithoutPeersStartsUnhealthyAndShutsDownGracefully() {
    NodeProcess alone = start(plans.getFirst());
    alone.awaitReady(LIMIT);

    await("the node reports unreachable peers")
        .atMost(LIMIT)
        .untilAsserted(() ->
            assertThatThrownBy(() -> NodeClient.await(alone.client().health()))
                .isInstanceOfSatisfying(
                    NodeCallException.class, refusal -> assertThat(refusal.status()).isEqualTo(503))
                .hasMessageContaining("not yet reachable: n2"));
    alone.terminate();

    assertThat(alone.awaitExit(LIMIT)).isZero();
    assertThat(alone.errorText()).isEmpty();
  }

  @Test
  void nodeWaitingForPeersReportsWhenItStartsServing() {
    NodeProcess first = start(plans.get(0));
    first.awaitReady(LIMIT);
    await("the 'waits' line").atMost(LIMIT).until(() -> first.outputLines().size() == 2);
    start(plans.get(1));
    start(plans.get(2));

    await("the 'serves' line").atMost(LIMIT).until(() -> first.outputLines().size() == 3);
    assertThat(first.outputLines().get(0)).startsWith("n1 ready: http://127.0.0.1:");
    assertThat(first.outputLines().get(1)).startsWith("n1 waits: ").contains("n2");
    assertThat(first.outputLines().get(2)).matches("n1 serves: n[123] is the leader");
    await("the node is healthy")
        .atMost(LIMIT)
        .ignoreExceptionsInstanceOf(NodeCallException.class)
        .until(() -> NodeClient.await(first.client().health()).healthy());
    assertThat(first.log()).content().doesNotContain("CompositeMeterRegistry");
  }

  @Test
  void sigtermDuringStartupShutsDownGracefully() {
    NodeProcess node = start(plans.getFirst());
    await("the first log output")
        .atMost(LIMIT)
        .until(() -> Files.exists(node.log()) && Files.size(node.log()) > 0);

    node.terminate();

    assertThat(node.awaitExit(LIMIT)).isZero();
    assertThat(node.errorText()).isEmpty();
  }

  @Test
  void raftPortInUseFailsStartup() throws IOException {
    try (ServerSocket taken = listenOn(plans.getFirst().members().getFirst().port())) {
      assertFailure(plans.getFirst(), 1, "port " + taken.getLocalPort());
    }
  }

  @Test
  void httpPortInUseFailsStartupBeforeCreatingTheStore() throws IOException {
    try (ServerSocket taken = listenOn(plans.getFirst().http().port())) {
      assertFailure(plans.getFirst(), 1, ":" + taken.getLocalPort());
    }
    assertThat(plans.getFirst().folder().resolve("store")).as("the store").doesNotExist();
  }

  @Test
  void uncreatableDataDirectoryFailsStartup() throws IOException {
    Path file = Files.createFile(folder.resolve("file"));

    assertFailure(plans.getFirst().withFolder(file.resolve("n1")), 1, file + "/n1");
  }

  @Test
  void memberListWithoutThisNodeIsAUsageError() {
    NodePlan plan = plans.getFirst();
    NodePlan nonMember =
        new NodePlan(
            plan.cluster(),
            "n9",
            plan.members(),
            plan.folder(),
            plan.http(),
            plan.electionTimeout(),
            plan.jvmOptions());

    assertFailure(nonMember, 2, "invalid --id: nodeId must be one of the members");
  }

  @Test
  void electionTimeoutOutOfRangeIsAUsageError() {
    NodePlan plan = plans.getFirst();
    NodePlan invalid =
        new NodePlan(
            plan.cluster(),
            plan.id(),
            plan.members(),
            plan.folder(),
            plan.http(),
            Duration.ofMillis(1),
            plan.jvmOptions());

    assertFailure(invalid, 2, "electionTimeoutMin must be from");
  }

  @Test
  void unresolvableOwnHostFailsStartup() {
    NodePlan plan = plans.getFirst();
    List<Member> members = new ArrayList<>(plan.members());
    members.set(0, new Member("n1", "no-such-host.invalid", 7101));
    NodePlan unknown =
        new NodePlan(
            plan.cluster(),
            "n1",
            members,
            plan.folder(),
            plan.http(),
            plan.electionTimeout(),
            plan.jvmOptions());

    assertFailure(unknown, 1, "no-such-host.invalid");
  }

  @Test
  void nonLoopbackMemberWithoutTlsFailsStartup() {
    NodePlan plan = plans.getFirst();
    List<Member> members = new ArrayList<>(plan.members());
    members.set(1, new Member("n2", "10.0.0.2", 7101));
    NodePlan exposed =
        new NodePlan(
            plan.cluster(),
            "n1",
            members,
            plan.folder(),
            plan.http(),
            plan.electionTimeout(),
            plan.jvmOptions());

    assertFailure(exposed, 1, "would connect without TLS to n2 at 10.0.0.2:7101");
  }

  @Test
  void nonLoopbackHttpWithoutATokenFailsStartup() {
    NodePlan plan = plans.getFirst();
    NodePlan exposed =
        new NodePlan(
            plan.cluster(),
            plan.id(),
            plan.members(),
            plan.folder(),
            new HostPort("0.0.0.0", plan.http().port()),
            plan.electionTimeout(),
            plan.jvmOptions());

    assertFailure(exposed, 1, "--http-token-file");
  }

  @Test
  void idOrDataDirectoryOfARunningNodeFailsStartup() {
    NodeProcess first = start(plans.get(0));
    first.awaitReady(LIMIT);

    NodePlan plan = plans.get(0);
    NodePlan sameId =
        new NodePlan(
            plan.cluster(),
            plan.id(),
            plan.members(),
            folder.resolve("another"),
            plans.get(1).http(),
            plan.electionTimeout(),
            plan.jvmOptions());
    assertFailure(sameId, 1, "port " + sameId.members().getFirst().port());
    assertFailure(plan, 1, "in use");
    assertFailure(plans.get(1).withFolder(plans.get(0).folder()), 1, "in use");
    assertThat(first.log()).content().doesNotContain("cannot start");
  }

  @Test
  void dataDirectoryOfAnotherNodeOrClusterFailsStartup() {
    NodeProcess first = start(plans.get(0));
    first.awaitReady(LIMIT);
    first.kill();

    assertFailure(plans.get(1).withFolder(plans.get(0).folder()), 1, "belongs to node 'n1'");
    NodePlan plan = plans.get(0);
    NodePlan otherCluster =
        new NodePlan(
            "other",
            plan.id(),
            plan.members(),
            plan.folder(),
            plan.http(),
            plan.electionTimeout(),
            plan.jvmOptions());
    assertFailure(otherCluster, 1, "belongs to cluster 'local'");
  }

  @Test
  void corruptLeaseTableFailsStartup() throws IOException {
    NodePlan alone = LocalCluster.plan(folder, 1, NodePlan.SMALL_JVM).getFirst();
    NodeProcess first = start(alone);
    first.awaitReady(LIMIT);
    first.kill();
    Path store = alone.store();
    Path table = store.resolve("table");
    try (Stream<Path> files = Files.list(table)) {
      Path manifest =
          files
              .filter(f -> f.getFileName().toString().startsWith("MANIFEST"))
              .findFirst()
              .orElseThrow();
      Files.writeString(manifest, "no manifest");
    }

    assertFailure(alone, 1, store.toString());
  }

  /**
   * The sizes cover a completely full disk, a failed write of the identity file, and a failure of
   * Ratis' own free-space check.
   */
  @ParameterizedTest(name = "{0} kB of 16 MB are free")
  @ValueSource(ints = {0, 4, 64, 4_000})
  void fullDiskFailsStartupUntilSpaceIsFreed(int freeKilobytes) throws Exception {
    try (SmallDisk disk = SmallDisk.mount(folder.resolve("disk"))) {
      disk.fill(freeKilobytes);
      NodePlan plan = plans.getFirst().withFolder(disk.path().resolve("n1"));

      assertFailure(plan, 1, plan.folder() + "/store is full: free some space and start it again");

      disk.free();
      NodeProcess node = start(plan);
      node.awaitReady(LIMIT);
      node.kill();
    }
  }

  private void assertFailure(NodePlan plan, int code, String part) {
    NodeProcess node = start(plan);

    assertThat(node.awaitExit(LIMIT)).as(node.errorText()).isEqualTo(code);
    assertThat(node.errorText()).contains(part).doesNotContain("\n", "\tat ", "Exception");
  }

  private NodeProcess start(NodePlan plan) {
    NodeProcess node =
        NodeProcess.start(plan, folder.resolve(plan.id() + "-" + started.size() + ".err"));
    started.add(node);
    return node;
  }

  private static ServerSocket listenOn(int port) throws IOException {
    return new ServerSocket(port, 1, InetAddress.getByName(HostPort.LOOPBACK));
  }
}
