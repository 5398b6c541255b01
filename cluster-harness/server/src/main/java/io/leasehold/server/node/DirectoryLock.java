package io.leasehold.server.node;

import io.leasehold.internal.platform.PrivateFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/**
 * Locks a data directory until this process exits. A second process would be rejected by the store,
 * but only after writing to the first one's diagnostic log.
 */
final class DirectoryLock {

  /**
   * The lock file's name. It differs from the store's {@code node.lock}, which may be in the same
   * directory.
   */
  private static final String FILE = NodeLog.FILE + ".lock";

  private static @Nullable FileLock lock;

  private DirectoryLock() {}

  /**
   * Tries to lock a directory, creating it if needed.
   *
   * @return false if another process holds the lock
   * @throws IOException if the directory is not writable
   */
  static synchronized boolean tryLock(Path directory) throws IOException {
    PrivateFiles.createDirectory(directory);
    FileChannel file =
        FileChannel.open(
            directory.resolve(FILE), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    lock = file.tryLock();
    if (lock == null) {
      file.close();
    }
    return lock != null;
  }
}
