package io.leasehold.store.workaround;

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
final class LogWorkerStop {

  private static final QueuedLogger LOG = QueuedLogger.of(LogWorkerStop.class);

  private LogWorkerStop() {}

  /** Has no effect on an open log. */
  static void ifIdle(RaftLog log) {
    try {
      Object worker = RatisInternals.field(log, "fileLogWorker");
      ifIdle(
          (ExecutorService) RatisInternals.field(worker, "workerThreadExecutor"),
          (DataBlockingQueue<?>) RatisInternals.field(worker, "queue"));
    } catch (ReflectiveOperationException | RuntimeException e) {
      LOG.debug("Cannot wake Ratis' log worker; closing takes up to a second longer", e);
    }
  }

  /**
   * Interrupts the worker if it is waiting for a task and its executor is shut down. Ratis shuts
   * the executor down only after the log has stopped accepting tasks.
   */
  static void ifIdle(ExecutorService worker, DataBlockingQueue<?> tasks)
      throws ReflectiveOperationException {
    ReentrantLock lock = (ReentrantLock) RatisInternals.field(tasks, "lock");
    Condition notEmpty = (Condition) RatisInternals.field(tasks, "notEmpty");
    lock.lock();
    try {
      if (worker.isShutdown() && lock.hasWaiters(notEmpty)) {
        worker.shutdownNow();
      }
    } finally {
      lock.unlock();
    }
  }
}
