package io.leasehold.store.member.storage;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.leasehold.internal.concurrent.Threads;
import io.leasehold.internal.text.DurationText;
import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.store.member.storage.table.RocksLeaseTable;
import io.leasehold.store.member.storage.table.TableException;
import io.leasehold.store.protocol.FailureTolerance;
import io.leasehold.store.protocol.ProposeException;
import io.leasehold.store.protocol.codec.RowCodec;
import io.leasehold.time.Timer;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;

/**
 * Takes snapshots and purges the log in the background. Ratis would do both on the apply thread.
 *
 * <p>The log is retained from the second-newest snapshot, so a briefly absent member catches up
 * without a snapshot transfer. Thread-safe.
 */
public final class SnapshotTaker implements AutoCloseable {

  private static final QueuedLogger LOG = QueuedLogger.of(SnapshotTaker.class);
  private static final Duration LIMIT = Duration.ofSeconds(10);
  private static final long POLL_MILLIS = 10;

  private final String nodeId;
  private final Supplier<RocksLeaseTable> table;
  private final SnapshotFiles files;
  private final SnapshotSchedule schedule;
  private final Log log;
  private final BiConsumer<String, Throwable> fatal;
  private final Timer timer;
  private final Object lock = new Object();

  @GuardedBy("lock")
  private @Nullable CompletableFuture<Long> inProgress;

  /** Completes when the waiting requests may start their snapshot. */
  @GuardedBy("lock")
  private CompletableFuture<Void> rested = CompletableFuture.completedFuture(null);

  @GuardedBy("lock")
  private @Nullable Thread thread;

  @GuardedBy("lock")
  private boolean closed;

  /** Set while the table itself is known to be corrupt. */
  private volatile Optional<String> warning = Optional.empty();

  private volatile Optional<String> lastFailure = Optional.empty();

  /**
   * @param table may throw while the table is closed
   * @param timer times out callers
   */
  public SnapshotTaker(
      String nodeId,
      Supplier<RocksLeaseTable> table,
      SnapshotFiles files,
      SnapshotSchedule schedule,
      Log log,
      BiConsumer<String, Throwable> fatal,
      Timer timer) {
    this.nodeId = nodeId;
    this.table = table;
    this.files = files;
    this.schedule = schedule;
    this.log = log;
    this.fatal = fatal;
    this.timer = timer;
  }

  public interface Log {

    long flushedIndex();

    /** Returns the last entry that all responsive followers have. */
    long sharedIndex();

    /** Purges whole segments up to an index. */
    void purge(long index);
  }

  /**
   * Takes a snapshot if one is due, the latest is damaged or old ones must be deleted, and reports
   * a damaged table.
   */
  public void tick() {
    if (!isTableDamaged()) {
      warning = Optional.empty(); // The leader's snapshot may have replaced the table.
    }
    // The snapshot thread writes the warning, because choosing its remedy reads the disk.
    if (warning.isEmpty()
        && (schedule.isDue() || files.hasSurplus() || files.isDamaged() || isTableDamaged())) {
      var _ = take();
    }
  }

  private boolean isTableDamaged() {
    try {
      return table.get().damage().isPresent();
    } catch (IllegalStateException notOpenYet) {
      return false;
    }
  }

  /** Returns a warning if the table is known to be corrupt. */
  public Optional<String> warning() {
    return warning;
  }

  /** Returns why the latest snapshot failed or is overdue; empty again once one succeeds. */
  public Optional<String> lastFailure() {
    return lastFailure;
  }

  /**
   * Like {@link #take}, after a rest since the last snapshot. Each one syncs several files and
   * delays the apply thread, so a series of requests would delay renewals.
   */
  public CompletableFuture<Long> request() {
    CompletableFuture<Void> turn;
    synchronized (lock) {
      long restNanos = schedule.restNanos();
      if (rested.isDone() && restNanos > 0 && !closed) {
        CompletableFuture<Void> next = new CompletableFuture<>();
        var _ = timer.schedule(Duration.ofNanos(restNanos), () -> next.complete(null));
        rested = next;
      }
      turn = rested;
    }
    return turn.thenCompose(_ -> take());
  }

  /**
   * Takes a snapshot, or joins the one in progress.
   *
   * @return the index of the newest snapshot; fails with {@link ProposeException}
   */
  public CompletableFuture<Long> take() {
    CompletableFuture<Long> taken = new CompletableFuture<>();
    long replacements = files.replacements();
    synchronized (lock) {
      if (inProgress != null) {
        return inProgress;
      } else if (closed || files.isBeingReplaced()) {
        refuse(taken, "no snapshot can be taken now", null);
        return taken;
      }
      Thread taking =
          Threads.daemon("leasehold-" + nodeId + "-snapshot", () -> take(taken, replacements));
      if (!Threads.tryStart(taking)) {
        refuse(
            taken, "no thread is available for a snapshot; check the process's thread limit", null);
        return taken;
      }
      inProgress = taken;
      thread = taking;
      schedule.begun();
    }
    Timer.Cancellable limit = timer.schedule(LIMIT, () -> overdue(taken));
    var _ = taken.whenComplete((_, _) -> limit.cancel());
    return taken;
  }

  @SuppressWarnings("ReferenceEquality") // Identity is intended.
  private void overdue(CompletableFuture<Long> taken) {
    String why = "no snapshot was taken within " + DurationText.of(LIMIT);
    synchronized (lock) {
      if (inProgress == taken) {
        degrade(
            why
                + "; check the disk for stalls or high latency, and any other RocksDB in this process for long flushes");
      }
    }
    refuse(taken, why, null);
  }

  private void degrade(String why) {
    if (lastFailure.isEmpty()) {
      LOG.warn("node {}: {}", nodeId, why);
    }
    lastFailure = Optional.of(why);
  }

  private void take(CompletableFuture<Long> taken, long replacements) {
    try {
      long index = takeNow();
      endWithoutFailure();
      if (index > 0) {
        taken.complete(index);
      } else {
        refuse(taken, "there is no data to snapshot yet", null);
      }
    } catch (ProposeException e) {
      var _ = end();
      taken.completeExceptionally(e);
    } catch (IOException | RuntimeException | Error e) {
      boolean stopping = end();
      if (stopping || files.replacements() != replacements) {
        lastFailure = Optional.empty();
        LOG.debug("The table was closed or replaced during a snapshot", e);
        refuse(taken, "no snapshot can be taken now", e);
      } else {
        // Stop the node; otherwise the log would keep growing on a failing disk.
        fatal.accept("this member cannot take a snapshot", e);
        refuse(
            taken,
            "this member cannot take a snapshot and is stopping; see its health for the cause and remedy",
            e);
      }
    }
  }

  private static void refuse(CompletableFuture<Long> taken, String why, @Nullable Throwable cause) {
    taken.completeExceptionally(new ProposeException(why, true, cause));
  }

  private void endWithoutFailure() {
    synchronized (lock) {
      inProgress = null;
      lastFailure = Optional.empty();
    }
  }

  /** Clears the snapshot in progress, and returns whether this snapshot taker has been closed. */
  private boolean end() {
    synchronized (lock) {
      inProgress = null;
      return closed;
    }
  }

  private long takeNow() throws IOException {
    RocksLeaseTable current = table.get();
    requireUndamaged(current);
    long newest = files.latest().map(TermIndex::getIndex).orElse(0L);
    boolean replaces = files.isDamaged();
    if (replaces || current.appliedIndex() > newest) {
      TermIndex at = replaces ? copyAndVerify(current) : copy(current);
      awaitOnDisk(at.getIndex());
      if (files.publish(at)) {
        requireListed(at);
        schedule.taken();
        LOG.info("snapshot taken at index {}", at.getIndex());
      }
    }
    files.retain(log.sharedIndex()).ifPresent(log::purge);
    return files.latest().map(TermIndex::getIndex).orElse(0L);
  }

  /** The table still reads deleted files that are open, so stopping would lose their data. */
  private void requireFiles(RocksLeaseTable current) {
    List<Path> missing = current.missingForCheckpoint();
    if (!missing.isEmpty()) {
      String why =
          "no snapshot can be taken, because the table has lost %s, so the log keeps growing: do not restart this member (docs/operations.md, Deleted files)"
              .formatted(missing.getFirst());
      degrade(why);
      throw new ProposeException(why, true, null);
    }
  }

  /** Fails if the snapshot just written cannot be found, since the log could not be purged. */
  private void requireListed(TermIndex at) {
    if (files.latest().map(TermIndex::getIndex).orElse(0L) < at.getIndex()) {
      String why =
          "the snapshot at index "
              + at.getIndex()
              + " was written but cannot be found, so the log keeps growing; check that no other program changes the data directory";
      degrade(why);
      throw new ProposeException(why, true, null);
    }
  }

  private TermIndex copy(RocksLeaseTable current) throws IOException {
    requireFiles(current);
    RowCodec.Applied at = current.checkpoint(files.begin());
    return TermIndex.valueOf(at.term(), at.index());
  }

  /** Copies and verifies the table, which shares files with the damaged snapshot. */
  private TermIndex copyAndVerify(RocksLeaseTable current) throws IOException {
    try {
      TermIndex at = copy(current);
      files.verifyBegun(at);
      return at;
    } catch (TableException e) {
      current.recordDamage(e);
      requireUndamaged(current);
      throw e;
    }
  }

  /**
   * Refuses to snapshot a corrupt table, which would displace the intact snapshots and the log that
   * can rebuild it. The table serves until an entry needs a bad block, but cannot be sent, so
   * another member must lead. The operator decides whether the cluster can spare this member.
   */
  private void requireUndamaged(RocksLeaseTable current) {
    TableException damage = current.damage().orElse(null);
    if (damage == null) {
      return;
    }
    String why =
        "%s (%s): %s"
            .formatted(FailureTolerance.DAMAGED_TABLE, damage.getMessage(), files.tableRemedy());
    if (warning.isEmpty()) {
      LOG.error("node {}: {}", nodeId, why, damage);
    }
    warning = Optional.of(why);
    throw new ProposeException(why, true, damage);
  }

  /**
   * A leader may apply entries that only its followers have flushed. The snapshot must not be ahead
   * of the local log.
   */
  private void awaitOnDisk(long index) throws InterruptedIOException {
    synchronized (lock) {
      while (log.flushedIndex() < index) {
        if (closed) {
          throw new InterruptedIOException("the node is closed");
        }
        try {
          lock.wait(POLL_MILLIS);
        } catch (InterruptedException _) {
          throw new InterruptedIOException("interrupted");
        }
      }
    }
  }

  /** Stops taking snapshots and abandons one in progress, without waiting. */
  public void stop() {
    CompletableFuture<Void> waiting;
    synchronized (lock) {
      closed = true;
      waiting = rested;
      lock.notifyAll();
    }
    waiting.complete(null);
  }

  /** Stops and waits for a snapshot in progress, with a timeout because the disk may stall. */
  @Override
  public void close() {
    stop();
    Thread last;
    synchronized (lock) {
      last = thread;
    }
    if (last != null && last != Thread.currentThread()) {
      try {
        last.join(LIMIT.toMillis());
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
