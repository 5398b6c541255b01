package io.leasehold.store.member.patches.files;

import io.leasehold.store.StoreStartException;
import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.store.member.files.IndexRecord;
import io.leasehold.store.member.files.Remedies;
import io.leasehold.store.member.files.SnapshotNames;
import io.leasehold.store.member.files.SyncTimes;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.LongSupplier;
import org.apache.ratis.statemachine.StateMachine;

/**
 * {@code node.flushed}: the last log entry that this member may have acknowledged. A member whose
 * log ends earlier must not vote, or it could elect a leader that lacks a committed entry.
 *
 * <p>The index rises after each log sync and before the acknowledgement. That write is not synced:
 * it survives a process crash, and a power failure leaves an older, still valid index. The index is
 * lowered durably before a leader truncates the log. The member's term follows the index in the
 * file. Thread-safe.
 */
public final class FlushedIndexFile implements StateMachine.DataApi, AutoCloseable {

  public static final String FILE = "node.flushed";

  private static final QueuedLogger LOG = QueuedLogger.of(FlushedIndexFile.class);

  private final Path root;

  /** Not a FileChannel, which an interrupt would close. */
  private final RandomAccessFile file;

  private volatile LongSupplier currentTerm = () -> 0;
  private volatile Optional<SyncTimes> syncTimes = Optional.empty();
  private long index;
  private int pendingTruncations;

  public FlushedIndexFile(Path root) throws IOException {
    this.root = root;
    this.index = IndexRecord.read(root.resolve(FILE));
    this.file = new RandomAccessFile(root.resolve(FILE).toFile(), "rw");
  }

  /** Sets the source of the member's term, which must not block. */
  public void useTerm(LongSupplier term) {
    currentTerm = term;
  }

  /** Reports the start and end of each log sync. Call it before the server starts. */
  public void timeSyncs(SyncTimes times) {
    syncTimes = Optional.of(times);
  }

  /**
   * Checks the log before it is repaired or opened, without changing it.
   *
   * @throws StoreStartException if the log has lost entries that had been synced
   */
  public synchronized void requireCompleteLog(Path group) throws IOException {
    if (index == 0 || !Files.exists(VoteFile.in(group))) {
      return; // A missing vote file is reported separately.
    }
    long last = LogTail.contiguousEnd(group, SnapshotNames.newestIndex(group));
    if (last < index && !isSuperseded(group, last)) {
      throw new StoreStartException(
          "the Raft log in %s is damaged: it had entry %s, but entry %s is missing or corrupt: %s"
              .formatted(root, index, last + 1, Remedies.lostState(root)),
          null);
    }
  }

  /**
   * Whether a leader truncated the log during a downgrade to a version that does not update this
   * file. Only a truncation can put an entry of a later term before the recorded index.
   */
  private boolean isSuperseded(Path group, long last) throws IOException {
    long recordedTerm = IndexRecord.read(root.resolve(FILE), 1);
    return recordedTerm > 0
        && LogTail.lastIndex(group).orElse(-1) == last
        && LogTail.lastTerm(group) > recordedTerm;
  }

  @Override
  public CompletableFuture<Void> flush(long lastWritten) {
    syncTimes.ifPresent(SyncTimes::started);
    return new AfterLogWrite(() -> {
      flushed(lastWritten);
      syncTimes.ifPresent(SyncTimes::finished);
    });
  }

  private synchronized void flushed(long lastWritten) {
    if (pendingTruncations > 0) {
      return; // These entries were queued before the truncation, which may remove them.
    }
    try {
      write(lastWritten);
    } catch (IOException e) {
      LOG.debug("Cannot update {} in {}; the previous index remains valid", FILE, root, e);
    }
  }

  @Override
  public synchronized CompletableFuture<Void> truncate(long firstRemoved) {
    try {
      write(Math.min(index, firstRemoved - 1));
      file.getFD().sync();
    } catch (IOException e) {
      return CompletableFuture.failedFuture(e);
    }
    pendingTruncations++;
    return new AfterLogWrite(this::truncated);
  }

  private synchronized void truncated() {
    pendingTruncations--;
  }

  private void write(long newIndex) throws IOException {
    file.seek(0);
    file.write(IndexRecord.encode(newIndex, currentTerm.getAsLong()));
    index = newIndex;
  }

  @Override
  public void close() {
    try {
      file.close();
    } catch (IOException e) {
      LOG.debug("Cannot close {} in {}", FILE, root, e);
    }
  }

  /**
   * Runs an action when it is awaited. Ratis has no callback for a finished log write, but with
   * {@code raft.server.log.statemachine.data.sync=false} its {@code SegmentedRaftLogWorker} calls
   * {@link #get()} once, after the sync or truncation and before it publishes the new flush index.
   */
  private static final class AfterLogWrite extends CompletableFuture<Void> {

    private final Runnable action;

    AfterLogWrite(Runnable action) {
      this.action = action;
      complete(null);
    }

    @Override
    public Void get() throws InterruptedException, ExecutionException {
      action.run();
      return super.get();
    }
  }
}
