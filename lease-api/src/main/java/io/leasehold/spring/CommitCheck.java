package io.leasehold.spring;

import io.leasehold.fencing.FencingTable;
import io.leasehold.text.Quoted;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Set;
import org.springframework.jdbc.UncategorizedSQLException;
import org.springframework.transaction.support.TransactionSynchronization;

/**
 * Prevents the commit if the admitted transaction has ended, as after an error that the work
 * swallowed.
 *
 * <p>PostgreSQL's driver would report the commit of an aborted transaction as successful, but any
 * statement fails in it. After a deadlock, InnoDB runs the later statements in a new transaction,
 * and would commit only those. That transaction lacks our savepoint.
 */
record CommitCheck(
    FencingTable fencing, Connection connection, String lease, long token, boolean hasSavepoint)
    implements TransactionSynchronization {

  private static final Set<String> INNODB = Set.of("MariaDB", "MySQL");

  /** Marks the transaction that has just been admitted. */
  static CommitCheck begin(FencingTable fencing, Connection connection, String lease, long token) {
    try {
      boolean innoDb = INNODB.contains(connection.getMetaData().getDatabaseProductName());
      if (innoDb) {
        execute(connection, "savepoint leasehold_fence");
      }
      return new CommitCheck(fencing, connection, lease, token, innoDb);
    } catch (SQLException failure) {
      throw new UncategorizedSQLException(
          "Cannot fence lease " + Quoted.text(lease), null, failure);
    }
  }

  @Override
  public void beforeCommit(boolean readOnly) {
    try {
      if (hasSavepoint) {
        execute(connection, "release savepoint leasehold_fence");
      } else {
        fencing.admit(connection, lease, token);
      }
    } catch (SQLException ended) {
      throw new UncategorizedSQLException(
          "The fenced transaction of lease "
              + Quoted.text(lease)
              + " ended before its commit; let database errors end the work, run no DDL in it, and"
              + " keep its pauses below the idle limit",
          null,
          ended);
    }
  }

  private static void execute(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }
}
