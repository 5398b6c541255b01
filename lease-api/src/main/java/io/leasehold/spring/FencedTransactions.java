package io.leasehold.spring;

import static java.util.Objects.requireNonNull;

import io.leasehold.fencing.FencingTable;
import io.leasehold.fencing.StaleTokenException;
import io.leasehold.internal.singleton.AbortWatch;
import io.leasehold.internal.text.Quoted;
import java.sql.Connection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionException;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.jta.JtaTransactionObject;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.ResourceHolderSupport;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Runs work in a Spring transaction that a {@link FencingTable} fences. Repositories, {@code
 * JdbcTemplate} and {@code @Transactional} methods join that transaction:
 *
 * <pre>{@code
 * var fenced = new FencedTransactions(new FencingTable("fencing"), manager, dataSource);
 *
 * fenced.runInTransaction("invoices", token, () -> invoices.save(nextInvoice()));
 * }</pre>
 *
 * <p>Whatever leaves the transaction is not fenced: other threads, other data sources, {@code
 * REQUIRES_NEW}, {@code NOT_SUPPORTED} and listeners that run after the commit. Entities and cached
 * values from before the transaction can be stale, including those in a second-level cache.
 *
 * <p>Run no DDL or {@code truncate} in the work: MariaDB, MySQL and H2 commit it immediately, with
 * the earlier writes. Spring does not roll back if a {@code beforeCommit} callback or a flush
 * throws a checked exception, as Kotlin allows.
 *
 * <p>Run no statements or transactional methods in {@code beforeCompletion} callbacks or {@code
 * TransactionExecutionListener}s. Except with Hibernate, they follow the last admission. As in a
 * plain transaction, their failure or rollback-only mark can make the call return with nothing
 * committed, or throw with everything committed. A JPA provider other than Hibernate is flushed
 * before the last admission and again by its commit, so an entity's callback can be repeated.
 *
 * <p>Requires spring-jdbc 6.2 or later, but neither JPA nor Spring Integration. Thread-safe.
 *
 * <p>JTA is not supported; call {@link FencingTable#admit} in the JTA transaction instead. Do not
 * declare a second, local manager for this class: work that uses the JTA manager can leave the
 * fenced transaction, and a former holder could commit it.
 */
public final class FencedTransactions {

  private final FencingTable fencing;
  private final PlatformTransactionManager manager;
  private final DataSource dataSource;
  private final JdbcTemplate jdbc;

  /**
   * Uses no connection until the first transaction.
   *
   * @param manager the manager that the work's repositories and methods use
   * @param dataSource the manager's data source, whose database has the table
   */
  public FencedTransactions(
      FencingTable fencing, PlatformTransactionManager manager, DataSource dataSource) {
    this.fencing = requireNonNull(fencing, "fencing");
    this.manager = requireNonNull(manager, "manager");
    // Spring's managers bind their connection to this proxy's target.
    this.dataSource =
        requireNonNull(
            dataSource instanceof TransactionAwareDataSourceProxy proxy
                ? proxy.getTargetDataSource()
                : dataSource,
            "dataSource");
    this.jdbc = new JdbcTemplate(this.dataSource);
  }

  /**
   * The reads and writes of one fenced transaction.
   *
   * @param <T> the result, which may be null
   * @param <X> a checked exception, if the work throws one
   */
  @FunctionalInterface
  public interface Work<T extends @Nullable Object, X extends Exception> {

    /** Runs on the caller's thread. Let database errors propagate. */
    T run() throws X;
  }

  /**
   * The reads and writes of one fenced transaction that has no result.
   *
   * @param <X> a checked exception, if the work throws one
   */
  @FunctionalInterface
  public interface VoidWork<X extends Exception> {

    /** Runs on the caller's thread. Let database errors propagate. */
    void run() throws X;
  }

  /**
   * Begins a transaction, {@linkplain FencingTable#admit admits} the token, runs the work once, and
   * commits. The work sees everything that former holders have committed. Any exception or {@link
   * Error} rolls the transaction back, and is rethrown.
   *
   * <p>The token is admitted again before the commit: after the work, the {@code beforeCommit}
   * callbacks and JPA's flush. On PostgreSQL, MariaDB and MySQL, the call also fails if one of
   * these swallows an error that ended the transaction.
   *
   * @param lease the name of the lease that issued the token
   * @return the work's result, once it is committed
   * @throws StaleTokenException if a greater token is stored, before or after the work. Nothing is
   *     committed, unless an {@code afterCommit} callback threw it
   * @throws CancellationException if this thread's task lost its lease, timed out or outlasted its
   *     grace during the transaction, unless it has {@code interruptOnCancel(false)}. Nothing is
   *     committed
   * @throws IllegalArgumentException if the token is not positive
   * @throws IllegalStateException if a transaction or a persistence context is already open on this
   *     thread, the manager's transaction is JTA's, does not use the data source or has no
   *     synchronization, or MariaDB's driver has {@code transactionReplay} on; the work is not run
   * @throws DataAccessException if the database fails. <b>The work may have been committed</b> if
   *     the connection failed during the commit, or a callback threw after it. Then retry only work
   *     that can detect this, by a position or a unique operation id in the same transaction
   * @throws TransactionException if the manager cannot begin or commit, with the same doubt, or the
   *     transaction was marked as rollback-only
   * @throws X if the work throws it
   */
  public <T extends @Nullable Object, X extends Exception> T inTransaction(
      String lease, long token, Work<T, X> work) throws X {
    requireNonNull(lease, "lease");
    requireNonNull(work, "work");
    if (TransactionSynchronizationManager.isActualTransactionActive()) {
      throw transactionIsOpen(lease);
    }
    List<ResourceHolderSupport> earlierResources = resourcesOutsideTransactions();
    Optional<AbortWatch> task = AbortWatch.start();
    TransactionStatus transaction = manager.getTransaction(TransactionDefinition.withDefaults());
    T result;
    CheckedCommit commit;
    try {
      requireFenceable(lease, transaction, earlierResources);
      Connection connection = DataSourceUtils.getConnection(dataSource); // The manager releases it.
      TransactionSynchronizationManager.registerSynchronization(
          new RollbackGuard(manager, connection));
      SharedConnection shared = SharedConnection.share(dataSource, connection);
      admit(lease, token);
      CommitCheck check = CommitCheck.begin(fencing, lease, token, transaction, shared, task);
      commit = new CheckedCommit(check);
      result = work.run();
      check.rejectIfMarked(shared.holder().isRollbackOnly());
      TransactionSynchronizationManager.registerSynchronization(commit);
    } catch (Throwable failure) {
      rollBack(transaction, failure);
      throw failure;
    }
    commit.run(manager);
    return result;
  }

  /**
   * Runs work without a result, with the guarantees and exceptions of {@link #inTransaction}.
   *
   * @param lease the name of the lease that issued the token
   * @throws X if the work throws it
   */
  public <X extends Exception> void runInTransaction(String lease, long token, VoidWork<X> work)
      throws X {
    requireNonNull(work, "work");
    inTransaction(
        lease,
        token,
        () -> {
          work.run();
          return token;
        });
  }

  /** The template applies the transaction's timeout, and translates errors. */
  private void admit(String lease, long token) {
    jdbc.execute((Connection connection) -> {
      fencing.admit(connection, lease, token);
      return token;
    });
  }

  private static List<ResourceHolderSupport> resourcesOutsideTransactions() {
    return TransactionSynchronizationManager.getResourceMap().values().stream()
        .filter(ResourceHolderSupport.class::isInstance)
        .map(ResourceHolderSupport.class::cast)
        .filter(resource -> !resource.isSynchronizedWithTransaction())
        .toList();
  }

  private void requireFenceable(
      String lease, TransactionStatus transaction, List<ResourceHolderSupport> earlierResources) {
    if (!transaction.isNewTransaction()) { // Its manager has no synchronization.
      throw transactionIsOpen(lease);
    }
    // A manager marks the persistence context that it reuses, also behind a decorator.
    if (earlierResources.stream().anyMatch(ResourceHolderSupport::isSynchronizedWithTransaction)) {
      throw cannotFence(
          lease,
          "a persistence context is already open on this thread, so its entities can be stale; set"
              + " spring.jpa.open-in-view=false, or close the context before inTransaction");
    }
    if (!TransactionSynchronizationManager.hasResource(dataSource)) {
      if (isJta(transaction)) {
        throw cannotFence(
            lease,
            "%s manages JTA transactions, which FencedTransactions does not support. Do not add a"
                    .formatted(manager.getClass().getName())
                + " second, local manager: the work's JTA transactions would not be fenced, so a"
                + " former holder could commit. Begin each JTA transaction with FencingTable.admit"
                + " instead (docs/fencing.md, JTA)");
      }
      throw cannotFence(
          lease,
          "the transaction of %s does not use the given %s; pass the manager and the DataSource of"
                  .formatted(manager.getClass().getName(), dataSource.getClass().getName())
              + " the database that has the fencing table");
    }
    if (!TransactionSynchronizationManager.isSynchronizationActive()) {
      throw cannotFence(
          lease,
          "the manager has SYNCHRONIZATION_NEVER, so the commit cannot be checked; use its default");
    }
  }

  /** Asks the transaction, because a decorator can hide the manager's class. */
  private static boolean isJta(TransactionStatus transaction) {
    return transaction instanceof DefaultTransactionStatus status
        && status.getTransaction() instanceof JtaTransactionObject;
  }

  private static IllegalStateException transactionIsOpen(String lease) {
    return cannotFence(
        lease,
        "a transaction is already open, so its earlier reads were not fenced; remove @Transactional"
            + " from the callers of inTransaction, including tests, and read inside the work. Make"
            + " an after-commit listener @Async under @EnableAsync, and give a Spring Batch step the"
            + " propagation NOT_SUPPORTED. For a"
            + " second lease, begin the outer work with FencingTable.admit on"
            + " DataSourceUtils.getConnection(dataSource)"
            + " (docs/troubleshooting.md, Work stops or does not start)");
  }

  private static IllegalStateException cannotFence(String lease, String causeAndRemedy) {
    return new IllegalStateException(
        "Cannot fence lease " + Quoted.text(lease) + ": " + causeAndRemedy);
  }

  @SuppressWarnings("ReferenceEquality") // addSuppressed rejects the same instance
  private void rollBack(TransactionStatus transaction, Throwable failure) {
    try {
      manager.rollback(transaction);
    } catch (Throwable rollbackFailure) {
      if (rollbackFailure != failure) {
        failure.addSuppressed(rollbackFailure);
      }
    }
  }
}
