package io.leasehold.store.member.patches.files;

import io.leasehold.store.member.patches.RatisNames;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogBase;
import org.jspecify.annotations.Nullable;

/**
 * Reads the log's last entry with a bounded wait. Ratis holds the log's lock while it logs and
 * while it waits for the disk, which would otherwise stop the node's timer and all its timeouts.
 * Safety must not depend on the result, because it may be stale. Thread-safe.
 */
public final class LastLogEntry {

  private static final long WAIT_MILLIS = 20;

  private volatile @Nullable TermIndex known;
  private volatile boolean locked;

  /**
   * Returns the last entry, or the previous result if the log is locked; null for an empty log.
   *
   * @throws IllegalStateException unless the log is open
   */
  public @Nullable TermIndex read(RaftLog log) {
    Lock lock = log instanceof RaftLogBase base ? readLock(base) : null;
    if (lock == null) {
      return log.getLastEntryTermIndex();
    }
    try {
      boolean acquired = lock.tryLock(WAIT_MILLIS, TimeUnit.MILLISECONDS);
      locked = !acquired;
      if (acquired) {
        try {
          known = log.getLastEntryTermIndex();
        } finally {
          lock.unlock();
        }
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    return known;
  }

  /** Whether the latest read found the log locked. */
  public boolean wasLocked() {
    return locked;
  }

  private static @Nullable Lock readLock(RaftLogBase log) {
    try {
      return ((ReadWriteLock) RatisNames.LOG_LOCK.get(log)).readLock();
    } catch (ReflectiveOperationException _) {
      return null; // RatisNames has warned.
    }
  }
}
