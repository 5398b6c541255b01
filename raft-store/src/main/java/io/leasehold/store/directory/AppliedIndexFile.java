package io.leasehold.store.directory;

import io.leasehold.concurrent.Threads;
import io.leasehold.store.disk.IndexRecord;
import io.leasehold.store.logging.QueuedLogger;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * {@code node.applied}: an entry that this member has applied and flushed. A lost sector looks like
 * one that was never written, so only a record outside the log distinguishes corruption from a torn
 * write (Alagappan et al., Protocol-Aware Recovery for Consensus-Based Storage, section 3.3.3).
 *
 * <p>Applied entries are never truncated, so an old value stays valid and the file needs no sync.
 * It is written on its own thread because the disk may stall. Thread-safe.
 */
final class AppliedIndexFile implements AutoCloseable {

  static final String FILE = "node.applied";

  private static final QueuedLogger LOG = QueuedLogger.of(AppliedIndexFile.class);

  private final Path file;
  private final ExecutorService writer;
  private volatile long index;

  private AppliedIndexFile(Path file, String node, long index) {
    this.file = file;
    this.index = index;
    this.writer =
        new ThreadPoolExecutor(
            0,
            1,
            1,
            TimeUnit.MINUTES,
            new ArrayBlockingQueue<>(1),
            Threads.daemons("leasehold-" + node + "-note"),
            new ThreadPoolExecutor.DiscardOldestPolicy());
  }

  /** Reads the file, ignoring it if it is missing or damaged. */
  static AppliedIndexFile open(Path root, String node) throws IOException {
    Path file = root.resolve(FILE);
    return new AppliedIndexFile(file, node, IndexRecord.read(file));
  }

  /** Returns the recorded index, or 0. */
  long index() {
    return index;
  }

  /** Records an index asynchronously, unless a later one is recorded. */
  void advanceTo(long entry) {
    if (entry > index) {
      try {
        writer.execute(() -> write(Math.max(entry, index)));
      } catch (OutOfMemoryError e) {
        if (!Threads.isShortage(e)) { // The next call retries.
          throw e;
        }
      }
    }
  }

  private void write(long entry) {
    byte[] bytes = IndexRecord.encode(entry);
    try {
      Files.write(file, bytes, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
      index = entry;
    } catch (IOException e) {
      LOG.debug("Cannot write {}; the previous index remains valid", file, e);
    }
  }

  /** Stops recording and waits briefly for a pending write. */
  @Override
  public void close() {
    writer.shutdown();
    try {
      boolean unused = writer.awaitTermination(1, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
