package io.leasehold.store.member.storage.backup;

import io.leasehold.internal.platform.PlatformFiles;
import io.leasehold.store.BackupContents;
import io.leasehold.store.BackupReport;
import io.leasehold.store.StoreStartException;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.member.storage.ClusterOrigin;
import io.leasehold.store.member.storage.FailureKind;
import io.leasehold.store.member.storage.SnapshotCheck;
import io.leasehold.store.member.storage.table.RocksLeaseTable;
import io.leasehold.store.member.storage.table.TableException;
import io.leasehold.store.protocol.codec.RowCodec;
import io.leasehold.store.protocol.codec.UnreadableEntryException;
import io.leasehold.store.protocol.codec.UnsafeAccess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.Nullable;

/**
 * Saves the table to a file, and restores that file into the data directories of a new cluster.
 *
 * <p>A backup lacks later grants and renewals. A restore therefore raises the fencing tokens above
 * any that the old cluster can have granted since, gives every session its full TTL, and records
 * how long the new cluster must wait for the holders of the missing grants.
 */
public final class BackupFile {

  private final Path file;

  public BackupFile(Path file) {
    this.file = file;
  }

  /**
   * The running member to back up.
   *
   * @param tokenFloor see {@link ClusterOrigin}
   * @param unconfirmedLog the log to replay onto the copy; empty if a majority has confirmed that
   *     the table is up to date
   */
  public record Source(
      String cluster, long tokenFloor, RocksLeaseTable table, Optional<RaftLog> unconfirmedLog) {}

  /**
   * Writes the file durably and atomically.
   *
   * @param scratch an unused path on the table's file system
   * @return the last log entry in the backup
   */
  public long write(Source source, Path scratch, Clock wallClock) throws IOException {
    if (Files.exists(file)) {
      throw alreadyExists(null);
    }
    Path unfinished = PlatformFiles.CURRENT.createBeside(file);
    try {
      Path copy = Files.createDirectory(scratch).resolve("table");
      BackupManifest manifest = copy(source, copy, wallClock);
      BackupArchive.write(unfinished, manifest, copy);
      PlatformFiles.CURRENT.publish(unfinished, file);
      return manifest.at().getIndex();
    } catch (FileAlreadyExistsException e) {
      throw alreadyExists(e);
    } catch (TableException | UnreadableEntryException e) {
      if (e instanceof TableException failure
          && FailureKind.of(e, scratch) == FailureKind.CORRUPT_TABLE) {
        source.table().recordDamage(failure);
        throw new IOException(
            "this member has a corrupt table (%s): see its health for the remedy, keep your earlier backups, and save the backup on another node if there is one"
                .formatted(e.getMessage()),
            e);
      }
      throw new IOException(e.getMessage() + "; save the backup on another node", e);
    } finally {
      PlatformFiles.CURRENT.deleteIfExists(unfinished);
      PlatformFiles.CURRENT.deleteTree(scratch);
    }
  }

  private static BackupManifest copy(Source source, Path copy, Clock wallClock) throws IOException {
    Path working = copy.resolveSibling("replay");
    source.table().checkpoint(working);
    try (LogReplay replay = new LogReplay(working)) {
      boolean confirmed = source.unconfirmedLog().isEmpty();
      if (!confirmed) {
        replay.catchUp(source.unconfirmedLog().get());
      }
      replay.table().checkpoint(copy);
      // Verify now: by the time of a restore, the old cluster is gone.
      RowCodec.Applied at = RocksLeaseTable.verifyCopy(copy);
      if (at.index() == 0) {
        throw new IOException("this node has no cluster data yet");
      }
      long leases = replay.table().state().leases();
      return new BackupManifest(
          UUID.randomUUID().toString(),
          source.cluster(),
          TermIndex.valueOf(at.term(), at.index()),
          wallClock.instant(),
          source.tokenFloor(),
          Optional.of(new BackupReport(at.index(), leases, confirmed, replay.longestTtl())));
    }
  }

  private IOException alreadyExists(@Nullable Throwable cause) {
    return new IOException(file + " already exists", cause);
  }

  /**
   * Reads the report stored in a backup file.
   *
   * @return empty if the manifest has none
   * @throws UncheckedIOException if the file is unreadable or is not a backup
   */
  public static Optional<BackupReport> report(Path backup) {
    try (BackupArchive archive = new BackupArchive(backup)) {
      return archive.manifest().summary();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read backup " + backup + ": " + e.getMessage(), e);
    }
  }

  /**
   * The description of a verified backup.
   *
   * @param majorityConfirmed empty if the version that wrote the file did not record it
   */
  public record Verified(
      BackupContents contents,
      long leases,
      Duration longestTtl,
      Optional<Boolean> majorityConfirmed) {}

  /**
   * Checks the archive's and the table's checksums, as a restore does.
   *
   * @param scratch an existing directory, in which the table is unpacked temporarily
   */
  public Verified verify(Path scratch) throws IOException {
    UnsafeAccess.require(IllegalStateException::new);
    try (BackupArchive archive = new BackupArchive(file)) {
      BackupManifest manifest = archive.manifest();
      Path directory = createScratch(scratch);
      try {
        Path table = directory.resolve("table");
        archive.unpack(table);
        verifyTable(table, manifest.at());
        try (LogReplay copy = new LogReplay(table)) {
          return new Verified(
              manifest.contents(),
              copy.table().state().leases(),
              longestTtl(manifest, copy.longestTtl()),
              manifest.summary().map(BackupReport::majorityConfirmed));
        }
      } catch (TableException e) {
        throw new IOException(e.getMessage(), e);
      } finally {
        PlatformFiles.CURRENT.deleteTree(directory);
      }
    }
  }

  /**
   * Prefers the table's figure, because the manifests of release 15 and earlier count the claims of
   * ticks. Only an unconfirmed backup's manifest knows more: the TTLs in the replayed log.
   */
  private static Duration longestTtl(BackupManifest manifest, Duration inTable) {
    return manifest
        .summary()
        .filter(report -> !report.majorityConfirmed())
        .map(BackupReport::longestTtl)
        .orElse(inTable);
  }

  private static Path createScratch(Path parent) throws IOException {
    try {
      return Files.createTempDirectory(parent, "leasehold-verify-");
    } catch (IOException e) {
      throw new IOException("cannot create a temporary directory in " + parent, e);
    }
  }

  /** The description of a restored backup. */
  public record Restored(BackupContents contents, Duration longestTtl) {}

  /** See {@link io.leasehold.store.member.StoreNode#restore}. */
  public Restored restore(StoreConfig config, Optional<Duration> wait, Clock wallClock) {
    if (!Files.isRegularFile(file)) {
      throw new StoreStartException("there is no file " + file, null);
    }
    try (BackupArchive archive = new BackupArchive(file)) {
      BackupManifest manifest = archive.manifest();
      Duration age = Duration.between(manifest.savedAt(), wallClock.instant());
      requireRestorable(manifest, config, age);
      try (RestoreTarget target = new RestoreTarget(config)) {
        archive.unpack(target.table());
        verifyTable(target.table(), manifest.at());
        try (LogReplay copy = new LogReplay(target.table())) {
          copy.table().markRestored();
          long lastToken = Math.max(manifest.tokenFloor(), copy.lastToken());
          Duration longestTtl = longestTtl(manifest, copy.longestTtl());
          target.commit(manifest.name(), lastToken, age, wait.orElse(longestTtl), wallClock);
          return new Restored(manifest.contents(), longestTtl);
        }
      }
    } catch (TableException | IOException e) {
      throw new StoreStartException(
          "%s cannot be restored into %s (%s): fix the cause, or use another backup"
              .formatted(file, config.folder(), reason(e)),
          e);
    }
  }

  private void requireRestorable(BackupManifest manifest, StoreConfig config, Duration age) {
    if (manifest.cluster().equals(config.cluster())) {
      throw new StoreStartException(
          "%s is a backup of cluster %s, whose members may still be running: give the new cluster another name"
              .formatted(file, config.cluster()),
          null);
    }
    if (age.isNegative()) {
      throw new StoreStartException(
          "this machine's clock is before the time at which %s was saved (%s): correct the clock, which determines the new fencing tokens"
              .formatted(file, manifest.savedAt()),
          null);
    }
  }

  private static void verifyTable(Path unpacked, TermIndex at) throws IOException {
    if (!SnapshotCheck.isOf(at, RocksLeaseTable.verifyCopy(unpacked))) {
      throw new IOException("the table does not end at the entry in the manifest, " + at);
    }
  }

  /**
   * Describes an exception. Includes the type of a {@link FileSystemException}, whose message may
   * be just a path.
   */
  static String reason(Exception e) {
    String message = e.getMessage();
    return message == null || e instanceof FileSystemException ? e.toString() : message;
  }
}
