package io.leasehold.store.folder;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.leasehold.concurrent.Threads;
import io.leasehold.store.ProposeException;
import io.leasehold.store.codec.RowCodec;
import io.leasehold.store.rocks.RocksLeaseTable;
import io.leasehold.store.rocks.TableException;
import io.leasehold.time.DurationText;
import io.leasehold.time.Timer;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes snapshots of the table and lets go of the log before them, on a thread of its own: entries
 * go on being applied. Ratis would do both on the thread that applies.
 *
 * <p>The log is kept from the last snapshot but one on, so a member that was away for a moment gets
 * what it has missed and not the whole table. Safe for many threads.
 */
public final class SnapshotTaker implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(SnapshotTaker.class);
  private static final Duration LIMIT = Duration.ofSeconds(10);
  private static final long LOOK_MILLIS = 10;

  private final String nodeId;
  private final Supplier<RocksLeaseTable> table;
  private final SnapshotFiles files;
  private final SnapshotSchedule schedule;
  private final Log log;
  private final Failure failure;
  private final Timer timer;
  private final Object lock = new Object();

  @GuardedBy("lock")
  private @Nullable CompletableFuture<Long> underWay;

  @GuardedBy("lock")
  private @Nullable Thread thread;

  @GuardedBy("lock")
  private boolean closed;

  /** That the table itself is damaged; empty while that is not known. */
  private volatile Optional<String> warning = Optional.empty();

  private volatile Optional<String> lastFailure = Optional.empty();

  /**
   * @param table to be copied; may throw while there is none
   * @param files where the copies go
   * @param failure told when none can be taken
   * @param timer ends the waiting of who has asked for one
   */
  public SnapshotTaker(
      String nodeId,
      Supplier<RocksLeaseTable> table,
      SnapshotFiles files,
      SnapshotSchedule schedule,
      Log log,
      Failure failure,
      Timer timer) {
    this.nodeId = nodeId;
    this.table = table;
    this.files = files;
    this.schedule = schedule;
    this.log = log;
    this.failure = failure;
    this.timer = timer;
  }

  /** This member's log, of which a snapshot takes the place. */
  public interface Log {

    /** Returns the last entry of the log that is on disk. */
    long flushedIndex();

    /**
     * Returns the last entry that is known to be everywhere it is on its way to: in the logs of all
     * members that follow this one and answer.
     */
    long sharedIndex();

    /** Drops entries up to here, as far as whole files can be. */
    void purge(long index);
  }

  /** Is told why this member cannot go on. */
  public interface Failure {
    void failed(String what, Throwable cause);
  }

  /** Takes one if it is due, or the last one has been found to be damaged. */
  public void tick() {
    if (schedule.isDue() || (files.isDamaged() && warning.isEmpty())) {
      var unused = take();
    }
  }

  /** What is wrong with the table, and what to do; empty while nothing is known to be. */
  public Optional<String> warning() {
    return warning;
  }

  /** Returns why the latest snapshot failed or is overdue; empty again once one succeeds. */
  public Optional<String> lastFailure() {
    return lastFailure;
  }

  /**
   * Takes one, or joins in the one under way.
   *
   * @return completes with the index of the newest one; fails with {@link ProposeException}
   */
  public CompletableFuture<Long> take() {
    CompletableFuture<Long> taken = new CompletableFuture<>();
    long replacements = files.replacements();
    synchronized (lock) {
      if (underWay != null) {
        return underWay;
      } else if (closed || files.isBeingReplaced()) {
        refuse(taken, "no snapshot can be taken now", null);
        return taken;
      }
      Thread taking =
          Threads.daemon("leasehold-" + nodeId + "-snapshot", () -> take(taken, replacements));
      taking.start();
      underWay = taken;
      thread = taking;
      schedule.begun();
    }
    Timer.Cancellable limit = timer.schedule(LIMIT, () -> overdue(taken));
    var unused = taken.whenComplete((index, e) -> limit.cancel());
    return taken;
  }

  private void overdue(CompletableFuture<Long> taken) {
    String why = "no snapshot was taken within " + DurationText.of(LIMIT);
    synchronized (lock) {
      if (underWay == taken) {
        degrade(why + "; check the disk for stalls or high latency");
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
      boolean unused = end();
      taken.completeExceptionally(e);
    } catch (IOException | RuntimeException | Error e) {
      boolean stopping = end();
      if (stopping || files.replacements() != replacements) {
        lastFailure = Optional.empty();
        LOG.debug("The table was closed or replaced during a snapshot", e);
        refuse(taken, "no snapshot can be taken now", e);
      } else {
        // Ratis would go on, with a log that grows on a disk that fails.
        failure.failed("this member cannot take a snapshot", e);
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
      underWay = null;
      lastFailure = Optional.empty();
    }
  }

  /** Returns whether this has been closed meanwhile. */
  private boolean end() {
    synchronized (lock) {
      underWay = null;
      return closed;
    }
  }

  private long takeNow() throws IOException {
    RocksLeaseTable current = table.get();
    long newest = files.latest().map(TermIndex::getIndex).orElse(0L);
    boolean replaces = files.isDamaged();
    if (replaces || current.appliedIndex() > newest) {
      TermIndex at = replaces && warning.isEmpty() ? copySound(current) : copy(current);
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

  /** A snapshot that cannot be found again never allows the log to be purged. */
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
    RowCodec.Applied at = current.checkpoint(files.begin());
    return TermIndex.valueOf(at.term(), at.index());
  }

  /**
   * A snapshot shares its files with the table, so what has damaged the last one may have damaged
   * both. The table serves as long as nobody needs what is damaged, but cannot be sent to anybody,
   * so that another has to lead. Whether the others can do without this member, only people know.
   */
  private TermIndex copySound(RocksLeaseTable current) throws IOException {
    try {
      TermIndex at = copy(current);
      files.verifyBegun(at);
      return at;
    } catch (TableException e) {
      if (!e.isOfDamage()) {
        throw e;
      }
      String why =
          "the table of this member is damaged (%s) and cannot be sent to other members: if the others form a majority, replace this member (docs/operations.md, A lost disk)"
              .formatted(e.getMessage());
      warning = Optional.of(why);
      LOG.error("node {}: {}", nodeId, why, e);
      throw new ProposeException(why, true, e);
    }
  }

  /**
   * A leader may apply what the others have on disk and it does not. The snapshot must not say that
   * its log has been further than it has.
   */
  private void awaitOnDisk(long index) throws InterruptedIOException {
    synchronized (lock) {
      while (log.flushedIndex() < index) {
        if (closed) {
          throw new InterruptedIOException("the node is closed");
        }
        try {
          lock.wait(LOOK_MILLIS);
        } catch (InterruptedException e) {
          throw new InterruptedIOException("interrupted");
        }
      }
    }
  }

  /** Takes none any more; one that is under way comes to nothing. Does not wait for it. */
  public void stop() {
    synchronized (lock) {
      closed = true;
      lock.notifyAll();
    }
  }

  /** Stops, and waits a while for the end of one that is under way: its disk may stand still. */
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
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
