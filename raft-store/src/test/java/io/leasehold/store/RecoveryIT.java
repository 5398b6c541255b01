package io.leasehold.store;

import static io.leasehold.store.StoreAssertions.assertStartFails;
import static io.leasehold.store.StoreCluster.LIMIT;
import static io.leasehold.store.StoreCluster.acquire;
import static io.leasehold.store.StoreCluster.get;
import static io.leasehold.store.StoreCluster.token;
import static io.leasehold.testing.Waits.awaitUntil;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.store.StoreCluster.Client;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.member.StoreNode;
import io.leasehold.store.member.storage.backup.BackupFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Recovery and backup from the only surviving member of three. */
final class RecoveryIT {

  private static final Duration TTL = Duration.ofMinutes(5);
  private static final int LEASES = 50;
  private static final int IN_SNAPSHOT = 10;

  @TempDir static Path old;
  private static List<Member> oldMembers;
  private static long missedToken;

  @TempDir Path root;
  private final List<Member> members = FreeMembers.three();
  private FileTree survivor;

  /** Leaves n1 as a crash does: most grants are in its log but not in its table. */
  @BeforeAll
  static void loseTheMajority() throws Exception {
    try (StoreCluster cluster =
        StoreCluster.start(
            old, config -> config.withCloseTimeout(Duration.ZERO).withReadTimeout(LIMIT))) {
      oldMembers = cluster.members();
      StoreNode n1 = cluster.node("n1");
      Client client = new Client(1);
      client.open(cluster.leader(), TTL);
      for (int i = 1; i <= LEASES; i++) {
        long index = client.call(n1, acquire("held-" + i, TTL, i)).index();
        if (i == IN_SNAPSHOT) {
          get(n1.readAt(index).thenCompose(_ -> n1.snapshot()), LIMIT);
        }
      }
      get(n1.readAt(client.call(n1).index()), LIMIT);
      cluster.stop("n1");
      missedToken = token(client.call(cluster.leader(), acquire("missed", TTL, LEASES + 1)));
    }
    Path table = old.resolve("n1/table");
    StoreCluster.delete(table);
    new FileTree(new FileTree(old.resolve("n1")).find("snapshot\\.\\d.*")).copyTo(table);
  }

  @BeforeEach
  void copySurvivor() throws IOException {
    survivor = new FileTree(old.resolve("n1")).copyTo(root.resolve("survivor"));
  }

  private StoreConfig config(String id) {
    return StoreConfig.of("new", id, members, root.resolve(id));
  }

  private StoreConfig alone(String cluster, Path folder) {
    return StoreConfig.of(cluster, "n1", members.subList(0, 1), folder);
  }

  private StoreNode startSurvivor() {
    return StoreNode.start(StoreConfig.of("test", "n1", oldMembers, survivor.root()));
  }

  private static void assertAllLeasesAndGreaterTokens(StoreNode node) throws Exception {
    Client client = new Client(2);
    long index = client.open(node, TTL).index();
    assertThat(get(node.readAt(index), LIMIT).all().leases()).hasSize(LEASES);
    assertThat(token(client.call(node, acquire("missed", TTL, 1)))).isGreaterThan(missedToken);
  }

  @Test
  void separatelyRecoveredMembersFormOneClusterAndTheSourceIsUnchanged() throws Exception {
    Map<Path, Integer> before = survivor.hashes();

    for (Member member : members) {
      RecoveryReport report = WithoutWait.recover(survivor.root(), config(member.id()));
      assertThat(report.leases()).isEqualTo(LEASES);
      assertThat(report.longestTtl()).isEqualTo(TTL);
      assertThat(report.warnings()).isEmpty();
    }

    assertThat(survivor.hashes()).isEqualTo(before);
    try (StoreCluster cluster = StoreCluster.start("new", root, members)) {
      assertAllLeasesAndGreaterTokens(cluster.leader());
    }
  }

  @Test
  void membersRecoveredFromDifferentDataDoNotFormACluster() {
    WithoutWait.recover(survivor.root(), config("n1"));
    WithoutWait.recover(survivor.root(), config("n2"));
    WithoutWait.recover(old.resolve("n3"), config("n3"));

    try (StoreCluster cluster = StoreCluster.start("new", root, members)) {
      awaitUntil(
          () -> cluster.node("n1").status().waitsFor().orElse("").contains("the same backup"));
    }
  }

  @Test
  void backupWithoutAMajorityIncludesTheLog() throws Exception {
    Path file = root.resolve("leases.zip");
    long index;
    try (StoreNode node = startSurvivor()) {
      index = get(node.backup(file), LIMIT);
    }

    StoreConfig config = alone("new", root.resolve("n1"));
    WithoutWait.restore(file, config);
    try (StoreNode node = SingleNodes.start(config)) {
      assertAllLeasesAndGreaterTokens(node);
    }
    assertThat(BackupFile.report(file)).hasValue(new BackupReport(index, LEASES, false, TTL));
  }

  @Test
  void restoredTokenFloorHoldsUnderALeaderAddedBeforeTheFirstRequest() throws Exception {
    Path file = root.resolve("leases.zip");
    try (StoreNode node = startSurvivor()) {
      get(node.backup(file), LIMIT);
    }
    StoreConfig first = alone("new", root.resolve("n1"));
    WithoutWait.restore(file, first);

    try (StoreNode n1 = StoreNode.start(first);
        StoreNode n2 =
            StoreNode.start(
                StoreConfig.of("new", "n2", members.subList(0, 2), root.resolve("n2")))) {
      await()
          .atMost(LIMIT)
          .ignoreExceptions()
          .until(() ->
              get(
                  n1.addMember(members.get(1)).thenCompose(_ -> n1.transferLeadership("n2")),
                  LIMIT));
      Client client = new Client(2);
      assertThat(token(client.hold(n2, "missed", TTL))).isGreaterThan(missedToken);
    }
  }

  @Test
  void tableWithADamagedCurrentFileIsReadThroughItsManifest() throws IOException {
    Files.writeString(survivor.root().resolve("table/CURRENT"), "garbage");

    RecoveryReport report = WithoutWait.recover(survivor.root(), config("n1"));

    assertThat(report.leases()).isEqualTo(LEASES);
    assertThat(report.warnings()).singleElement().asString().contains("table is unreadable");
  }

  @Test
  void corruptTableIsRebuiltFromTheSnapshotAndLog() throws IOException {
    Files.delete(new FileTree(survivor.find("table")).find("MANIFEST.*"));

    RecoveryReport report = WithoutWait.recover(survivor.root(), config("n1"));

    assertThat(report.leases()).isEqualTo(LEASES);
    assertThat(report.warnings()).singleElement().asString().contains("was skipped");
  }

  @Test
  void withoutAnIdentityTheReportNamesTheTokenFloorAndItsLimit() throws Exception {
    Files.delete(survivor.find("node.properties"));
    Map<Path, Integer> before = survivor.hashes();
    StoreConfig config = alone("new", root.resolve("n1"));

    RecoveryReport report = WithoutWait.recover(survivor.root(), config);

    assertThat(survivor.hashes()).isEqualTo(before);
    assertThat(report.leases()).isEqualTo(LEASES);
    assertThat(report.advice()).contains("Keep every node of the old cluster stopped");
    try (StoreNode node = SingleNodes.start(config)) {
      Client client = new Client(2);
      long first = token(client.hold(node, "missed", TTL));
      assertThat(first).isGreaterThan(missedToken);
      assertThat(report.warnings())
          .singleElement()
          .asString()
          .contains(
              "is missing",
              "tokens exceed " + (first - 1),
              "only the lowest",
              "cannot confirm",
              "fencing-token-floor");
    }
  }

  @Test
  void damagedClusterNameIsNotReportedAsTheOldClusters() throws IOException {
    Path identity = survivor.find("node.properties");
    Files.writeString(identity, Files.readString(identity).replace("cluster=test", "cluster=tesu"));

    RecoveryReport report = WithoutWait.recover(survivor.root(), config("n1"));

    assertThat(report.cluster()).isEmpty();
    assertThat(report.warnings()).singleElement().asString().contains("is damaged", "another name");
  }

  @Test
  void logIsFoundDespiteADamagedGroupIdUnlessThereAreSeveral() throws IOException {
    Path identity = survivor.find("node.properties");
    Files.writeString(identity, Files.readString(identity).replaceAll("group=\\w+", "group=0"));

    assertThat(WithoutWait.recover(survivor.root(), config("n1")).leases()).isEqualTo(LEASES);

    Files.createDirectory(survivor.find("raft").resolve("other"));
    assertRejected(survivor.root(), config("n2"), "several Raft groups");
  }

  @Test
  void logIsFoundDespiteADamagedEndOfTheGroupId() throws IOException {
    Path identity = survivor.find("node.properties");
    Files.writeString(
        identity, Files.readString(identity).replaceAll("(?<head>group=.*-)\\w+", "${head}0"));

    assertAllLeasesAreRecovered();
  }

  @ParameterizedTest
  @ValueSource(strings = {"group=\njoined=false", "group=garbage", "joined="})
  void logIsFoundIfTheIdentityNamesNoGroup(String overridingLines) throws IOException {
    Files.writeString(survivor.find("node.properties"), overridingLines, StandardOpenOption.APPEND);

    assertAllLeasesAreRecovered();
  }

  private void assertAllLeasesAreRecovered() {
    RecoveryReport report = WithoutWait.recover(survivor.root(), config("n1"));

    assertThat(report.leases()).isEqualTo(LEASES);
    assertThat(report.warnings()).noneMatch(warning -> warning.contains("another Raft group"));
  }

  /** The other cluster has the same name, and a snapshot and a log that are ahead of the table. */
  @Test
  void logAndSnapshotOfAnotherClusterAreSkipped() throws Exception {
    StoreConfig other = alone("test", root.resolve("other"));
    try (StoreNode node = SingleNodes.start(other)) {
      Client client = new Client(2);
      client.open(node, TTL);
      for (int i = 1; i <= 60; i++) {
        client.call(node, acquire("foreign-" + i, TTL, i));
        if (i == 30) {
          get(node.snapshot(), LIMIT);
        }
      }
    }
    Path raft = survivor.root().resolve("raft");
    StoreCluster.delete(raft);
    new FileTree(other.folder().resolve("raft")).copyTo(raft);

    RecoveryReport report = WithoutWait.recover(survivor.root(), config("n1"));

    assertThat(report.leases()).isEqualTo(IN_SNAPSHOT);
    assertThat(report.warnings())
        .first()
        .asString()
        .contains("names another Raft group", "may be missing", "fencing-token-floor");

    Files.createDirectory(raft.resolve("third"));
    assertThat(WithoutWait.recover(survivor.root(), config("n2")).leases()).isEqualTo(IN_SNAPSHOT);

    StoreCluster.delete(survivor.root().resolve("table"));
    assertRejected(survivor.root(), config("n3"), "names another Raft group");
  }

  @Test
  void logThatAForeignIdentityHidesIsRecoveredWithoutThatFile() throws IOException {
    Path identity = survivor.find("node.properties");
    Files.writeString(identity, "group=" + new UUID(1, 1), StandardOpenOption.APPEND);
    assertThat(WithoutWait.recover(survivor.root(), config("n2")).warnings())
        .anyMatch(warning -> warning.contains("recover from a copy without node.properties"));

    Files.delete(identity);

    assertAllLeasesAreRecovered();
  }

  @Test
  void directoryOfANewerVersionIsNotTakenForDamaged() throws IOException {
    Path identity = survivor.find("node.properties");
    Files.writeString(identity, Files.readString(identity).replaceFirst("format=.", "format=4"));

    assertRejected(survivor.root(), config("n1"), "has format '4'");
  }

  @Test
  void damagedEntryThatTheTableContainsLosesNothing() throws IOException {
    damageTheGrantOf("held-5");

    assertThat(WithoutWait.recover(survivor.root(), config("n1")).leases()).isEqualTo(LEASES);
  }

  @Test
  void damagedEntryThatTheTableLacksEndsTheReplayWithAWarning() throws IOException {
    damageTheGrantOf("held-30");

    RecoveryReport report = WithoutWait.recover(survivor.root(), config("n1"));

    assertThat(report.leases()).isEqualTo(29);
    assertThat(report.warnings())
        .singleElement()
        .asString()
        .contains("still held may be missing", "fencing-token-floor");
  }

  @Test
  void tokenFloorAndTtlCountEvenAfterAGapInTheLog() throws Exception {
    long floor = 4_000_000_000_000_000L;
    Duration longer = TTL.multipliedBy(2);
    StoreConfig second = alone("second", root.resolve("second"));
    WithoutWait.recover(survivor.root(), second);
    try (StoreNode node = SingleNodes.start(second)) {
      new Client(2).open(node, TTL);
    }
    try (StoreNode node = StoreNode.start(second.withFencingTokenFloor(floor))) {
      Client client = new Client(3);
      client.hold(node, "long", longer);
    }
    StoreCluster.delete(second.folder().resolve("table"));
    Files.delete(new FileTree(second.folder()).find("log_\\d+-\\d+"));
    StoreConfig third = alone("third", root.resolve("third"));

    assertThat(WithoutWait.recover(second.folder(), third).longestTtl()).isEqualTo(longer);

    try (StoreNode node = SingleNodes.start(third)) {
      Client client = new Client(4);
      assertThat(token(client.hold(node, "long", TTL))).isGreaterThan(floor + 1);
    }
  }

  /** Damages the first entry with this lease name, in whichever segment it is. */
  private void damageTheGrantOf(String lease) throws IOException {
    for (Path file : new FileTree(survivor.find("current")).hashes().keySet()) {
      String bytes = Files.readString(file, StandardCharsets.ISO_8859_1);
      String damaged = bytes.replaceFirst(lease + "(?!\\d)", "x".repeat(lease.length()));
      Files.writeString(file, damaged, StandardCharsets.ISO_8859_1);
    }
  }

  @Test
  void logAloneIsEnoughIfItWasNeverCompacted() throws IOException {
    StoreCluster.delete(survivor.find("table"));
    StoreCluster.delete(survivor.find("sm"));

    assertThat(WithoutWait.recover(survivor.root(), config("n1")).leases()).isEqualTo(LEASES);
  }

  @Test
  void lostLogIsReported() throws IOException {
    StoreCluster.delete(survivor.find("current"));

    RecoveryReport report = WithoutWait.recover(survivor.root(), config("n1"));

    assertThat(report.leases()).isEqualTo(IN_SNAPSHOT);
    assertThat(report.warnings()).singleElement().asString().contains("but once reached entry");
  }

  @Test
  void failureLeavesTheTargetAsItWas() throws IOException {
    Path target = config("n1").folder();
    Files.writeString(Files.createDirectories(target.resolve("lost+found")).resolve("#12"), "x");
    Files.createFile(target.resolve(".gitkeep"));
    Map<Path, Integer> before = new FileTree(target).hashes();
    StoreCluster.delete(survivor.find("table"));
    StoreCluster.delete(survivor.find("raft"));

    assertRejected(survivor.root(), config("n1"), "no readable lease data");

    assertThat(new FileTree(target).hashes()).isEqualTo(before);
    assertThat(WithoutWait.recover(old.resolve("n1"), config("n1")).leases()).isEqualTo(LEASES);
  }

  @Test
  void unreadableSurvivorCitesTheChoiceOfRemediesInsteadOfTheBootstrap() throws IOException {
    StoreCluster.delete(survivor.find("table"));
    StoreCluster.delete(survivor.find("raft"));

    assertRejected(survivor.root(), config("n1"), "(docs/operations.md, Lost or damaged data)");
  }

  @Test
  void operatorMistakesAreRejectedAndChangeNothing() throws IOException {
    Path source = survivor.root();
    Path link = Files.createSymbolicLink(root.resolve("link"), source);
    Map<Path, Integer> before = new FileTree(root).hashes();

    assertRejected(source, alone("test", root.resolve("n1")), "another name");
    assertRejected(source, alone("new", source), "outside it");
    assertRejected(source, alone("new", link.resolve("inner")), "outside it");
    assertRejected(source, alone("new", old.resolve("n2")), "is not empty");
    assertRejected(root.resolve("typo"), config("n1"), "has no node.properties");

    assertThat(new FileTree(root).hashes()).isEqualTo(before);
  }

  private static void assertRejected(Path source, StoreConfig config, String message) {
    assertStartFails(() -> WithoutWait.recover(source, config), message);
  }
}
