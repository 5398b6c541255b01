package io.leasehold.store.folder;

import io.leasehold.store.disk.SnapshotNames;
import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.store.rocks.TableException;
import io.leasehold.store.workaround.LogTail;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/**
 * Log segments that the newest snapshot covers, and that a crash has left behind. After a crash
 * during a purge, they precede a gap. After one during the snapshot's installation, the whole log
 * ends before the snapshot: Ratis would keep the open segment, and reject every later entry as a
 * gap.
 */
final class SupersededLog {

  private static final QueuedLogger LOG = QueuedLogger.of(SupersededLog.class);

  private SupersededLog() {}

  /**
   * Deletes such segments. Keeps a whole log if the snapshot is damaged, since a recovery may need
   * it.
   */
  static void delete(Path group) throws IOException {
    Map.Entry<Long, Path> newest = SnapshotNames.inGroup(group).lastEntry();
    if (newest == null) {
      return;
    }
    LogTail.finishPurge(group, newest.getKey());
    if (LogTail.lastIndex(group).orElse(LogTail.UNKNOWN_END) >= newest.getKey()) {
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
