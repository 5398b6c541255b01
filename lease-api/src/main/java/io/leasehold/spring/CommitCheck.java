package io.leasehold.spring;

import io.leasehold.fencing.FencingTable;
import io.leasehold.internal.singleton.AbortWatch;
import io.leasehold.internal.text.Quoted;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Optional;
import java.util.Set;
import org.springframework.jdbc.UncategorizedSQLException;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.UnexpectedRollbackException;

/**
 * Decides whether an admitted transaction may commit. Its last statement is a fresh admission.
 *
 * <p>The admitted transaction may have ended unnoticed, in two ways:
 *
 * <ul>
 *   <li>PostgreSQL's driver would report the commit of an aborted transaction as successful, but
 *       the admission fails in it.
 *   <li>After a deadlock, InnoDB runs the later statements in a new transaction, and would commit
 *       only those. That transaction lacks our savepoint.
 * </ul>
 */
record CommitCheck(
    FencingTable fencing,
    String lease,
    long token,
    TransactionStatus transaction,
    SharedConnection shared,
    Optional<AbortWatch> task,
    boolean hasSavepoint) {

  private static final Set<String> INNODB = Set.of("MariaDB", "MySQL");

  /** Marks the transaction that has just been admitted. */
  static CommitCheck begin(
      FencingTable fencing,
      String lease,
      long token,
      TransactionStatus transaction,
      SharedConnection shared,
      Optional<AbortWatch> task) {
    try {
      boolean innoDb = INNODB.contains(shared.connection().getMetaData().getDatabaseProductName());
      if (innoDb) {
        execute(shared.connection(), "savepoint leasehold_fence");
      }
      return new CommitCheck(fencing, lease, token, transaction, shared, task, innoDb);
    } catch (SQLException failure) {
      throw new UncategorizedSQLException(
          "Cannot fence lease " + Quoted.text(lease), null, failure);
    }
  }

  /** Throws unless the transaction may commit. Only the commit may follow. */
  void requireCommittable() {
    if (hasSavepoint) {
      try {
        execute(shared.connection(), "release savepoint leasehold_fence");
      } catch (SQLException failure) {
        throw ended(failure);
      }
    }
    admitAgain();
    task.ifPresent(AbortWatch::requireNoAbort); // The manager need not be a bean of Spring Boot.
  }

  /** Throws if the transaction has been aborted, has a stale token, or must roll back. */
  void admitAgain() {
    try {
      fencing.admit(shared.connection(), lease, token);
    } catch (SQLException failure) {
      throw ended(failure);
    }
    // JPA's manager does not see the mark of a JDBC manager that has joined.
    rejectIfMarked(shared.holder().isRollbackOnly() || transaction.isRollbackOnly());
  }

  void rejectIfMarked(boolean rollbackOnly) {
    if (rollbackOnly) {
      throw new UnexpectedRollbackException(
          "The fenced transaction of lease "
              + Quoted.text(lease)
              + " was marked as rollback-only; let an inner transaction's failure end the work");
    }
  }

  private UncategorizedSQLException ended(SQLException cause) {
    return new UncategorizedSQLException(
        "The fenced transaction of lease "
            + Quoted.text(lease)
            + " ended before its commit; let database errors end the work, run no DDL in it, and"
            + " keep its pauses below the idle limit",
        null,
        cause);
  }

  private static void execute(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }
}
