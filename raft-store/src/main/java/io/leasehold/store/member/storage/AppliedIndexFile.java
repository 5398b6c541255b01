package io.leasehold.store.member.storage;

import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.store.member.files.IndexRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * {@code node.applied}: an entry that this member has applied and flushed. A lost sector looks like
 * one that was never written, so only a record outside the log distinguishes corruption from a torn
 * write (Alagappan et al., Protocol-Aware Recovery for Consensus-Based Storage, section 3.3.3).
 *
 * <p>Applied entries are never truncated, so an old value stays valid and the file needs no sync.
 * One thread writes the index, and any may read it.
 */
public final class AppliedIndexFile {

  public static final String FILE = "node.applied";

  private static final QueuedLogger LOG = QueuedLogger.of(AppliedIndexFile.class);

  private final Path file;
  private volatile long index;

  private AppliedIndexFile(Path file, long index) {
    this.file = file;
    this.index = index;
  }

  /** Reads the file, ignoring it if it is missing or damaged. */
  static AppliedIndexFile open(Path root) throws IOException {
    Path file = root.resolve(FILE);
    return new AppliedIndexFile(file, IndexRecord.read(file));
  }

  /** Returns the recorded index, or 0. */
  long index() {
    return index;
  }

  /** Records an index, unless a later one is recorded. */
  void advanceTo(long entry) {
    if (entry <= index) {
      return;
    }
    byte[] bytes = IndexRecord.encode(entry);
    try {
      Files.write(file, bytes, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
      index = entry;
    } catch (IOException e) {
      LOG.debug("Cannot write {}; the previous index remains valid", file, e);
    }
  }
}
