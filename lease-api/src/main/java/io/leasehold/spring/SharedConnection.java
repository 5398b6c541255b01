package io.leasehold.spring;

import static java.util.Objects.requireNonNull;

import java.sql.Connection;
import javax.sql.DataSource;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * The connection of this thread's transaction, and the holder through which the work shares it.
 *
 * @param belongsToJpa whether the manager is JPA's or Hibernate's instead of JDBC's
 */
record SharedConnection(Connection connection, ConnectionHolder holder, boolean belongsToJpa) {

  /**
   * Replaces the holder of JPA's manager, which does not say that it is in a transaction. A JDBC
   * manager of the same data source would then commit or roll back in the middle of the work.
   */
  static SharedConnection share(DataSource dataSource, Connection connection) {
    var bound =
        (ConnectionHolder)
            requireNonNull(TransactionSynchronizationManager.getResource(dataSource));
    if (bound.isSynchronizedWithTransaction()) {
      return new SharedConnection(connection, bound, false);
    }
    ConnectionHolder joinable = new JoinableHolder(bound);
    TransactionSynchronizationManager.unbindResource(dataSource);
    TransactionSynchronizationManager.bindResource(dataSource, joinable); // The manager unbinds it.
    return new SharedConnection(connection, joinable, true);
  }

  /** Keeps the handle, because Hibernate may supply another connection after the commit. */
  private static final class JoinableHolder extends ConnectionHolder {

    JoinableHolder(ConnectionHolder original) {
      super(requireNonNull(original.getConnectionHandle()));
      setTransactionActive(true);
      setSynchronizedWithTransaction(true);
      if (original.hasTimeout()) {
        setTimeoutInMillis(original.getTimeToLiveInMillis());
      }
    }
  }
}
