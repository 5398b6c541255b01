package io.leasehold.raft.spring;

import io.leasehold.internal.singleton.AbortWatch;
import io.leasehold.store.logging.QueuedLogger;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;

/**
 * Fails the commit of a transaction that was open when its task was aborted. Unlike a
 * synchronization, a listener sees the wait for a connection, follows all {@code beforeCommit}
 * callbacks, and works with {@code SYNCHRONIZATION_NEVER}. Thread-safe.
 */
final class AbortListener implements TransactionExecutionListener {

  private static final QueuedLogger LOG = QueuedLogger.of(AbortListener.class);

  /** Weak, because Spring does not report the end of every failed transaction. */
  private final Map<TransactionExecution, AbortWatch> watches =
      Collections.synchronizedMap(new WeakHashMap<>());

  @Override
  public void beforeBegin(TransactionExecution transaction) {
    if (transaction.isNewTransaction()) { // A savepoint ends with its transaction.
      AbortWatch.start().ifPresent(watch -> watches.put(transaction, watch));
    }
  }

  @Override
  public void beforeCommit(TransactionExecution transaction) {
    watchOf(transaction).ifPresent(AbortWatch::requireNoAbort);
  }

  @Override
  public void afterRollback(TransactionExecution transaction, @Nullable Throwable failure) {
    if (failure == null) {
      watchOf(transaction)
          .flatMap(AbortWatch::abort)
          .ifPresent(abort ->
              LOG.warn(
                  "Rolled back a transaction on thread {}, because {}",
                  Thread.currentThread().getName(),
                  abort));
    }
  }

  /** Keeps the transactions of other threads away from the map's lock. */
  private Optional<AbortWatch> watchOf(TransactionExecution transaction) {
    return AbortWatch.isTaskAborted()
        ? Optional.ofNullable(watches.get(transaction))
        : Optional.empty();
  }
}
