package io.leasehold.store.member.ratis.patches;

import io.leasehold.store.logging.QueuedLogger;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.DataBlockingQueue;

/**
 * Ends the worker of a closed log, which would otherwise poll its empty queue for up to a second. A
 * worker that has a task is left alone, because an interrupt would abort its write.
 */
public final class LogWorkerStop {

  private static final QueuedLogger LOG = QueuedLogger.of(LogWorkerStop.class);

  private LogWorkerStop() {}

  /** Has no effect on an open log. */
  public static void ifIdle(RaftLog log) {
    try {
      Object worker = RatisNames.LOG_WORKER.get(log);
      ifIdle(
          (ExecutorService) RatisNames.WORKER_EXECUTOR.get(worker),
          (DataBlockingQueue<?>) RatisNames.WORKER_QUEUE.get(worker));
    } catch (ReflectiveOperationException | RuntimeException e) {
      LOG.debug("Cannot wake Ratis' log worker; closing takes up to a second longer", e);
    }
  }

  /**
   * Interrupts the worker if it is waiting for a task and its executor is shut down. Ratis shuts
   * the executor down only after the log has stopped accepting tasks.
   *
   * <p>Does nothing while another thread holds the queue's lock, so call it repeatedly. Waiting
   * could last forever: Ratis allocates after it takes that lock, and keeps it if the heap is full.
   */
  static void ifIdle(ExecutorService worker, DataBlockingQueue<?> tasks)
      throws ReflectiveOperationException {
    ReentrantLock lock = (ReentrantLock) RatisNames.QUEUE_LOCK.get(tasks);
    Condition notEmpty = (Condition) RatisNames.QUEUE_NOT_EMPTY.get(tasks);
    if (!lock.tryLock()) {
      return;
    }
    try {
      if (worker.isShutdown() && lock.hasWaiters(notEmpty)) {
        worker.shutdownNow();
      }
    } finally {
      lock.unlock();
    }
  }
}
