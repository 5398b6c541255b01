package io.leasehold.harness.process;

import static io.leasehold.harness.TestPrograms.leasehold;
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
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests node startup. Each user error must produce a one-line message and a non-zero exit code. */
final class NodeStartIT {

  private static final Duration LIMIT = Duration.ofSeconds(60);

  @TempDir Path folder;
  @AutoClose private LocalCluster cluster;
  private NodePlan n1;
  private int failedStarts;

  @BeforeEach
  void plan() {
    cluster = LocalCluster.of(folder, 3);
    n1 = cluster.plan("n1");
  }

  @Test
  void nodeWithoutPeersStartsUnhealthyAndShutsDownGracefully() {
    ChildProcess alone = startN1();

    await("the node reports unreachable peers")
        .atMost(LIMIT)
        .untilAsserted(() ->
            assertThatThrownBy(() -> NodeClient.await(cluster.client("n1").health()))
                .isInstanceOfSatisfying(
                    NodeCallException.class, refusal -> assertThat(refusal.status()).isEqualTo(503))
                .hasMessageContaining("not yet reachable: n2"));
    assertThat(alone.stop()).isZero();
    assertThat(alone.errorText()).isEmpty();
  }

  @Test
  void nodeWaitingForPeersReportsWhenItStartsServing() {
    ChildProcess first = startN1();
    await("the 'waits' line").atMost(LIMIT).until(() -> first.pendingLines().size() == 2);
    cluster.launchAll();

    await("the 'serves' line").atMost(LIMIT).until(() -> first.pendingLines().size() == 3);
    assertThat(first.pendingLines().get(0)).startsWith("n1 ready: http://127.0.0.1:");
    assertThat(first.pendingLines().get(1)).startsWith("n1 waits: ").contains("n2");
    assertThat(first.pendingLines().get(2)).matches("n1 serves: n[123] is the leader");
    cluster.awaitServing("n1");
    assertThat(n1.log()).content().doesNotContain("CompositeMeterRegistry");
  }

  @Test
  void sigtermDuringStartupShutsDownGracefully() {
    cluster.launch("n1");
    ChildProcess node = cluster.process("n1");
    await("the first log output")
        .atMost(LIMIT)
        .until(() -> Files.exists(n1.log()) && Files.size(n1.log()) > 0);

    assertThat(node.stop()).isZero();
    assertThat(node.errorText()).isEmpty();
  }

  @Test
  void raftPortInUseFailsStartup() throws IOException {
    try (ServerSocket taken = listenOn(n1.members().getFirst().port())) {
      assertFailure(Map.of(), 1, "port " + taken.getLocalPort());
    }
  }

  @Test
  void httpPortInUseFailsStartupBeforeCreatingTheStore() throws IOException {
    try (ServerSocket taken = listenOn(n1.http().port())) {
      assertFailure(Map.of(), 1, ":" + taken.getLocalPort());
    }
    assertThat(n1.folder().resolve("store")).as("the store").doesNotExist();
  }

  @Test
  void uncreatableDataDirectoryFailsStartup() throws IOException {
    Path file = Files.createFile(folder.resolve("file"));

    assertFailure(Map.of("--dir", file.resolve("n1")), 1, file + "/n1");
  }

  @Test
  void memberListWithoutThisNodeIsAUsageError() {
    assertFailure(Map.of("--id", "n9"), 2, "invalid --id: nodeId must be one of the members");
  }

  @Test
  void electionTimeoutOutOfRangeIsAUsageError() {
    assertFailure(Map.of("--election-timeout", "1ms"), 2, "electionTimeoutMin must be from");
  }

  @Test
  void unresolvableOwnHostFailsStartup() {
    assertFailure(memberAt("n1", "no-such-host.invalid:7101"), 1, "no-such-host.invalid");
  }

  @Test
  void nonLoopbackMemberWithoutTlsFailsStartup() {
    assertFailure(
        memberAt("n2", "10.0.0.2:7101"), 1, "would connect without TLS to n2 at 10.0.0.2:7101");
  }

  @Test
  void nonLoopbackHttpWithoutATokenFailsStartup() {
    assertFailure(Map.of("--http", "0.0.0.0:" + n1.http().port()), 1, "--http-token-file");
  }

  @Test
  void idOrDataDirectoryOfARunningNodeFailsStartup() {
    startN1();
    HostPort freeHttp = cluster.plan("n2").http();

    assertFailure(
        Map.of("--dir", folder.resolve("another"), "--http", freeHttp),
        1,
        "port " + n1.members().getFirst().port());
    assertFailure(Map.of(), 1, "in use");
    assertFailure(Map.of("--id", "n2", "--http", freeHttp), 1, "in use");
    assertThat(n1.log()).content().doesNotContain("cannot start");
  }

  @Test
  void dataDirectoryOfAnotherNodeOrClusterFailsStartup() {
    startN1().kill();

    assertFailure(Map.of("--id", "n2"), 1, "belongs to node 'n1'");
    assertFailure(Map.of("--cluster", "other"), 1, "belongs to cluster 'local'");
  }

  @Test
  void corruptLeaseTableFailsStartup() throws IOException {
    cluster.close();
    cluster = LocalCluster.of(folder, 1);
    n1 = cluster.plan("n1");
    startN1().kill();
    Path store = n1.store();
    Path table = store.resolve("table");
    try (Stream<Path> files = Files.list(table)) {
      Path manifest =
          files
              .filter(f -> f.getFileName().toString().startsWith("MANIFEST"))
              .findFirst()
              .orElseThrow();
      Files.writeString(manifest, "no manifest");
    }

    assertFailure(Map.of(), 1, store.toString());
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
      Path data = disk.path().resolve("n1");

      assertFailure(
          Map.of("--dir", data), 1, data + "/store is full: free some space and start it again");

      disk.free();
      cluster.launch("n1", program(Map.of("--dir", data)));
      cluster.awaitReady("n1");
      cluster.kill("n1");
    }
  }

  private ChildProcess startN1() {
    cluster.launch("n1");
    cluster.awaitReady("n1");
    return cluster.process("n1");
  }

  private Map<String, ?> memberAt(String id, String address) {
    return Map.of(
        "--members", Member.textOf(n1.members()).replace(cluster.plan(id).address(), address));
  }

  /** Returns n1's program, with other values for some of its flags. */
  private Program program(Map<String, ?> changes) {
    List<Object> arguments = new ArrayList<>(n1.arguments());
    changes.forEach((flag, value) -> arguments.set(arguments.indexOf(flag) + 1, value));
    return leasehold(arguments, "--end-with-stdin")
        .options(NodePlan.SMALL_JVM)
        .withoutVariables("LEASEHOLD_.*");
  }

  private void assertFailure(Map<String, ?> changes, int code, String part) {
    Path errors = folder.resolve("failure-" + ++failedStarts + ".err");
    try (ChildProcess node = program(changes).errorsTo(errors).start("node", LIMIT)) {
      assertThat(node.awaitExit()).as(node.errorText()).isEqualTo(code);
      assertThat(node.errorText()).contains(part).doesNotContain("\n", "\tat ", "Exception");
    }
  }

  private static ServerSocket listenOn(int port) throws IOException {
    return new ServerSocket(port, 1, InetAddress.getByName(HostPort.LOOPBACK));
  }
}
