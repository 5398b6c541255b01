package io.leasehold.store.folder;

import io.leasehold.store.disk.Layout;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * That one node at a time uses a folder. Two would write over each other's log, and acknowledged
 * entries would be lost.
 *
 * <p>A lock is as good as its file, and people delete files that look left over. So nobody gets a
 * folder whose log or table is locked, and a node that runs sees to it that its own file is there.
 * Confined to one thread at a time.
 */
final class FolderLock implements AutoCloseable {

  static final String FILE = "node.lock";

  private static final Logger LOG = LoggerFactory.getLogger(FolderLock.class);

  /**
   * Those of this process. Their files must not be opened to find out: to close one again gives up
   * all locks that the process has on it (fcntl).
   */
  private static final Set<Path> TAKEN = ConcurrentHashMap.newKeySet();

  private final Path folder;
  private FileChannel channel;
  private @Nullable Object fileKey;

  private FolderLock(Path folder, FileChannel channel) throws IOException {
    this.folder = folder;
    this.channel = channel;
    this.fileKey = fileKey(folder);
  }

  /**
   * Takes a folder.
   *
   * @return empty if a node uses it
   */
  static Optional<FolderLock> take(Path root) throws IOException {
    Path folder = root.toRealPath();
    if (!TAKEN.add(folder)) {
      return Optional.empty();
    }
    FolderLock taken = null;
    try {
      FileChannel own = lock(folder.resolve(FILE));
      if (own != null) {
        if (isLockedBelow(folder)) {
          own.close();
        } else {
          taken = new FolderLock(folder, own);
        }
      }
    } finally {
      if (taken == null) {
        TAKEN.remove(folder);
      }
    }
    return Optional.ofNullable(taken);
  }

  private static @Nullable FileChannel lock(Path file) throws IOException {
    FileChannel channel =
        FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    FileLock lock = null;
    try {
      lock = channel.tryLock();
    } catch (OverlappingFileLockException e) {
      // Held by this very process; the same as by another one.
    } finally {
      if (lock == null) {
        channel.close();
      }
    }
    return lock == null ? null : channel;
  }

  /** Whether somebody has Ratis' log or the table open. */
  private static boolean isLockedBelow(Path folder) throws IOException {
    List<Path> locks = new ArrayList<>();
    locks.add(Layout.table(folder).resolve("LOCK"));
    Path raft = Layout.raft(folder);
    if (Files.isDirectory(raft)) {
      try (Stream<Path> groups = Files.list(raft)) {
        groups.map(group -> group.resolve("in_use.lock")).forEach(locks::add);
      }
    }
    for (Path each : locks) {
      if (Files.exists(each)) {
        FileChannel free = lock(each);
        if (free == null) {
          return true;
        }
        free.close();
      }
    }
    return false;
  }

  /**
   * Puts the file back if it was deleted.
   *
   * @return false if another process was faster, and uses the folder now
   */
  boolean keep() throws IOException {
    if (fileKey == null || fileKey.equals(fileKey(folder))) {
      return true;
    }
    FileChannel again = lock(folder.resolve(FILE));
    if (again == null) {
      return false;
    }
    channel.close();
    channel = again;
    fileKey = fileKey(folder);
    LOG.warn(
        "{} was deleted while its node was running and has been recreated; it never needs removing, because the lock ends with the process",
        folder.resolve(FILE));
    return true;
  }

  /** What tells a file from another one of its name; null where the system has nothing. */
  private static @Nullable Object fileKey(Path folder) throws IOException {
    Path file = folder.resolve(FILE);
    return Files.exists(file)
        ? Files.readAttributes(file, BasicFileAttributes.class).fileKey()
        : null;
  }

  /** Lets others use the folder; idempotent. */
  @Override
  public void close() {
    if (!channel.isOpen()) {
      return;
    }
    try {
      channel.close();
    } catch (IOException e) {
      throw new IllegalStateException("cannot release the data directory lock", e);
    } finally {
      TAKEN.remove(folder);
    }
  }
}
