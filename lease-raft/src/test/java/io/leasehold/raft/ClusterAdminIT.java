package io.leasehold.raft;

import static io.leasehold.testing.Waits.awaitAsserted;
import static io.leasehold.testing.Waits.awaitUntil;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.InvalidLeaseArgumentException;
import io.leasehold.Lease;
import io.leasehold.LeaseException;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.store.BackupReport;
import io.leasehold.store.FreeMembers;
import io.leasehold.store.Member;
import io.leasehold.store.TableDigest;
import io.leasehold.store.TestCertificates;
import io.leasehold.store.TlsFiles;
import io.leasehold.store.member.storage.backup.BackupFile;
import io.leasehold.store.protocol.Release;
import io.leasehold.testing.RecordedLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Three real members with mutual TLS, administered through each kind of {@link ClusterAdmin}. */
@Isolated("asserts on the audit log, which all members in the JVM share")
final class ClusterAdminIT {

  private static final List<String> IDS = List.of("n1", "n2", "n3");
  private static final Map<String, TlsFiles> TLS = new HashMap<>();

  @TempDir private Path directory;

  private final List<Member> members = FreeMembers.three();
  private final Map<String, Integer> clientPorts = new TreeMap<>();
  private final Map<String, RaftLeases> running = new TreeMap<>();
  @AutoClose private final RecordedLog audit = RecordedLog.of("io.leasehold.audit");

  @BeforeAll
  static void issueCertificates(@TempDir Path directory) {
    TestCertificates certificates = new TestCertificates(directory).authority("ca");
    IDS.forEach(id -> TLS.put(id, certificates.node(id, "ca")));
    for (String client : List.of("ops", "billing")) {
      TLS.put(client, certificates.certificate(client, "ca", "leasehold-client:test/" + client));
    }
    TLS.put(
        "old",
        certificates.certificate(
            "old", "ca", "leasehold-client:test/ops", "-startdate", "-2d", "-validity", "1"));
  }

  @BeforeEach
  void startMembers() {
    IDS.forEach(id -> start(id, id));
    awaitServing();
  }

  @AfterEach
  void stopMembers() {
    running.values().forEach(RaftLeases::close);
  }

  @Test
  void statusCoversAllMembersAndNeedsNoQuorum() {
    ClusterAdmin local = running.get("n3").admin();
    try (RemoteLeases client = RemoteLeases.connect(as("ops"))) {
      for (ClusterAdmin admin : List.of(local, client.admin(), ClusterAdmin.connect(as("ops")))) {
        awaitAsserted(() -> assertAllServe(join(admin.status())));
      }
    }

    stop("n1");
    assertThat(join(local.status()).failureTolerance()).isLessThan(1);
    stop("n2");

    for (ClusterAdmin admin : List.of(local, ClusterAdmin.connect(as("ops")))) {
      ClusterStatus status = join(admin.status());
      assertThat(status.serves()).isFalse();
      assertThat(status.failureTolerance()).isEqualTo(-1);
      assertThat(status.reportedBy()).isEqualTo("n3");
      assertThat(status.member("n1").orElseThrow().unreachable().orElseThrow())
          .contains("member n1 at " + members.getFirst().address(), "running and reachable");
      assertThat(status.member("n3").orElseThrow().health().orElseThrow().reason())
          .contains("majority");
    }
    assertThat(audit.messages()).isEmpty();
  }

  private void assertAllServe(ClusterStatus status) {
    assertThat(status.cluster()).isEqualTo("test");
    assertThat(status.leader()).isPresent();
    assertThat(status.failureTolerance()).isOne();
    assertThat(status.members()).extracting(MemberStatus::member).isEqualTo(members);
    assertThat(status.members())
        .allSatisfy(each -> {
          String id = each.member().id();
          assertThat(each.health().map(NodeHealth::serves)).contains(true);
          assertThat(each.health().orElseThrow().status().node()).isEqualTo(id);
          assertThat(each.release()).hasValue(Release.NUMBER);
          assertThat(each.clientAddress()).contains("127.0.0.1:" + clientPorts.get(id));
        });
  }

  @Test
  void clientWithoutTheRightIsRejectedForEachRequest() {
    Lease lease = hold("invoices");
    ClusterAdmin admin = ClusterAdmin.connect(as("billing"));
    Path file = directory.resolve("backups").resolve("leases.zip");
    assertThat(directory.resolve("backups").toFile().mkdir()).isTrue();

    for (CompletionStage<?> request :
        List.of(
            admin.status(),
            admin.addMember(FreeMembers.named("n4")),
            admin.removeMember("n3"),
            admin.transferLeadership("n3"),
            admin.snapshot("n1"),
            admin.digestAt("n1", 0),
            admin.backup(file))) {
      assertFails(
          request, LeaseUnavailableException.class, "client billing has no right", "client-admins");
    }
    try (RemoteLeases client = RemoteLeases.connect(as("billing"))) {
      assertFails(
          client.inspector().revoke("invoices", token("invoices"), "test"),
          LeaseUnavailableException.class,
          "no right to revoke");
    }

    assertFails(
        ClusterAdmin.connect(as("old")).removeMember("n3"),
        LeaseUnavailableException.class,
        "expired");

    assertThat(audit.messages()).isEmpty();
    assertThat(lease.checkAlive()).isTrue();
    assertThat(running.get("n1").status().members()).isEqualTo(members);
    assertThat(directory.resolve("backups")).isEmptyDirectory();
  }

  @Test
  void remoteAdminReplacesAndRemovesMembersAndEachChangeIsLogged() {
    Lease lease = hold("invoices");
    // List n3 first: once wiped, it cannot add itself, so the admin must use another member.
    ClusterAdmin admin = ClusterAdmin.connect(as("ops", "n3", "n2", "n1").withName("laptop"));
    awaitUntil(() -> join(admin.transferLeadership("n1")));
    stop("n3");
    start("n3", "n3-empty");
    ClusterAdmin local = running.get("n1").admin();
    awaitUntil(() -> join(local.status()).failureTolerance() == 0);

    join(admin.addMember(members.get(2)));
    awaitServing();
    awaitUntil(() -> join(local.status()).failureTolerance() == 1);

    assertThat(join(admin.snapshot("n2"))).isPositive();
    awaitAsserted(() -> {
      TableDigest digest = join(admin.digestAt("n1", 0));
      assertThat(join(admin.digestAt("n3", digest.index()))).isEqualTo(digest);
    });
    assertFails(
        admin.snapshot("n9\n"),
        InvalidLeaseArgumentException.class,
        "member must be one of the members [n1, n2, n3]");
    assertFails(admin.removeMember("x".repeat(9_000)), InvalidLeaseArgumentException.class, "n1");

    join(admin.removeMember("n3"));

    awaitUntil(() -> running.get("n1").status().members().size() == 2);
    assertThat(lease.checkAlive()).isTrue();
    String caller = "client ops/laptop at 127.0.0.1";
    assertThat(String.join("\n", audit.messages()))
        .contains(
            caller + " requests a leadership transfer to n1",
            caller + " requests the addition of member n3 at " + members.get(2).address(),
            caller + " requests a snapshot on n2",
            "a snapshot on n9\\u000a for " + caller + " failed: ",
            "the removal of member n3 for " + caller + " succeeded");
  }

  @Test
  void revocationsAndLocalChangesAreLoggedWithTheirCaller() {
    hold("a");
    hold("b");
    long first = token("a");
    long second = token("b");

    try (RemoteLeases ops =
        RemoteLeases.connect(as("ops", "n2").withName("cli").withoutDiscovery())) {
      assertThat(join(ops.inspector().revoke("a", first, "stuck job"))).isTrue();
    }
    assertThat(join(running.get("n3").inspector().revokeUnsafely("b", second, "gone"))).isTrue();
    join(running.get("n3").admin().snapshot("n3"));

    assertThat(audit.messages())
        .containsExactly(
            "node n2: client ops/cli requests the revocation of lease 'a' with token %s, reason: 'stuck job'"
                .formatted(first),
            "node n3: this process requests the unsafe revocation of lease 'b' with token %s, reason: 'gone'"
                .formatted(second),
            "node n3: this process requests a snapshot on n3",
            "node n3: a snapshot on n3 for this process succeeded");
  }

  @Test
  void streamedBackupRestoresAndLeavesNoOtherFile() throws IOException {
    Random random = new Random(7);
    List<CompletionStage<Boolean>> acquires = new ArrayList<>();
    List<Lease> held = new ArrayList<>();
    for (int i = 0; i < 1_000; i++) { // incompressible, so that the backup has several chunks
      byte[] value = new byte[750];
      random.nextBytes(value);
      held.add(lease("lease-" + i, Base64.getEncoder().encodeToString(value)));
      acquires.add(held.get(i).acquire());
    }
    acquires.forEach(acquire -> assertThat(join(acquire)).isTrue());
    ClusterAdmin admin = ClusterAdmin.connect(as("ops", "n2"));
    Path file = Files.createDirectory(directory.resolve("backups")).resolve("leases.zip");
    List<Long> progress = new CopyOnWriteArrayList<>();

    BackupReport report = join(admin.backup(file, (written, _) -> progress.add(written)));

    assertThat(report.leases()).isEqualTo(held.size());
    assertThat(report.majorityConfirmed()).isTrue();
    assertThat(BackupFile.report(file)).contains(report);
    assertThat(progress).hasSizeGreaterThan(3).isSorted().startsWith(0L).endsWith(Files.size(file));
    assertFails(admin.backup(file), LeaseUnavailableException.class, "already exists");
    assertFails(
        admin.backup(directory.resolve("no/such.zip")),
        LeaseUnavailableException.class,
        "cannot be written");
    assertThat(directory.resolve("backups").toFile().list()).containsExactly("leases.zip");
    awaitAsserted(() -> assertThat(directory.resolve("n2/backup.new")).isEmptyDirectory());

    MemberConfig restored =
        MemberConfig.of("next", "r1", List.of(FreeMembers.named("r1")), directory.resolve("r1"))
            .withEphemeralPort();
    RaftLeases.restore(file, restored, Duration.ZERO);
    try (RaftLeases next = RaftLeases.start(restored)) {
      assertThat(join(next.inspector().find("lease-999"))).isPresent();
    }

    stop("n3");
    stop("n1");
    assertThat(join(admin.backup(directory.resolve("alone.zip"))).majorityConfirmed()).isFalse();
  }

  @Test
  void withoutAQuorumTheMemberWithDataIsPreferredToWipedOnes() {
    LeaseSettings settings = LeaseSettings.of("invoices", "owner", Duration.ofMinutes(1));
    assertThat(join(running.get("n3").lease(settings).acquire())).isTrue();
    join(running.get("n3").inspector().find("invoices"));
    stop("n1");
    stop("n2");
    start("n1", "n1-empty");
    awaitUntil(() -> running.get("n3").status().leader().isEmpty());
    ClusterAdmin admin = ClusterAdmin.connect(as("ops", "n1", "n2", "n3"));

    BackupReport report = join(admin.backup(directory.resolve("survivor.zip")));

    assertThat(report.leases()).isEqualTo(1);
    assertThat(report.majorityConfirmed()).isFalse();
    assertThat(join(admin.status()).reportedBy()).isEqualTo("n3");
  }

  @Test
  void closingAMemberEndsItsPendingChanges() {
    Member absent = FreeMembers.named("n4");
    CompletionStage<Void> added = running.get("n1").admin().addMember(absent);
    CompletionStage<Void> addedDirectly =
        RaftLeases.internalsOf(running.get("n1")).administer(store -> store.addMember(absent));

    stop("n1");

    assertFails(added, LeaseException.class, "The request");
    assertFails(addedDirectly, LeaseException.class, "the request");
    assertThat(audit.messages())
        .filteredOn(line -> line.contains("this process failed"))
        .hasSize(2);
  }

  @Test
  void plaintextClientsNeedTheWildcardAndTheRightClusterName() {
    int port = FreeMembers.named("port").port();
    String seeds = "127.0.0.1:%s,127.0.0.1:%s".formatted(FreeMembers.named("closed").port(), port);
    MemberConfig config =
        MemberConfig.of("dev", "d1", List.of(FreeMembers.named("d1")), directory.resolve("d1"))
            .withEphemeralPort()
            .withClientPort(port);
    ClusterAdmin admin = ClusterAdmin.connect(RemoteLeasesConfig.of("dev", seeds));

    running.put("d1", RaftLeases.start(config.withClientAdmins(Set.of("client"))));
    assertFails(admin.status(), LeaseUnavailableException.class, "client-admins to *");
    stop("d1");

    running.put("d1", RaftLeases.start(config.withClientAdmins(Set.of("*"))));
    awaitUntil(() -> join(admin.status()).serves());
    assertFails(
        ClusterAdmin.connect(RemoteLeasesConfig.of("other", seeds)).snapshot("d1"),
        LeaseUnavailableException.class,
        "belongs to cluster \"dev\", not \"other\"");
  }

  private void start(String id, String dataDirectory) {
    int port = clientPorts.computeIfAbsent(id, _ -> FreeMembers.named(id).port());
    running.put(
        id,
        RaftLeases.start(
            MemberConfig.of("test", id, members, directory.resolve(dataDirectory))
                .withCloseTimeout(Duration.ZERO)
                .withTls(TLS.get(id))
                .withClientPort(port)
                .withClientAdmins(Set.of("ops"))));
  }

  private void stop(String id) {
    running.remove(id).close();
  }

  private void awaitServing() {
    awaitUntil(() -> running.values().stream().allMatch(each -> join(each.health()).serves()));
  }

  private RemoteLeasesConfig as(String identity, String... via) {
    String seeds =
        (via.length == 0 ? IDS : List.of(via))
            .stream()
                .map(id -> "127.0.0.1:" + clientPorts.get(id))
                .collect(Collectors.joining(","));
    return RemoteLeasesConfig.of("test", seeds).withTls(TLS.get(identity));
  }

  private Lease lease(String name, String value) {
    LeaseSettings settings = LeaseSettings.of(name, "owner", Duration.ofMinutes(1));
    return running.get("n1").lease(value.isEmpty() ? settings : settings.withValue(value));
  }

  private Lease hold(String name) {
    Lease lease = lease(name, "");
    assertThat(join(lease.acquire())).isTrue();
    return lease;
  }

  private long token(String name) {
    return join(running.get("n1").inspector().find(name)).orElseThrow().fencingToken();
  }

  private static void assertFails(CompletionStage<?> stage, Class<?> type, String... texts) {
    assertThatThrownBy(() -> join(stage)).cause().isInstanceOf(type).hasMessageContainingAll(texts);
  }

  private static <T> T join(CompletionStage<T> stage) {
    return stage.toCompletableFuture().orTimeout(1, TimeUnit.MINUTES).join();
  }
}
