package io.leasehold.store.member.storage;

import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.store.member.files.SnapshotNames;
import io.leasehold.store.member.patches.files.LogTail;
import io.leasehold.store.member.storage.table.TableException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/**
 * A log that ends before the newest snapshot, as after a crash during its installation. Ratis would
 * keep the open segment, and reject every entry after the snapshot as a gap.
 */
public final class SupersededLog {

  private static final QueuedLogger LOG = QueuedLogger.of(SupersededLog.class);

  private SupersededLog() {}

  /** Deletes such a log, unless the snapshot is damaged and a recovery may need the log. */
  public static void delete(Path group) throws IOException {
    Map.Entry<Long, Path> newest = SnapshotNames.inGroup(group).lastEntry();
    if (newest == null || LogTail.lastIndex(group).orElse(LogTail.UNKNOWN_END) >= newest.getKey()) {
      return;
    }
    Path snapshot = newest.getValue();
    try {
      SnapshotCheck.verify(
          snapshot, SnapshotNames.parse(String.valueOf(snapshot.getFileName())).orElseThrow());
    } catch (TableException e) {
      LOG.debug("Keeping the log; opening the table reports the snapshot's damage", e);
      return;
    }
    LOG.info("deleting the Raft log, which ends before the snapshot at index {}", newest.getKey());
    LogTail.delete(group);
  }
}
