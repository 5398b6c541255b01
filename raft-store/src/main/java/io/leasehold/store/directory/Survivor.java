package io.leasehold.store.directory;

import io.leasehold.store.disk.DurableFiles;
import io.leasehold.store.disk.IndexRecord;
import io.leasehold.store.disk.Layout;
import io.leasehold.store.disk.SnapshotNames;
import io.leasehold.store.rocks.RocksLeaseTable;
import io.leasehold.store.rocks.TableException;
import io.leasehold.store.workaround.FlushedIndexFile;
import io.leasehold.store.workaround.LogTail;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Read-only access to the data directory of a stopped member. Damage is reported as a warning
 * rather than an error, because this may be the only data left. Not thread-safe.
 */
final class Survivor implements AutoCloseable {

  private final Path root;
  private final NodeIdentity.Summary identity;
  private final Closeable lock;
  private final List<String> warnings = new ArrayList<>();

  private Survivor(Path root) throws IOException {
    this.root = root;
    this.identity = NodeIdentity.summary(root);
    this.lock = lock(root);
  }

  static Survivor open(Path root) throws IOException {
    if (Files.notExists(root.resolve(NodeIdentity.FILE))) {
      throw new IOException(
          "the source has no " + NodeIdentity.FILE + "; name the data directory of a member");
    }
    return new Survivor(root);
  }

  private static Closeable lock(Path root) throws IOException {
    Path file = root.resolve(FolderLock.FILE);
    if (!Files.exists(file)) {
      // No node uses this directory, because a running node recreates its lock file.
      return () -> {};
    } else if (Files.isWritable(file)) {
      return FolderLock.take(root).orElseThrow(Survivor::inUse)::close;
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

  NodeIdentity.Summary identity() {
    return identity;
  }

  List<String> warnings() {
    return warnings;
  }

  /** Copies the newest readable table or snapshot; creates nothing if there is none. */
  void copyTable(Path target) throws IOException {
    Path table = Layout.table(root);
    long index = Files.notExists(table) ? -1 : tryCopy(table, target);
    for (Map.Entry<Long, Path> snapshot : snapshots().descendingMap().entrySet()) {
      if (snapshot.getKey() > index) {
        Path candidate = target.resolveSibling("table.new");
        long found = tryCopy(snapshot.getValue(), candidate);
        if (found > index) {
          DurableFiles.deleteTree(target);
          Files.move(candidate, target);
          index = found;
        }
        DurableFiles.deleteTree(candidate);
      }
    }
  }

  private NavigableMap<Long, Path> snapshots() throws IOException {
    return identity.group().isPresent()
        ? SnapshotNames.inGroup(identity.group().get())
        : new TreeMap<>();
  }

  /**
   * Copies before verifying, since RocksDB writes to a directory even when opened read-only.
   *
   * @return the last entry in the copy, or -1 if it is unreadable
   */
  private long tryCopy(Path from, Path to) throws IOException {
    Files.createDirectory(to);
    try (Stream<Path> files = Files.list(from)) {
      for (Path file : files.filter(Survivor::isTableFile).toList()) {
        Path copy = to.resolve(from.relativize(file));
        try (var in = Files.newInputStream(file)) {
          Files.copy(in, copy); // Unlike a copy by path, does not inherit read-only permissions.
        }
        DurableFiles.force(copy);
      }
    }
    DurableFiles.force(to);
    try {
      return RocksLeaseTable.verifyCopy(to).index();
    } catch (TableException e) {
      warnings.add(from + " is unreadable and was skipped: " + e.getMessage());
      DurableFiles.deleteTree(to);
      return -1;
    }
  }

  private static boolean isTableFile(Path file) {
    return Files.isRegularFile(file) && !file.toString().endsWith(SnapshotFiles.DIGEST);
  }

  /** Replays the log up to its end, or up to the first missing or damaged entry. */
  void replayLog(LogReplay replay) throws IOException {
    long expected =
        Math.max(
            IndexRecord.read(root.resolve(AppliedIndexFile.FILE)),
            IndexRecord.read(root.resolve(FlushedIndexFile.FILE)));
    if (identity.group().isPresent()) {
      Path group = identity.group().get();
      LogTail.forEach(group, replay.index(), replay::offer);
      expected = Math.max(expected, LogTail.lastIndex(group).orElse(0));
    }
    if (expected > replay.index()) {
      warnings.add(
          "the log is damaged or incomplete after entry %s%s; prefer another survivor if there is one"
              .formatted(
                  replay.index(),
                  expected == LogTail.UNKNOWN_END ? "" : ", but once reached entry " + expected));
    }
  }

  @Override
  public void close() throws IOException {
    lock.close();
  }
}
