package io.leasehold.store.member.storage.backup;

import io.leasehold.internal.platform.PlatformFiles;
import io.leasehold.store.member.files.IndexRecord;
import io.leasehold.store.member.files.Layout;
import io.leasehold.store.member.files.SnapshotNames;
import io.leasehold.store.member.patches.files.FlushedIndexFile;
import io.leasehold.store.member.patches.files.LogSalvage;
import io.leasehold.store.member.patches.files.LogSegment;
import io.leasehold.store.member.storage.AppliedIndexFile;
import io.leasehold.store.member.storage.DirectoryEntries;
import io.leasehold.store.member.storage.FolderLock;
import io.leasehold.store.member.storage.IdentityFile;
import io.leasehold.store.member.storage.LockHeartbeat;
import io.leasehold.store.member.storage.NodeIdentity;
import io.leasehold.store.member.storage.Volume;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Read-only access to the data directory of a stopped member. Damage is reported as a warning
 * rather than an error, because this may be the only data left. Not thread-safe.
 */
final class Survivor implements AutoCloseable {

  private final Path root;
  private final IdentityFile.Summary identity;
  private final Optional<Path> group;
  private final Closeable lock;
  private final List<String> warnings = new ArrayList<>();

  /** Damage that may hide a token floor of the old cluster. */
  private final List<String> losses = new ArrayList<>();

  private Survivor(Path root) throws IOException {
    this.root = root;
    this.identity = readIdentity(root, losses);
    this.group = findGroup(root, identity, losses);
    this.lock = lock(root);
  }

  static Survivor open(Path root) throws IOException {
    if (Stream.of(root.resolve(NodeIdentity.FILE), Layout.raft(root), Layout.table(root))
        .allMatch(Files::notExists)) {
      throw new IOException(
          "the source has no %s, log or table; name the data directory of a member"
              .formatted(NodeIdentity.FILE));
    }
    return new Survivor(root);
  }

  private static IdentityFile.Summary readIdentity(Path root, List<String> losses)
      throws IOException {
    try {
      IdentityFile.Summary saved = IdentityFile.summary(root);
      if (saved.hasIntactName()) {
        return saved;
      }
      losses.add(lostIdentity("damaged"));
      return new IdentityFile.Summary("", saved.tokenFloor(), saved.since(), saved.group(), false);
    } catch (AccessDeniedException e) {
      throw e; // The file may be intact.
    } catch (IOException e) {
      losses.add(lostIdentity(e instanceof NoSuchFileException ? "missing" : "damaged"));
      return new IdentityFile.Summary(
          "", 0, Files.getLastModifiedTime(root).toInstant(), Optional.empty(), false);
    }
  }

  private static String lostIdentity(String how) {
    return "%s is %s, so the old cluster's name and any earlier restore are unknown; make sure that the new cluster has another name"
        .formatted(NodeIdentity.FILE, how);
  }

  /**
   * Returns the directory of the log and the snapshots, even if the identity has lost its id, but
   * not if the identity names another group.
   */
  private static Optional<Path> findGroup(
      Path root, IdentityFile.Summary identity, List<String> losses) throws IOException {
    if (identity.group().filter(Files::exists).isPresent() || Files.notExists(Layout.raft(root))) {
      return identity.group();
    }
    List<Path> groups =
        DirectoryEntries.list(Layout.raft(root)).stream().filter(Files::isDirectory).toList();
    Optional<Path> named = identity.group();
    if (named.isPresent()
        && !groups.isEmpty()
        && groups.stream().noneMatch(found -> sharesHalfOfId(named.get(), found))) {
      losses.add(
          "skipped the log and snapshots in %s, because %s names another Raft group, %s, so leases that are still held may be missing; put this member's own raft directory back, or use another survivor if its index is higher; only if you know that the skipped files are this cluster's, recover from a copy without %s"
              .formatted(groups, NodeIdentity.FILE, named.get().getFileName(), NodeIdentity.FILE));
      return Optional.empty();
    }
    if (groups.size() > 1) {
      throw new IOException(
          "the source has several Raft groups %s, and its identity names none; use another survivor, or move those of other clusters aside"
              .formatted(groups));
    }
    return groups.stream().findFirst();
  }

  /**
   * Tells a damaged group id from another cluster's, because the identity has no checksum. Ids are
   * hashes, so those of two clusters share neither half.
   */
  private static boolean sharesHalfOfId(Path named, Path found) {
    String id = String.valueOf(named.getFileName());
    String name = String.valueOf(found.getFileName());
    int half = id.length() / 2;
    return name.startsWith(id.substring(0, half)) || name.endsWith(id.substring(half));
  }

  private static Closeable lock(Path root) throws IOException {
    Path file = root.resolve(FolderLock.FILE);
    if (!Files.exists(file)) {
      // No node uses this directory, because a running node recreates its lock file.
      return () -> {};
    } else if (Files.isWritable(file)) {
      Optional<FolderLock> taken;
      try {
        taken = FolderLock.take(root);
      } catch (IOException e) {
        if (Volume.isShare(root)) {
          return lockWithoutWriting(root); // A full share has no room for the heartbeat.
        }
        throw e;
      }
      return taken.orElseThrow(Survivor::inUse)::close;
    }
    return lockWithoutWriting(root);
  }

  private static Closeable lockWithoutWriting(Path root) throws IOException {
    Path file = root.resolve(FolderLock.FILE);
    if (Volume.isShare(root) && !LockHeartbeat.isSilent(file)) {
      throw inUse();
    }
    FileChannel readOnly = FileChannel.open(file);
    try {
      if (readOnly.tryLock(0, Long.MAX_VALUE, true) == null) {
        throw inUse();
      }
      return readOnly;
    } catch (IOException | RuntimeException e) {
      readOnly.close();
      throw e;
    }
  }

  private static IOException inUse() {
    return new IOException("the source is in use; stop its node first");
  }

  /** Returns the identity, whose cluster name is empty if the file is missing or damaged. */
  IdentityFile.Summary identity() {
    return identity;
  }

  /**
   * Describes the damage found so far.
   *
   * @param aboutTokens appended to each damage that may hide a token floor
   */
  List<String> warnings(String aboutTokens) {
    return Stream.concat(warnings.stream(), losses.stream().map(loss -> loss + aboutTokens))
        .toList();
  }

  /** Copies the newest readable table or snapshot; creates nothing if there is none. */
  void copyTable(Path target) throws IOException {
    Path table = Layout.table(root);
    long index =
        Files.notExists(table)
            ? TableSalvage.UNREADABLE
            : TableSalvage.copy(table, target, warnings::add);
    for (Map.Entry<Long, Path> snapshot : snapshots().descendingMap().entrySet()) {
      if (snapshot.getKey() > index) {
        Path candidate = target.resolveSibling("table.new");
        long found = TableSalvage.copy(snapshot.getValue(), candidate, warnings::add);
        if (found > index) {
          PlatformFiles.CURRENT.deleteTree(target);
          PlatformFiles.CURRENT.rename(candidate, target);
          index = found;
        }
        PlatformFiles.CURRENT.deleteTree(candidate);
      }
    }
  }

  private NavigableMap<Long, Path> snapshots() throws IOException {
    return group.isPresent() ? SnapshotNames.inGroup(group.get()) : new TreeMap<>();
  }

  /**
   * Replays the log up to its end, or up to the first entry that the table needs and the log lacks.
   */
  void replayLog(LogReplay replay) throws IOException {
    LogSalvage.End end = new LogSalvage.End(0, false);
    if (group.isPresent()) {
      end = LogSalvage.read(group.get(), replay.index(), replay::offer);
      LogSegment.discontinuity(group.get())
          .ifPresent(
              where -> warnings.add("the source has stale or missing log segments: " + where));
    }
    long reached = Math.max(end.index(), lastRecordedIndex());
    if (reached > replay.index() || end.isDamaged()) {
      losses.add(
          "the log is damaged or incomplete after entry %s%s, so leases that are still held may be missing; use another survivor or a backup if its index is higher"
              .formatted(
                  replay.index(),
                  reached > replay.index() ? ", but once reached entry " + reached : ""));
    }
  }

  /** Returns the last entry of which there is evidence outside the log. */
  private long lastRecordedIndex() throws IOException {
    NavigableMap<Long, Path> snapshots = snapshots();
    return Math.max(
        snapshots.isEmpty() ? 0 : snapshots.lastKey(),
        Math.max(
            IndexRecord.read(root.resolve(AppliedIndexFile.FILE)),
            IndexRecord.read(root.resolve(FlushedIndexFile.FILE))));
  }

  @Override
  public void close() throws IOException {
    lock.close();
  }
}
