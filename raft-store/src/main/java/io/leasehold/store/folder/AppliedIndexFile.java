package io.leasehold.store.folder;

import io.leasehold.concurrent.Threads;
import io.leasehold.store.disk.IndexRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@code node.applied}: an entry that this member has applied and has had on its disk. A sector
 * that the disk has lost looks like one that was never written; only what is kept apart from the
 * log tells a damaged one from a torn one (Alagappan et al., Protocol-Aware Recovery for
 * Consensus-Based Storage, section 3.3.3).
 *
 * <p>What is applied is never cut off, so whatever was noted once stays true, and the file need not
 * be forced. It is written on a thread of its own, as the disk may stand still. Safe for many
 * threads.
 */
final class AppliedIndexFile implements AutoCloseable {

  static final String FILE = "node.applied";

  private static final Logger LOG = LoggerFactory.getLogger(AppliedIndexFile.class);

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

  /** Reads a folder's note; one that is missing or damaged says nothing. */
  static AppliedIndexFile open(Path root, String node) throws IOException {
    Path file = root.resolve(FILE);
    return new AppliedIndexFile(file, node, IndexRecord.read(file));
  }

  /** Returns the entry that is noted; 0 when none is. */
  long index() {
    return index;
  }

  /** Has an entry noted soon, unless a later one is. */
  void advanceTo(long entry) {
    if (entry > index) {
      writer.execute(() -> write(Math.max(entry, index)));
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

  /** Notes nothing more, and waits a moment for what is being written. */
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
