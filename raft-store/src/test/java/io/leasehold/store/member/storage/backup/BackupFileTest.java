package io.leasehold.store.member.storage.backup;

import static io.leasehold.store.StoreAssertions.assertStartFails;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.internal.time.Ticks;
import io.leasehold.store.Member;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.core.Change;
import io.leasehold.store.core.HeldLease;
import io.leasehold.store.core.Holder;
import io.leasehold.store.core.SessionId;
import io.leasehold.store.core.StoreMemory;
import io.leasehold.store.core.StoreState;
import io.leasehold.store.member.storage.DataDirectory;
import io.leasehold.store.member.storage.NodeIdentity;
import io.leasehold.store.member.storage.table.RocksLeaseTable;
import io.leasehold.time.VirtualTime;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests backup and restore without a running member, especially the restored cluster's token floor:
 * the value that all new fencing tokens must exceed.
 */
final class BackupFileTest {

  private static final Instant BACKUP = Instant.ofEpochSecond(1_700_000_000L);
  private static final long LAST_TOKEN = (BACKUP.getEpochSecond() + 1_000_000) << 20;

  @TempDir Path root;
  @AutoClose private RocksLeaseTable table;

  @BeforeEach
  void fill() {
    table = RocksLeaseTable.open(root.resolve("table"));
    // The clock was a million seconds ahead at the cluster's first grant.
    table.write(List.of(new Change.PutState(new StoreState(7, LAST_TOKEN, 0, 0, 0))), 3, 12);
  }

  private static Clock at(Instant instant) {
    return Clock.fixed(instant, ZoneOffset.UTC);
  }

  private long write(Path file) throws IOException {
    Path scratch = Files.createTempDirectory(root, "scratch").resolve("copy");
    return new BackupFile(file).write(source(table), scratch, at(BACKUP));
  }

  private static BackupFile.Source source(RocksLeaseTable table) {
    return new BackupFile.Source("old", 0, table, Optional.empty());
  }

  private StoreConfig config(String id) {
    return StoreConfig.of("new", id, Member.parseAll("n1=h:1,n2=h:2"), root.resolve(id));
  }

  private long floorOf(String id) {
    try (DataDirectory directory = DataDirectory.open(config(id))) {
      return directory.identity().origin().tokenFloor();
    }
  }

  /** The backup has no lease, as when locks are rarely held. */
  @Test
  void restoreWaitsForTheLongestTtlThatTheTableRemembers() throws IOException {
    var ttls = new StoreMemory.RecentTtls(0, 1, Duration.ofMinutes(10).toNanos());
    table.write(
        List.of(new Change.PutState(table.state().with(new StoreMemory(true, 0, 0, ttls)))), 3, 13);
    Path file = root.resolve("leases.zip");
    write(file);

    new BackupFile(file).restore(config("n1"), Optional.empty(), at(BACKUP));

    try (DataDirectory directory = DataDirectory.open(config("n1"))) {
      assertThat(directory.identity().origin().holderWait()).hasMinutes(10);
    }
  }

  @Test
  void newTokensExceedTheOldOnesEvenIfTheOldClockWasAhead() throws IOException {
    Path file = root.resolve("leases.zip");
    assertThat(write(file)).isEqualTo(12);
    Duration later = Duration.ofHours(3);

    new BackupFile(file).restore(config("n1"), Optional.empty(), at(BACKUP.plus(later)));
    new BackupFile(file).restore(config("n2"), Optional.empty(), at(BACKUP));

    assertThat(floorOf("n1")).isGreaterThan(LAST_TOKEN + (later.toSeconds() << 20));
    assertThat(floorOf("n2")).as("by a clock that is behind").isGreaterThan(LAST_TOKEN);
  }

  @Test
  void restoredTokenFloorExceedsTheBackupsFloorEvenIfItsLastTokenIsLower() throws IOException {
    BackupFile file = new BackupFile(root.resolve("leases.zip"));
    file.write(
        new BackupFile.Source("old", 2 * LAST_TOKEN, table, Optional.empty()),
        root.resolve("scratch"),
        at(BACKUP));

    file.restore(config("n1"), Optional.empty(), at(BACKUP));

    assertThat(floorOf("n1")).isGreaterThan(2 * LAST_TOKEN);
  }

  @Test
  void restoringAStaleMembersBackupGivesTokensAboveThoseThatItMissed() throws IOException {
    Clock yearLater = at(BACKUP.plus(Duration.ofDays(365)));
    BackupFile file = new BackupFile(root.resolve("leases.zip"));
    file.write(source(table), root.resolve("scratch"), yearLater);

    file.restore(config("n1"), Optional.empty(), yearLater);

    assertThat(floorOf("n1")).isGreaterThan(TokenBase.at(yearLater));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void tokenFloorSetByRecoveryGrowsWithTheTimeSinceTheClusterWasRestored(
      boolean restoreTimeIsRecorded) throws IOException {
    Path file = root.resolve("leases.zip");
    write(file);
    Path survivor = root.resolve("survivor");
    new BackupFile(file)
        .restore(
            StoreConfig.of("restored", "n1", Member.parseAll("n1=h:1"), survivor),
            Optional.empty(),
            at(BACKUP));
    if (!restoreTimeIsRecorded) {
      Path identity = survivor.resolve(NodeIdentity.FILE);
      Files.writeString(identity, Files.readString(identity).replaceFirst("restoredAt.*\n", ""));
      Files.setLastModifiedTime(identity, FileTime.from(BACKUP));
    }

    Recovery.run(survivor, config("n1"), Optional.empty(), at(BACKUP.plusSeconds(60)));
    Recovery.run(survivor, config("n2"), Optional.empty(), at(BACKUP.plusSeconds(160)));

    assertThat(floorOf("n2") - floorOf("n1")).isEqualTo(100L << 20);
  }

  @Test
  void restoreAcceptsAndKeepsLostAndFoundAndGitkeepInTheDataDirectory() throws IOException {
    Path file = root.resolve("leases.zip");
    write(file);
    Path lostAndFound = Files.createDirectories(root.resolve("n1/lost+found"));
    Path gitkeep = Files.createFile(root.resolve("n1/.gitkeep"));

    assertThat(
            new BackupFile(file)
                .restore(config("n1"), Optional.empty(), at(BACKUP))
                .contents()
                .index())
        .isEqualTo(12);

    assertThat(List.of(lostAndFound, gitkeep)).allMatch(Files::exists);
  }

  @ParameterizedTest
  @CsvSource({
    "0, 120000", // the restore's time is rounded up to a second
    "31, 90000",
    "121, 0",
    "100000, 0",
    "-100000, 120000" // the clock was set back, or is another machine's
  })
  void waitIsWhatRemainsOfTheLongestTtlAtTheStart(long startSeconds, long waitMillis)
      throws IOException {
    hold("report", "a", Duration.ofMinutes(2));
    hold("other", "a", Duration.ofSeconds(10));
    Path file = root.resolve("leases.zip");
    write(file);
    Instant restored = BACKUP.plus(Duration.ofDays(3)).plusMillis(999);

    new BackupFile(file).restore(config("n1"), Optional.empty(), at(restored));

    assertWaits(
        "n1", restored.plusSeconds(startSeconds).minusMillis(999), Duration.ofMillis(waitMillis));
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 5, 600})
  void chosenWaitReplacesTheLongestTtl(long seconds) throws IOException {
    hold("report", "a", Duration.ofMinutes(2));
    Path file = root.resolve("leases.zip");
    write(file);

    new BackupFile(file)
        .restore(config("n1"), Optional.of(Duration.ofSeconds(seconds)), at(BACKUP));

    assertWaits("n1", BACKUP, Duration.ofSeconds(seconds));
  }

  @Test
  void claimOfATickCausesNoWaitEvenIfAnOldManifestCountsIt() throws IOException {
    hold("nightly/tick/20000", Ticks.claimOwner("a"), Duration.ofHours(24));
    hold("own/tick/1", "a", Duration.ofSeconds(10));
    Path file = root.resolve("leases.zip");
    write(file);
    assertThat(BackupFile.report(file).orElseThrow().longestTtl()).hasSeconds(10);
    editManifest(file, "longestTtlMillis=10000", "longestTtlMillis=86400000");

    new BackupFile(file).restore(config("n1"), Optional.empty(), at(BACKUP));

    assertWaits("n1", BACKUP, Duration.ofSeconds(10));
  }

  @Test
  void waitAfterAnUnconfirmedBackupCoversTheLeasesThatItsLogEnded() throws IOException {
    Path file = root.resolve("leases.zip");
    write(file);
    editManifest(file, "true\nlongestTtlMillis=0", "false\nlongestTtlMillis=70000");

    new BackupFile(file).restore(config("n1"), Optional.empty(), at(BACKUP));

    assertWaits("n1", BACKUP, Duration.ofSeconds(70));
  }

  @Test
  void directoryThatRelease15RestoredDoesNotWait() throws IOException {
    hold("report", "a", Duration.ofMinutes(2));
    Path file = root.resolve("leases.zip");
    write(file);
    new BackupFile(file).restore(config("n1"), Optional.empty(), at(BACKUP));
    Path identity = root.resolve("n1").resolve(NodeIdentity.FILE);

    Files.writeString(identity, Files.readString(identity).replaceFirst("holderWait.*\n", ""));

    assertWaits("n1", BACKUP, Duration.ZERO);
  }

  private void hold(String name, String owner, Duration ttl) {
    Holder holder = new Holder(new SessionId(1, 1), "n", owner);
    long index = table.appliedIndex() + 1;
    HeldLease lease =
        new HeldLease(
            name, holder, index, ttl.toNanos(), index, OptionalLong.empty(), List.of(), "");
    table.write(List.of(new Change.PutLease(lease)), 3, index);
  }

  private static void editManifest(Path backup, String from, String to) throws IOException {
    try (FileSystem zip = FileSystems.newFileSystem(backup)) {
      Path properties = zip.getPath("backup.properties");
      assertThat(Files.readString(properties)).contains(from);
      Files.writeString(properties, Files.readString(properties).replace(from, to));
    }
  }

  private void assertWaits(String id, Instant start, Duration expected) {
    VirtualTime time = new VirtualTime();
    try (DataDirectory directory = DataDirectory.open(config(id))) {
      HolderWait wait = new HolderWait(directory.identity().origin(), at(start), time);
      if (expected.isPositive()) {
        time.advance(expected.minusNanos(1));
        assertThat(wait.reason()).get().asString().contains("before " + start.plus(expected));
        time.advance(Duration.ofNanos(1));
      }
      assertThat(wait.reason()).isEmpty();
    }
  }

  @Test
  void damagedTableIsNotSaved() throws IOException {
    table.flush();
    try (Stream<Path> files = Files.list(root.resolve("table"))) {
      Path rows = files.filter(each -> each.toString().endsWith(".sst")).findAny().orElseThrow();
      byte[] bytes = Files.readAllBytes(rows);
      bytes[3] ^= 1;
      Files.write(rows, bytes);
    }
    // Write a newer applied index, so that the backup can read it without the damaged file.
    table.write(List.of(), 3, 13);
    Path file = root.resolve("leases.zip");

    assertThatThrownBy(() -> write(file)).hasMessageContaining("save the backup on another node");
    assertThat(file).doesNotExist();
  }

  @Test
  void restoreFailsIfTheLocalClockIsBeforeTheBackupsTimestamp() throws IOException {
    Path file = root.resolve("leases.zip");
    write(file);

    assertStartFails(
        () ->
            new BackupFile(file)
                .restore(config("n1"), Optional.empty(), at(BACKUP.minusSeconds(1))),
        "this machine's clock is before the time");
  }

  @Test
  void backupWithAWrongTermInItsManifestIsRejected() throws IOException {
    Path file = root.resolve("leases.zip");
    write(file);
    editManifest(file, "term=3", "term=77");

    assertStartFails(
        () -> new BackupFile(file).restore(config("n1"), Optional.empty(), at(BACKUP)),
        "does not end at the entry in the manifest");
  }

  @Test
  void exactlyOneOfSeveralConcurrentBackupsToAFileSucceeds() throws IOException {
    Path file = root.resolve("leases.zip");
    List<CompletableFuture<Long>> writing = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      writing.add(
          CompletableFuture.supplyAsync(
              () -> {
                try {
                  return write(file);
                } catch (IOException e) {
                  throw new CompletionException(e);
                }
              },
              task -> new Thread(task).start()));
    }

    long done =
        writing.stream()
            .filter(each -> each.handle((_, failure) -> failure == null).join())
            .count();

    assertThat(done).isEqualTo(1);
    new BackupFile(file).restore(config("n1"), Optional.empty(), at(BACKUP));
    assertThat(floorOf("n1")).isGreaterThan(LAST_TOKEN);
    try (Stream<Path> left = Files.list(root)) {
      assertThat(left.map(Path::toString)).noneMatch(name -> name.endsWith(".unfinished"));
    }
  }

  @Test
  void backupFailsIfNoLogEntryHasBeenApplied() throws IOException {
    Path file = root.resolve("leases.zip");
    try (RocksLeaseTable empty = RocksLeaseTable.open(root.resolve("empty"))) {
      Path scratch = root.resolve("scratch-of-nothing");
      assertThatThrownBy(() -> new BackupFile(file).write(source(empty), scratch, at(BACKUP)))
          .hasMessageContaining("has no cluster data yet");
    }
    assertThat(file).doesNotExist();
  }

  @Test
  void backupLeavesUnrelatedFilesUnchanged() throws IOException {
    Path other = Files.writeString(root.resolve("leases.zip.new"), "somebody else's");

    write(root.resolve("leases.zip"));

    assertThat(other).hasContent("somebody else's");
  }
}
