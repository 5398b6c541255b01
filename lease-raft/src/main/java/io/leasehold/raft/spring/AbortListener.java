package io.leasehold.raft.spring;

import io.leasehold.internal.jpa.JpaCommit;
import io.leasehold.internal.jpa.JtaCommit;
import io.leasehold.internal.singleton.AbortWatch;
import io.leasehold.store.logging.QueuedLogger;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.jta.JtaTransactionManager;
import org.springframework.transaction.support.ResourceTransactionManager;

/**
 * Fails the commit of a manager's transaction that was open when its task was aborted. Unlike a
 * synchronization, a listener sees the wait for a connection, follows all {@code beforeCommit}
 * callbacks, and works with {@code SYNCHRONIZATION_NEVER}. Thread-safe.
 */
final class AbortListener implements TransactionExecutionListener {

  private static final QueuedLogger LOG = QueuedLogger.of(AbortListener.class);

  private final TransactionManager manager;

  /** Weak, because Spring does not report the end of every failed transaction. */
  private final Map<TransactionExecution, Watch> watches =
      Collections.synchronizedMap(new WeakHashMap<>());

  /** One transaction of a task. Only the task's thread uses it. */
  private static final class Watch {
    final AbortWatch task;
    @Nullable RuntimeException rejection;

    Watch(AbortWatch task) {
      this.task = task;
    }

    void requireNoAbort() {
      require(task::requireNoAbort);
    }

    void require(Runnable step) {
      try {
        step.run();
      } catch (RuntimeException failure) {
        rejection = failure;
        // Wrapped, because Spring does not roll back after a TransactionException.
        throw new IllegalStateException("The task's transaction must not commit", failure);
      }
    }
  }

  AbortListener(TransactionManager manager) {
    this.manager = manager;
  }

  @Override
  public void beforeBegin(TransactionExecution transaction) {
    if (transaction.isNewTransaction()) { // A savepoint ends with its transaction.
      AbortWatch.start().ifPresent(task -> watches.put(transaction, new Watch(task)));
    }
  }

  @Override
  public void beforeCommit(TransactionExecution transaction) {
    watchOf(transaction).ifPresent(watch -> check(transaction, watch));
  }

  private void check(TransactionExecution transaction, Watch watch) {
    watch.task.requireNoAbort();
    if (manager instanceof ResourceTransactionManager resources
        && transaction instanceof TransactionStatus status) {
      JpaCommit.of(status, resources.getResourceFactory())
          .ifPresent(jpa -> {
            watch.require(jpa::flushEarly);
            jpa.afterFlush(watch::requireNoAbort);
          });
    } else if (manager instanceof JtaTransactionManager jta) {
      JtaCommit.beforeCompletion(jta, watch::requireNoAbort);
    }
  }

  @Override
  public void afterRollback(TransactionExecution transaction, @Nullable Throwable failure) {
    if (failure == null) {
      watchOf(transaction).ifPresent(AbortListener::report);
    }
  }

  private static void report(Watch watch) {
    watch
        .task
        .abort()
        .ifPresent(abort ->
            LOG.warn(
                "Rolled back a transaction on thread {}, because {}",
                Thread.currentThread().getName(),
                abort));
    if (watch.rejection != null) {
      throw watch.rejection; // Replaces its wrappers: ours, Hibernate's and Spring's.
    }
  }

  /** Keeps the transactions of other threads away from the map's lock. */
  private Optional<Watch> watchOf(TransactionExecution transaction) {
    return AbortWatch.start().flatMap(_ -> Optional.ofNullable(watches.get(transaction)));
  }
}
