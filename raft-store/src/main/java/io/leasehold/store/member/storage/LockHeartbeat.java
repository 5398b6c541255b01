package io.leasehold.store.member.storage;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.leasehold.internal.concurrent.Threads;
import io.leasehold.store.logging.QueuedLogger;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Shows that a lock file is in use to a process that does not see its lock, as through an NFS mount
 * with {@code nolock}. The owner keeps changing a number in the file, and a starter watches it. An
 * owner that is paused for the whole watch is missed.
 *
 * <p>After a failed or late beat, the owner therefore opens and locks the file again, and gives the
 * directory up unless the number is still its own. Reopening also ends the errors of a file whose
 * lock an NFSv4 server has dropped; see fcntl(2), "Lost locks".
 */
public final class LockHeartbeat implements AutoCloseable {

  private static final QueuedLogger LOG = QueuedLogger.of(LockHeartbeat.class);
  private static final long INTERVAL_MILLIS = 250;
  private static final long WATCH_MILLIS = 3_000;

  /** After this time between two beats, a starter's watch may be about to end. */
  private static final long LATE_NANOS = TimeUnit.MILLISECONDS.toNanos(WATCH_MILLIS * 2 / 3);

  private final Path file;
  private final Locked locked;
  private final long first = new SecureRandom().nextLong();

  /** The latest number that may have reached the file. The numbers count up from the first. */
  private final AtomicLong last = new AtomicLong(first);

  private final CountDownLatch closed = new CountDownLatch(1);

  /** Supplies the channel that holds the lock, because closing any other one would release it. */
  interface Locked {

    /**
     * Returns the channel; empty if another process has taken the directory.
     *
     * @param reopen whether to open and lock the file again first
     */
    Optional<FileChannel> channel(boolean reopen) throws IOException;
  }

  LockHeartbeat(Path file, Locked locked) {
    this.file = file;
    this.locked = locked;
  }

  /**
   * Writes a number, and returns whether it is still there after the watch. Of two processes that
   * start together, the earlier one therefore gives up. This process must not have the file locked.
   */
  boolean claim() throws IOException {
    try (FileChannel channel = FileChannel.open(file, CREATE, WRITE)) {
      write(channel, first);
    }
    return remains(file, bytes(first).array());
  }

  /** Whether another process has written its number into the newly opened file. */
  boolean isOverwritten(FileChannel channel) throws IOException {
    byte[] found = Channels.newInputStream(channel).readNBytes(Long.BYTES);
    return found.length == Long.BYTES // A recreated file is empty.
        && Long.compareUnsigned(ByteBuffer.wrap(found).getLong() - first, last.get() - first) > 0;
  }

  /** Like {@link #claim}, for a file that this process cannot write. */
  public static boolean isSilent(Path file) throws IOException {
    return remains(file, read(file));
  }

  private static boolean remains(Path file, byte[] content) throws IOException {
    try {
      var _ = new CountDownLatch(1).await(WATCH_MILLIS, TimeUnit.MILLISECONDS);
    } catch (InterruptedException _) {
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
    boolean failing = false;
    long previousNanos = System.nanoTime();
    do {
      long nanos = System.nanoTime();
      boolean late = nanos - previousNanos >= LATE_NANOS;
      previousNanos = nanos;
      try {
        Optional<FileChannel> channel = locked.channel(failing || late);
        if (channel.isEmpty()) {
          return;
        }
        write(channel.get(), last.incrementAndGet());
        failing = false;
      } catch (IOException e) {
        if (closed.getCount() > 0 && !failing) {
          LOG.warn(
              "{} cannot be written ({}), and is opened and locked again; check the share",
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
    } catch (InterruptedException _) {
      return false;
    }
  }

  /** Ends the heartbeat, without waiting for a share that may be stalled. */
  @Override
  public void close() {
    closed.countDown();
  }
}
