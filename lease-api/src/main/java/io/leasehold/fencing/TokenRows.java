package io.leasehold.fencing;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.util.Optional;

/**
 * The SQL of a {@link FencingTable}, for one transaction.
 *
 * @param table a validated identifier
 */
record TokenRows(Connection transaction, String table) {

  private static final String SERIALIZATION_FAILURE = "40001";

  /** One attempt may lose the race to insert the row; the next one finds it. */
  private static final int ATTEMPTS = 2;

  /**
   * A stored token.
   *
   * @param lease differs from the requested name if the column's collation equates the two
   */
  record Row(String lease, long token) {}

  /**
   * Raises a lease's token to at least the given one.
   *
   * @return the resulting row, which is locked unless its token is greater
   */
  Row raise(String lease, long token) throws SQLException {
    return switch (transaction.getMetaData().getDatabaseProductName()) {
      case "MariaDB", "MySQL" -> upsert(lease, token);
      case "PostgreSQL" -> updateOrInsert(lease, token, " on conflict do nothing");
      default -> updateOrInsert(lease, token, "");
    };
  }

  /**
   * In InnoDB, updating a missing row locks the index gap, and two transactions that then insert
   * into that gap deadlock. A plain select would fix the transaction's snapshot before the previous
   * holder has committed. So the insert comes first.
   */
  private Row upsert(String lease, long token) throws SQLException {
    String keepGreatest =
        " on duplicate key update fencing_token = greatest(fencing_token, values(fencing_token))";
    boolean unusedDriverDependent = insert(lease, token, keepGreatest);
    return select(lease, " for update").orElseThrow(this::rowNotLocked);
  }

  private Row updateOrInsert(String lease, long token, String onConflict) throws SQLException {
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      if (update(lease, token)) {
        return new Row(lease, token);
      }
      Optional<Row> stored = select(lease, "");
      if (stored.isPresent() && stored.get().token() > token) {
        return stored.get();
      }
      if (stored.isEmpty() && insert(lease, token, onConflict)) {
        return new Row(lease, token);
      }
    }
    throw rowNotLocked();
  }

  private boolean update(String lease, long token) throws SQLException {
    String sql =
        "update " + table + " set fencing_token = ? where lease = ? and fencing_token <= ?";
    try (PreparedStatement statement = transaction.prepareStatement(sql)) {
      statement.setLong(1, token);
      statement.setString(2, lease);
      statement.setLong(3, token);
      return statement.executeUpdate() > 0;
    }
  }

  private Optional<Row> select(String lease, String locking) throws SQLException {
    // Read the greatest token, since a table without its primary key can have duplicate rows.
    String sql =
        "select lease, fencing_token from %s where lease = ? order by fencing_token desc%s"
            .formatted(table, locking);
    try (PreparedStatement statement = transaction.prepareStatement(sql)) {
      statement.setString(1, lease);
      try (ResultSet row = statement.executeQuery()) {
        return row.next()
            ? Optional.of(new Row(row.getString(1), row.getLong(2)))
            : Optional.empty();
      }
    }
  }

  private boolean insert(String lease, long token, String onConflict) throws SQLException {
    String sql = "insert into " + table + " (fencing_token, lease) values (?, ?)" + onConflict;
    try (PreparedStatement statement = transaction.prepareStatement(sql)) {
      statement.setLong(1, token);
      statement.setString(2, lease);
      return statement.executeUpdate() > 0;
    }
  }

  private SQLException rowNotLocked() {
    return new SQLTransactionRollbackException(
        "Cannot lock the lease's row in table "
            + table
            + "; retry the transaction, and check that no row is deleted and no name is truncated",
        SERIALIZATION_FAILURE);
  }
}
