package io.leasehold.store.member.storage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.internal.platform.PlatformFiles;
import io.leasehold.internal.text.DurationText;
import io.leasehold.store.FileTree;
import io.leasehold.store.Member;
import io.leasehold.store.StoreStartException;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.core.Change;
import io.leasehold.store.core.StoreState;
import io.leasehold.store.member.files.IndexRecord;
import io.leasehold.store.member.files.Layout;
import io.leasehold.store.member.files.SnapshotNames;
import io.leasehold.store.member.patches.files.LogTail;
import io.leasehold.store.member.patches.files.LogTailTest;
import io.leasehold.store.member.patches.files.TermFile;
import io.leasehold.store.member.patches.files.VoteFile;
import io.leasehold.store.member.storage.backup.BackupArchive;
import io.leasehold.store.member.storage.backup.BackupFile;
import io.leasehold.store.member.storage.backup.BackupManifest;
import io.leasehold.store.member.storage.table.RocksLeaseTable;
import io.leasehold.store.member.storage.table.TableException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The parsers of files and user input, each with a valid sample and the properties that must hold
 * for any input. An exception from {@link #check} is a finding.
 */
enum FuzzTarget {
  LOG_TAIL(200) {
    @Override
    byte[] prepare(Path dir) throws IOException {
      Files.createDirectory(dir.resolve("current"));
      return Arrays.copyOf(LogTailTest.segment(3), 600);
    }

    @Override
    void check(Path dir, byte[] input) throws IOException {
      Path segment = Files.write(dir.resolve("current/log_inprogress_6"), input);
      long end = LogTail.contiguousEnd(dir, 5);
      long term = LogTail.lastTerm(dir);

      LogTail.repair(dir);

      assertThat(segment).hasBinaryContent(Arrays.copyOf(input, (int) Files.size(segment)));
      assertThat(LogTail.contiguousEnd(dir, 5)).as("valid entries are kept").isEqualTo(end);
      assertThat(LogTail.lastTerm(dir)).isEqualTo(term);
      assertThat(LogTail.lastIndex(dir).orElseThrow()).isIn(end, LogTail.UNKNOWN_END);
    }
  },
  BACKUP(60) {
    @Override
    byte[] prepare(Path dir) throws IOException {
      try (RocksLeaseTable table = table(dir)) {
        new BackupFile(dir.resolve("backup.zip"))
            .write(
                new BackupFile.Source("old", 0, table, Optional.empty()),
                dir.resolve("scratch"),
                CLOCK);
      }
      return Files.readAllBytes(dir.resolve("backup.zip"));
    }

    @Override
    void check(Path dir, byte[] input) throws IOException {
      Path target = dir.resolve("target");
      PlatformFiles.CURRENT.deleteTree(target);
      try {
        new BackupFile(Files.write(dir.resolve("backup.zip"), input))
            .restore(config(target), Optional.empty(), CLOCK);
      } catch (StoreStartException e) {
        assertClear(e);
        assertThat(new FileTree(target).hashes()).isEmpty();
        return;
      }
      assertState(Layout.table(target));
    }
  },
  BACKUP_MANIFEST(2_000) {
    @Override
    byte[] prepare(Path dir) throws IOException {
      BACKUP.prepare(dir);
      try (BackupArchive archive = new BackupArchive(dir.resolve("backup.zip"))) {
        return archive.manifest().encode();
      }
    }

    @Override
    void check(Path dir, byte[] input) throws IOException {
      BackupManifest manifest;
      try {
        manifest = BackupManifest.decode(input);
      } catch (IOException e) {
        assertClear(e);
        return;
      }
      assertThat(BackupManifest.decode(manifest.encode())).isEqualTo(manifest);
    }
  },
  SNAPSHOT_MANIFEST(60) {
    @Override
    byte[] prepare(Path dir) throws IOException {
      try (RocksLeaseTable table = table(dir)) {
        table.checkpoint(Files.createDirectory(dir.resolve("sm")).resolve("snapshot.3_12"));
      }
      return Files.readAllBytes(new FileTree(dir.resolve("sm")).find("MANIFEST-.*"));
    }

    @Override
    void check(Path dir, byte[] input) throws IOException {
      Files.write(new FileTree(dir.resolve("sm")).find("MANIFEST-.*"), input);
      FileTree table = new FileTree(Layout.table(dir));
      Map<Path, Integer> before = table.hashes();
      SnapshotFiles snapshots = new SnapshotFiles(dir.resolve("snapshot.new"), () -> 0);
      snapshots.open(dir.resolve("sm"));
      try {
        snapshots.install(table.root());
      } catch (StoreStartException | TableException e) {
        assertClear(e);
        assertThat(table.hashes()).isEqualTo(before);
        return;
      }
      assertState(table.root());
    }
  },
  SNAPSHOT_NAME(2_000) {
    @Override
    byte[] prepare(Path dir) {
      return "snapshot.٣_9223372036854775807".getBytes(UTF_8);
    }

    @Override
    void check(Path dir, byte[] input) {
      SnapshotNames.parse(new String(input, UTF_8))
          .ifPresent(at -> assertThat(SnapshotNames.parse(SnapshotNames.of(at))).hasValue(at));
    }
  },
  IDENTITY(500) {
    @Override
    byte[] prepare(Path dir) {
      return """
      format=2
      cluster=new
      node=n1
      peer=n1@22af8cb60123456789ab
      group=00000000-0000-0001-0000-000000000002
      peers=n1@22af8cb60123456789ab=127.0.0.1:7101,n2@22af8cb6ba9876543210=127.0.0.1:7102
      listeners=
      listed=n1=127.0.0.1:7101
      backup=
      tokenFloor=0
      joined=true
      """
          .getBytes(UTF_8);
    }

    @Override
    void check(Path dir, byte[] input) throws IOException {
      Path file = Files.write(dir.resolve(NodeIdentity.FILE), input);
      NodeIdentity identity;
      try {
        identity = NodeIdentity.read(dir, config(dir));
      } catch (StoreStartException e) {
        assertClear(e);
        assertThat(file).hasBinaryContent(input);
        return;
      }
      assertThat(NodeIdentity.read(dir, config(dir)).peer()).isEqualTo(identity.peer());
      assertThat(IdentityFile.summary(dir).group().isPresent()).isEqualTo(identity.hasGroup());
      if (identity.hasJoined()) {
        assertThat(identity.members().getAllPeers()).isSubsetOf(identity.group().getPeers());
      }
    }
  },
  VOTE(200) {
    @Override
    byte[] prepare(Path dir) throws IOException {
      Files.createDirectory(dir.resolve("current"));
      return "term=7\nvotedFor=n2\n".getBytes(UTF_8);
    }

    @Override
    void check(Path dir, byte[] input) throws IOException {
      Path file = Files.write(VoteFile.in(dir), input);
      try {
        new VoteFile(dir, dir, "n1").restore(true);
      } catch (StoreStartException e) {
        assertClear(e);
      }
      assertThat(file).hasBinaryContent(input);
    }
  },
  TERM_AND_INDEX(200) {
    @Override
    byte[] prepare(Path dir) {
      return "lost=0000000000000000042;".getBytes(UTF_8);
    }

    @Override
    void check(Path dir, byte[] input) throws IOException {
      Path file = Files.write(dir.resolve(TermFile.FILE), input);
      assertThat(TermFile.open(dir).read().term()).isNotNegative();
      assertThat(IndexRecord.read(file)).isNotNegative();
      assertThat(file).hasBinaryContent(input);
    }
  },
  MEMBERS(2_000) {
    @Override
    byte[] prepare(Path dir) {
      return "n1 = localhost:7101,\nn2=[::1]:7102 n3=127.0.0.1:7103;".getBytes(UTF_8);
    }

    @Override
    void check(Path dir, byte[] input) {
      List<Member> members;
      try {
        members = Member.parseAll(new String(input, UTF_8));
      } catch (IllegalArgumentException e) {
        assertClear(e);
        assertThat(e).hasMessageContaining("member");
        return;
      }
      assertThat(Member.parseAll(Member.textOf(members))).isEqualTo(members);
    }
  },
  DURATION(2_000) {
    @Override
    byte[] prepare(Path dir) {
      return "1h 30m1.5s".getBytes(UTF_8);
    }

    @Override
    void check(Path dir, byte[] input) {
      Duration duration;
      try {
        duration = DurationText.parse(new String(input, UTF_8));
      } catch (IllegalArgumentException e) {
        assertClear(e);
        assertThat(e).hasMessageStartingWith("must be");
        return;
      }
      assertThat(DurationText.parse(DurationText.of(duration))).isEqualTo(duration);
    }
  };

  private static final Clock CLOCK =
      Clock.fixed(Instant.ofEpochSecond(1_700_000_000L), ZoneOffset.UTC);
  private static final StoreState STATE = new StoreState(7, 99, 0, 0, 0);

  /** The number of seeded inputs in a regular build; lower for targets that sync files. */
  final int runs;

  FuzzTarget(int runs) {
    this.runs = runs;
  }

  /** Sets up an empty directory and returns a valid input. */
  abstract byte[] prepare(Path dir) throws IOException;

  abstract void check(Path dir, byte[] input) throws IOException;

  static StoreConfig config(Path dir) {
    return StoreConfig.of("new", "n1", Member.parseAll("n1=127.0.0.1:7101"), dir);
  }

  private static RocksLeaseTable table(Path dir) {
    RocksLeaseTable table = RocksLeaseTable.open(Layout.table(dir));
    table.write(List.of(new Change.PutState(STATE)), 3, 12);
    return table;
  }

  private static void assertState(Path dir) {
    try (RocksLeaseTable table = RocksLeaseTable.open(dir)) {
      assertThat(table.state()).isEqualTo(STATE);
    }
  }

  private static void assertClear(Exception e) {
    assertThat(e.getMessage())
        .isNotBlank()
        .hasSizeLessThan(4_000)
        .doesNotContainPattern("\\p{Cntrl}");
  }
}
