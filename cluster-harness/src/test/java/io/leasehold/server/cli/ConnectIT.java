package io.leasehold.server.cli;

import static io.leasehold.harness.Waiting.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.Lease;
import io.leasehold.LeaseSettings;
import io.leasehold.TimedLease;
import io.leasehold.internal.partition.GroupStatus;
import io.leasehold.partition.Partitions;
import io.leasehold.raft.RemoteLeases;
import io.leasehold.raft.RemoteLeasesConfig;
import io.leasehold.server.client.Responses;
import io.leasehold.server.wire.MemberReport;
import io.leasehold.server.wire.TransferAnswer;
import io.leasehold.server.wire.Wire;
import io.leasehold.store.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The online commands over the client ports of a healthy embedded cluster. */
final class ConnectIT {
  @TempDir static Path root;
  private static EmbeddedCluster cluster;

  @BeforeAll
  static void start() {
    cluster = new EmbeddedCluster(root);
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static Run as(String identity, String... args) {
    return Run.in(cluster.environment(identity), args);
  }

  private static String succeed(String... args) {
    Run run = as("ops", args);
    assertThat(run.code()).as(run.out() + run.err()).isZero();
    return run.out();
  }

  private static Lease hold(String name) {
    Lease lease = cluster.node("n2").lease(LeaseSettings.of(name, "holder", Duration.ofMinutes(1)));
    assertThat(Responses.await(lease.acquire())).isTrue();
    return lease;
  }

  @Test
  void statusAndMembersShowEveryMember() {
    assertThat(succeed("status"))
        .startsWith("Cluster shop is serving")
        .containsOnlyOnce("LEADER")
        .containsPattern(
            "n3 +[A-Z]+ +[A-Z]+ +\\d+ +\\d+ +%s +%s"
                .formatted(cluster.member("n3").address(), cluster.clientAddress("n3")));
    assertThat(succeed("status", "--json").lines().map(line -> Wire.read(line, MemberReport.class)))
        .allMatch(MemberReport::healthy)
        .map(MemberReport::node)
        .isEqualTo(EmbeddedCluster.IDS);
    assertThat(succeed("members").lines().skip(1).map(line -> line.split(" +", -1)[2]))
        .containsExactlyInAnyOrder("LEADER", "FOLLOWER", "FOLLOWER");
  }

  @Test
  void clientsNeedsARightAndCountsAReplicatedLeaseOnce() {
    Map<String, String> variables = new HashMap<>(cluster.environment("app"));
    variables.remove("LEASEHOLD_DIR");
    try (RemoteLeases app = RemoteLeases.connect(RemoteLeasesConfig.fromEnvironment(variables))) {
      assertThat(
              Responses.await(
                  app.lease(LeaseSettings.of("counted", "a", Duration.ofMinutes(1))).acquire()))
          .isTrue();
      eventually(() -> assertThat(succeed("clients")).containsPattern("app +1 +\\d+ +1 +0"));
      assertThat(as("app", "clients").err()).contains("client-monitors");
    }
  }

  @Test
  void threeVotersTolerateOneFailure() {
    eventually(() ->
        assertThat(succeed("status", "--require-tolerance=1", "--json").lines())
            .hasSize(3)
            .allMatch(line -> line.endsWith(",\"failureTolerance\":1}")));
    assertThat(as("ops", "status", "--require-tolerance=2").code()).isOne();
  }

  @Test
  void snapshotIsTakenOnTheMemberSelectedByOptions() {
    Run run =
        Run.of(
            "snapshot",
            "--connect=" + cluster.clientAddress("n2"),
            "--cluster=shop",
            "--no-discovery",
            "--tls-key=" + EmbeddedCluster.pem("ops"),
            "--tls-trusted=" + EmbeddedCluster.pem("ca"));

    assertThat(run.out()).as(run.err()).startsWith("The newest snapshot of n2 is at index ");
    assertThat(succeed("snapshot", "--member=n3", "--json")).startsWith("{\"node\":\"n3\",");
    assertThat(as("ops", "snapshot", "--member=n9").err()).contains("n9").hasLineCount(1);
  }

  @Test
  void anyClientReadsLeasesAndAnAdministratorRevokesThem() {
    Lease lease = hold("read/printer");
    String token = Long.toString(lease.fencingToken().orElseThrow());

    assertThat(as("app", "leases", "--prefix=read/").out())
        .hasLineCount(2)
        .containsPattern("read/printer +holder +n2 +" + token + " +1m ");
    assertThat(as("app", "get", "read/printer").code()).isZero();
    assertThat(succeed("revoke", "read/printer", "--fencing-token", token, "--unsafe-now"))
        .contains("from holder on n2");
    assertThat(as("app", "get", "read/printer"))
        .isEqualTo(new Run(1, "\"read/printer\" is free.\n", ""));
  }

  @Test
  void getShowsTheCheckpointOfAFreeLease() {
    Lease lease = hold("feed");
    long token = lease.fencingToken().orElseThrow();
    lease.checkpoint(token).save("7");
    Responses.await(lease.release());

    assertThat(as("app", "get", "feed"))
        .isEqualTo(new Run(1, "\"feed\" is free.\nCheckpoint of token " + token + ": \"7\"\n", ""));
  }

  @Test
  void anyClientListsAGroupLargerThanOnePage() {
    LeaseSettings settings = LeaseSettings.of("mail", "a", Duration.ofMinutes(1));
    try (Partitions worker =
        Partitions.builder(cluster.node("n2"), settings, 1_010)
            .maxPerWorker(1_005)
            .startAsync(context -> {
              CompletableFuture<Void> ended = new CompletableFuture<>();
              context.onCancel(() -> ended.complete(null));
              return ended;
            })) {
      await().atMost(Duration.ofSeconds(30)).until(() -> worker.owned().size() == 1_005);

      assertThat(as("app", "partitions", "mail/").out())
          .startsWith("Group \"mail\": 1005 of 1010 partitions owned; unowned: ")
          .containsPattern("a#\\w+ +n2 +REGISTERED +1005 +1010 +1005 +0");
      assertThat(Wire.read(succeed("partitions", "mail", "--json"), GroupStatus.class).partitions())
          .map(GroupStatus.Held::partition)
          .isEqualTo(worker.owned());
    }
    Run gone = as("app", "partitions", "mail", "--json");
    assertThat(gone.code()).isOne();
    assertThat(gone.out()).isEmpty();
    assertThat(gone.err()).contains("there is no group \"mail\"").hasLineCount(1);
  }

  @Test
  void revokeOfATimedLeaseSaysHowLongItStaysHeld() {
    TimedLease lock = cluster.node("n1").timedLease("report", "scheduler").orElseThrow();
    assertThat(Responses.await(lock.acquire(Duration.ofMinutes(30)))).isTrue();

    assertThat(succeed("revoke", "report"))
        .containsPattern("stays held .* expires in (30m|29m\\d+s)\\.")
        .contains("--unsafe-now")
        .doesNotContain("is being notified");
    assertThat(succeed("get", "report")).contains("revoked, still held");
  }

  @Test
  void replicasAreComparedAndLeadershipIsTransferred() {
    assertThat(succeed("compare")).hasLineCount(5).endsWith("The replicas are identical.\n");

    String leader = Wire.read(succeed("transfer", "--json"), TransferAnswer.class).leader();

    assertThat(succeed("status")).containsPattern(leader + " +LEADER");
  }

  @Test
  void savedBackupIsVerifiedAndDamageIsFound() throws IOException {
    hold("saved");
    Path file = root.resolve("backup.zip");

    assertThat(succeed("snapshot", "save", file.toString()))
        .contains("Saved a backup of cluster shop", "A majority confirmed");
    assertThat(succeed("snapshot", "status", file.toString()))
        .contains("is intact", "A majority confirmed")
        .containsPattern("(?s)cluster +shop.*index +\\d+.*leases +[1-9].*longest TTL +\\d+m.*size");
    assertThat(succeed("snapshot", "status", file.toString(), "--json"))
        .contains("\"majorityConfirmed\":true", "\"sizeBytes\":" + Files.size(file));

    byte[] bytes = Files.readAllBytes(file);
    Arrays.fill(bytes, bytes.length / 2, bytes.length / 2 + 200, (byte) 0);
    Run damaged = Run.of("snapshot", "status", Files.write(file, bytes).toString());
    assertThat(damaged.code()).isEqualTo(1);
    assertThat(damaged.err()).contains("cannot be verified").hasLineCount(1);
  }

  @Test
  void nonAdminClientIsRejectedAndChangesNothing() {
    Lease lease = hold("kept");
    Path file = root.resolve("forbidden.zip");
    List<Member> before = cluster.node("n1").status().members();

    for (List<String> command :
        List.of(
            List.of("status"),
            List.of("members"),
            List.of("members", "add", "n3=" + cluster.member("n3").address()),
            List.of("members", "remove", "n3"),
            List.of("transfer", "--to=n1"),
            List.of("transfer", "--to=n2"),
            List.of("snapshot", "--member=n1"),
            List.of("snapshot", "save", file.toString()),
            List.of("compare"),
            List.of("revoke", "kept", "--unsafe-now"))) {
      Run run = as("app", command.toArray(String[]::new));

      assertThat(run.code()).as("%s", command).isEqualTo(1);
      assertThat(run.out()).isEmpty();
      assertThat(run.err()).contains("client-admins");
    }

    assertThat(file).doesNotExist();
    assertThat(as("app", "get", "kept").out()).contains("holder").doesNotContain("revoked");
    assertThat(lease.checkAlive()).isTrue();
    assertThat(cluster.node("n1").status().members()).isEqualTo(before);
  }

  @Test
  void conflictExitCodeAppliesToAHeldLeaseButNotToARejectedClient() {
    hold("nightly");
    Map<String, String> rejected = new HashMap<>(cluster.environment("app"));
    rejected.putAll(Map.of("LEASEHOLD_CLUSTER", "other", "LEASEHOLD_REQUEST_TIMEOUT", "500ms"));

    Run taken = as("app", "run", "--lease=nightly", "true");

    assertThat(taken.code()).isEqualTo(75);
    assertThat(taken.err()).contains("\"holder\" on n2 with token ");
    assertThat(as("app", "run", "--lease=nightly", "--conflict-exit-code=0", "false").code())
        .isZero();
    assertThat(Run.in(rejected, "run", "--lease=nightly", "--conflict-exit-code=0", "true").code())
        .isEqualTo(75);
    assertThat(Run.in(rejected, "watch").code()).isEqualTo(1);
  }
}
