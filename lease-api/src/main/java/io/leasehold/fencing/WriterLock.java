package io.leasehold.fencing;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.FileLockInterruptionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Excludes other processes that write a {@link FencedFile}.
 *
 * <p>It polls, because the kernel's deadlock detection for blocking locks treats all threads of a
 * process as one owner, and so fails threads that wait for unrelated files.
 */
final class WriterLock {

  private static final long WRITER_BYTE = 0;

  /** Held by the next writer, so that a process that writes in a loop cannot starve a poller. */
  private static final long TURNSTILE_BYTE = 1;

  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  private WriterLock() {}

  /**
   * Waits for the lock. Closing the channel releases it, which the caller must also do on failure.
   *
   * @throws FileLockInterruptionException if the thread is interrupted; its status stays set
   */
  static void acquire(FileChannel lockFile) throws IOException {
    FileLock turnstile = await(lockFile, TURNSTILE_BYTE);
    FileLock unusedUntilItsFileIsClosed = await(lockFile, WRITER_BYTE);
    turnstile.release();
  }

  private static FileLock await(FileChannel lockFile, long position) throws IOException {
    while (!Thread.currentThread().isInterrupted()) {
      FileLock lock = lockFile.tryLock(position, 1, false);
      if (lock != null) {
        return lock;
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
    throw new FileLockInterruptionException();
  }
}
