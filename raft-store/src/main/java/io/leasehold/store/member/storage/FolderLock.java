package io.leasehold.store.member.storage;

import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.store.member.storage.files.Layout;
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
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An exclusive lock on a data directory. Two nodes would overwrite each other's log and lose
 * acknowledged entries.
 *
 * <p>Operators delete lock files that look stale, so locking also fails if the log or table is
 * locked, and a running node recreates its lock file. On a share, whose locks may not reach other
 * mounts, there is also a {@link LockHeartbeat}. Thread-safe.
 */
public final class FolderLock implements AutoCloseable {

  public static final String FILE = "node.lock";

  private static final QueuedLogger LOG = QueuedLogger.of(FolderLock.class);

  /**
   * Directories locked by this process. Their files cannot be probed: closing any descriptor
   * releases all of the process's fcntl locks on that file.
   */
  private static final Set<Path> TAKEN = ConcurrentHashMap.newKeySet();

  private final Path folder;
  private final LockHeartbeat heartbeat;
  private final AtomicBoolean closed = new AtomicBoolean();
  private volatile FileChannel channel;
  private @Nullable Object fileKey;

  private FolderLock(Path folder, FileChannel channel) throws IOException {
    this.folder = folder;
    this.channel = channel;
    this.fileKey = fileKey(folder);
    this.heartbeat = new LockHeartbeat(folder.resolve(FILE), this::keptChannel);
  }

  /** Locks a directory; empty if it is in use. Takes 3 s on a share. */
  public static Optional<FolderLock> take(Path root) throws IOException {
    Path folder = root.toRealPath();
    if (!TAKEN.add(folder)) {
      return Optional.empty();
    }
    FolderLock taken = null;
    try {
      taken = Volume.isShare(folder) ? takeOnShare(folder) : takeFiles(folder);
    } finally {
      if (taken == null) {
        TAKEN.remove(folder);
      }
    }
    return Optional.ofNullable(taken);
  }

  private static @Nullable FolderLock takeFiles(Path folder) throws IOException {
    FileChannel own = lock(folder.resolve(FILE));
    FolderLock taken = null;
    try {
      if (own != null && !isLockedBelow(folder)) {
        taken = new FolderLock(folder, own);
      }
      return taken;
    } finally {
      if (own != null && taken == null) {
        own.close();
      }
    }
  }

  private static @Nullable FolderLock takeOnShare(Path folder) throws IOException {
    // Try the lock first: SMB rejects a write to a file that another process has locked.
    if (isLocked(folder.resolve(FILE)) || !LockHeartbeat.claim(folder.resolve(FILE))) {
      return null;
    }
    FolderLock taken = takeFiles(folder);
    if (taken != null) {
      try {
        taken.heartbeat.start();
      } catch (IOException e) {
        taken.channel.close();
        throw e;
      }
    }
    return taken;
  }

  private static boolean isLocked(Path file) throws IOException {
    try (FileChannel free = lock(file)) {
      return free == null;
    }
  }

  private static @Nullable FileChannel lock(Path file) throws IOException {
    FileChannel channel =
        FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    FileLock lock = null;
    try {
      lock = channel.tryLock();
    } catch (OverlappingFileLockException e) {
      // Held by this process, so also in use.
    } catch (IOException e) {
      throw new Volume.UnsupportedException(file.resolveSibling(".").normalize(), "lock a file", e);
    } finally {
      if (lock == null) {
        channel.close();
      }
    }
    return lock == null ? null : channel;
  }

  /** Whether the Raft log or the table is locked. */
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
      if (Files.exists(each) && isLocked(each)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Recreates a deleted lock file, and locks again if an interrupt has closed the channel.
   *
   * @return false if another process has locked the directory in the meantime
   */
  synchronized boolean keep() throws IOException {
    boolean deleted = fileKey != null && !fileKey.equals(fileKey(folder));
    if (closed.get() || (!deleted && channel.isOpen())) {
      return true;
    }
    FileChannel again = lock(folder.resolve(FILE));
    if (again == null) {
      return false;
    }
    channel.close();
    channel = again;
    if (closed.get()) { // close() does not wait for this method, which a share can stall.
      again.close();
    } else if (deleted) {
      fileKey = fileKey(folder);
      LOG.warn(
          "{} was deleted while its node was running and has been recreated; it never needs removing, because the lock ends with the process",
          folder.resolve(FILE));
    }
    return true;
  }

  /** The node's own check of the lock does not run during a start. */
  private FileChannel keptChannel() throws IOException {
    if (!keep()) {
      throw new IOException("another process has locked it");
    }
    return channel;
  }

  /** Returns the lock file's identity, such as its inode; null if unavailable. */
  private static @Nullable Object fileKey(Path folder) throws IOException {
    Path file = folder.resolve(FILE);
    return Files.exists(file)
        ? Files.readAttributes(file, BasicFileAttributes.class).fileKey()
        : null;
  }

  /** Releases the lock; idempotent. */
  @Override
  public void close() {
    heartbeat.close();
    if (closed.getAndSet(true)) {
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
