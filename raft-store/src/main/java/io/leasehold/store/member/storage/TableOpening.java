package io.leasehold.store.member.storage;

import io.leasehold.store.StoreStartException;
import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.store.member.files.Remedies;
import io.leasehold.store.member.storage.table.RocksLeaseTable;
import io.leasehold.store.protocol.codec.RowCodec;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Optional;
import org.apache.ratis.server.protocol.TermIndex;

/**
 * Opens the table at startup or after a snapshot installation, restoring it from the newest
 * snapshot if it is missing or older.
 */
public record TableOpening(DataDirectory directory, SnapshotFiles snapshots) {

  private static final QueuedLogger LOG = QueuedLogger.of(TableOpening.class);

  /**
   * Opens the table.
   *
   * @throws StoreStartException if acknowledged entries are missing
   */
  public RocksLeaseTable open() throws IOException {
    Optional<TermIndex> snapshot = snapshots.latest();
    if (snapshot.isEmpty()) {
      directory.logChecks().requireWholeLog();
    }
    boolean missing = !Files.exists(directory.table());
    RocksLeaseTable opened = null;
    if (!missing || snapshot.isEmpty()) {
      opened = RocksLeaseTable.open(directory.table());
      if (snapshot.isPresent() && opened.appliedIndex() < snapshot.get().getIndex()) {
        opened.close();
        opened = null;
      }
    }
    if (opened == null) {
      snapshots.install(directory.table());
      opened = RocksLeaseTable.open(directory.table());
      LOG.info("table restored from the snapshot at index {}", opened.appliedIndex());
    }
    try {
      requireUpToDate(opened, snapshot.map(TermIndex::getIndex).orElse(-1L));
      snapshotOf(opened, snapshot.map(TermIndex::getIndex).orElse(0L));
    } catch (IOException | RuntimeException e) {
      opened.close();
      throw e;
    }
    return opened;
  }

  /**
   * Takes a snapshot if the table is far ahead of the newest one, to avoid replaying log entries
   * that the table already contains.
   */
  private void snapshotOf(RocksLeaseTable opened, long snapshotIndex) throws IOException {
    if (opened.appliedIndex() - snapshotIndex > RocksLeaseTable.ENTRIES_PER_FLUSH) {
      RowCodec.Applied at = opened.checkpoint(snapshots.begin());
      snapshots.publish(TermIndex.valueOf(at.term(), at.index()));
    }
  }

  /**
   * Rejects a table that is behind its snapshot, or a log that lacks applied entries. An incomplete
   * table would grant held leases again.
   */
  private void requireUpToDate(RocksLeaseTable opened, long snapshotIndex) throws IOException {
    if (opened.appliedIndex() < snapshotIndex) {
      throw new StoreStartException(
          "the snapshot of entry %s in %s is damaged (it ends at entry %s): %s"
              .formatted(
                  snapshotIndex,
                  directory.raft(),
                  opened.appliedIndex(),
                  Remedies.lostState(directory.root())),
          null);
    }
    directory.logChecks().requireLogUpTo(opened.appliedIndex(), snapshotIndex);
  }
}
