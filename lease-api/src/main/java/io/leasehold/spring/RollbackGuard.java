package io.leasehold.spring;

import java.sql.Connection;
import java.sql.SQLException;
import org.springframework.jdbc.UncategorizedSQLException;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.DefaultTransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronization;

/**
 * Ends a transaction that a failed commit or rollback left open. Spring restores auto-commit next,
 * which would commit the work of a call that fails.
 */
record RollbackGuard(PlatformTransactionManager manager, Connection connection)
    implements TransactionSynchronization {

  @Override
  public void afterCompletion(int status) {
    try {
      // Hibernate has already restored auto-commit if it ended the transaction.
      if (status != STATUS_COMMITTED && !connection.isClosed() && !connection.getAutoCommit()) {
        connection.rollback();
        // Marks the transaction as rollback-only. Otherwise Hibernate would keep its connection.
        manager.rollback(
            manager.getTransaction(
                new DefaultTransactionDefinition(TransactionDefinition.PROPAGATION_MANDATORY)));
      }
    } catch (SQLException _) {
      abort();
    }
  }

  private void abort() {
    try {
      connection.abort(Runnable::run);
    } catch (SQLException failure) { // Spring logs it, and throws the transaction's own failure.
      throw new UncategorizedSQLException("Cannot end a fenced transaction", null, failure);
    }
  }
}
