package io.leasehold.store.member.storage;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.leasehold.internal.concurrent.Threads;
import io.leasehold.store.logging.QueuedLogger;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Shows that a lock file is in use to a process that does not see its lock, as through an NFS mount
 * with {@code nolock}. The owner keeps changing a number in the file, and a starter watches it. An
 * owner that is paused for the whole watch is missed.
 */
public final class LockHeartbeat implements AutoCloseable {

  private static final QueuedLogger LOG = QueuedLogger.of(LockHeartbeat.class);
  private static final long INTERVAL_MILLIS = 250;
  private static final long WATCH_MILLIS = 3_000;

  private final Path file;
  private final Locked locked;
  private final CountDownLatch closed = new CountDownLatch(1);

  /** Supplies the channel that holds the lock, because closing any other one would release it. */
  interface Locked {
    FileChannel channel() throws IOException;
  }

  LockHeartbeat(Path file, Locked locked) {
    this.file = file;
    this.locked = locked;
  }

  /**
   * Writes a number, and returns whether it is still there after the watch. Of two processes that
   * start together, the earlier one therefore gives up. This process must not have the file locked.
   */
  static boolean claim(Path file) throws IOException {
    long number = new SecureRandom().nextLong();
    try (FileChannel channel = FileChannel.open(file, CREATE, WRITE)) {
      write(channel, number);
    }
    return remains(file, bytes(number).array());
  }

  /** Like {@link #claim}, for a file that this process cannot write. */
  public static boolean isSilent(Path file) throws IOException {
    return remains(file, read(file));
  }

  private static boolean remains(Path file, byte[] content) throws IOException {
    try {
      var _ = new CountDownLatch(1).await(WATCH_MILLIS, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while watching " + file);
    }
    return Arrays.equals(content, read(file));
  }

  /** Opens the file each time, because only that makes a share check its cache. */
  private static byte[] read(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return in.readNBytes(Long.BYTES);
    }
  }

  private static void write(FileChannel channel, long number) throws IOException {
    ByteBuffer bytes = bytes(number);
    while (bytes.hasRemaining()) {
      channel.write(bytes, bytes.position());
    }
    channel.force(false);
  }

  private static ByteBuffer bytes(long number) {
    return ByteBuffer.allocate(Long.BYTES).putLong(0, number);
  }

  /** Starts a thread, because the node's timers do not run during a long start or a restore. */
  void start() throws IOException {
    if (!Threads.tryStart(Threads.daemon("leasehold-lock-heartbeat", this::run))) {
      throw new IOException("cannot start a thread; raise the process's thread limit");
    }
  }

  private void run() {
    long number = new SecureRandom().nextLong();
    boolean failing = false;
    do {
      try {
        write(locked.channel(), number++);
        failing = false;
      } catch (IOException e) {
        if (closed.getCount() > 0 && !failing) {
          LOG.warn(
              "{} cannot be written ({}), so a second process could start on this data directory; check the share",
              file,
              e.toString());
          failing = true;
        }
      }
    } while (!awaitClose());
  }

  /** Ignores an interrupt, because the node continues to use the directory. */
  private boolean awaitClose() {
    try {
      return closed.await(INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      return false;
    }
  }

  /** Ends the heartbeat, without waiting for a share that may be stalled. */
  @Override
  public void close() {
    closed.countDown();
  }
}
