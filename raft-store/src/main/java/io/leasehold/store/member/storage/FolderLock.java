package io.leasehold.store.member.storage;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.store.member.files.Layout;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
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
  private final @Nullable LockHeartbeat heartbeat;
  private final AtomicBoolean closed = new AtomicBoolean();
  private volatile @Nullable FileChannel channel;
  private @Nullable Object fileKey;

  /** Permanent, because the other process may have changed any file. */
  private boolean lost;

  private FolderLock(Path folder) {
    this.folder = folder;
    this.heartbeat =
        Volume.isShare(folder) ? new LockHeartbeat(folder.resolve(FILE), this::keptChannel) : null;
  }

  /** Locks a directory; empty if it is in use. Takes 3 s on a share. */
  public static Optional<FolderLock> take(Path root) throws IOException {
    FolderLock lock = new FolderLock(root.toRealPath());
    if (!TAKEN.add(lock.folder)) {
      return Optional.empty();
    }
    boolean taken = false;
    try {
      taken = lock.take();
    } finally {
      if (!taken) {
        lock.close();
      }
    }
    return taken ? Optional.of(lock) : Optional.empty();
  }

  private synchronized boolean take() throws IOException {
    // Try the lock first: SMB rejects a write to a file that another process has locked.
    if (heartbeat != null && (isLocked(folder.resolve(FILE)) || !heartbeat.claim())) {
      return false;
    }
    if (!lockAgain() || isLockedBelow(folder)) {
      return false;
    }
    if (heartbeat != null) {
      heartbeat.start();
    }
    return true;
  }

  private static boolean isLocked(Path file) throws IOException {
    try (FileChannel free = lock(file)) {
      return free == null;
    }
  }

  private static @Nullable FileChannel lock(Path file) throws IOException {
    FileChannel channel = FileChannel.open(file, CREATE, READ, WRITE);
    FileLock lock = null;
    try {
      lock = channel.tryLock();
    } catch (OverlappingFileLockException _) {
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
   * Recreates a deleted lock file, and locks again if the channel has been closed, as by an
   * interrupt.
   *
   * @return false if another process has taken the directory in the meantime
   */
  synchronized boolean keep() throws IOException {
    if (lost || closed.get()) {
      return !lost;
    }
    boolean deleted = fileKey != null && !fileKey.equals(fileKey(folder));
    if (deleted || channel == null || !channel.isOpen()) {
      lost = !lockAgain();
    }
    if (deleted && !lost) {
      LOG.warn(
          "{} was deleted while its node was running and has been recreated; it never needs removing, because the lock ends with the process",
          folder.resolve(FILE));
    }
    return !lost;
  }

  /** Opens and locks the file; false if another process has locked it or left its heartbeat. */
  private boolean lockAgain() throws IOException {
    dropChannel(); // first, because closing it would release the new lock
    FileChannel opened = lock(folder.resolve(FILE));
    if (opened == null) {
      return false;
    }
    channel = opened;
    boolean own = false;
    try {
      fileKey = fileKey(folder);
      own = heartbeat == null || !heartbeat.isOverwritten(opened);
      return own;
    } finally {
      if (!own || closed.get()) { // close() does not wait for this method, which a share can stall.
        dropChannel();
      }
    }
  }

  private void dropChannel() {
    try {
      if (channel != null) {
        channel.close();
      }
    } catch (IOException e) {
      LOG.debug("Closing {} failed, as it may after a lost lock", folder.resolve(FILE), e);
    }
  }

  /** The node's own check of the lock does not run during a start. */
  private synchronized Optional<FileChannel> keptChannel(boolean reopen) throws IOException {
    if (reopen) {
      dropChannel();
    }
    return keep() ? Optional.ofNullable(channel) : Optional.empty();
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
    if (heartbeat != null) {
      heartbeat.close();
    }
    if (closed.getAndSet(true)) {
      return;
    }
    dropChannel();
    TAKEN.remove(folder);
  }
}
