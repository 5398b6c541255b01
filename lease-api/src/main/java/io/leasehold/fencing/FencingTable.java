package io.leasehold.fencing;

import static java.util.Objects.requireNonNull;

import io.leasehold.concurrent.ShutdownSafeLogger;
import io.leasehold.text.Quoted;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;

/**
 * A table with the greatest fencing token of each lease, which fences whole transactions of the
 * same database:
 *
 * <pre>{@code
 * create table fencing (lease varchar(512) primary key, fencing_token bigint not null)
 * }</pre>
 *
 * <p>On MariaDB, declare the column as {@code varchar(512) character set utf8mb4 collate
 * utf8mb4_nopad_bin}. With the default collation, names that differ only in case, accents or
 * trailing spaces share a row, so valid tokens can be rejected; a warning reports this.
 *
 * <pre>{@code
 * connection.setAutoCommit(false);
 * fencing.admit(connection, "printer", token); // before any other statement
 * … // writes
 * connection.commit();
 * }</pre>
 *
 * <p>{@link #admit} locks the lease's row until the transaction ends. A concurrent transaction with
 * a smaller token waits, and is rejected if this one commits. Requires row locks and an isolation
 * level of at least read committed. Thread-safe.
 */
public final class FencingTable {

  private static final Pattern NAME = Pattern.compile("[A-Za-z_][A-Za-z0-9_]*(\\.[A-Za-z0-9_]+)*");

  private static final System.Logger LOGGER = ShutdownSafeLogger.of(FencingTable.class);

  private final String table;
  private final AtomicBoolean warnedOfCollation = new AtomicBoolean();

  /**
   * Uses an existing table.
   *
   * @param table the table name, optionally schema-qualified
   * @throws IllegalArgumentException unless the name consists of letters, digits and underscores
   */
  public FencingTable(String table) {
    if (!NAME.matcher(requireNonNull(table, "table")).matches()) {
      throw new IllegalArgumentException(
          "invalid table name: " + table + "; use only letters, digits and underscores");
    }
    this.table = table;
  }

  /**
   * Admits a transaction unless a greater token is stored. Call it first in the transaction.
   *
   * @param lease the name of the lease that issued the token
   * @throws StaleTokenException if a greater token is stored; roll the transaction back
   * @throws IllegalArgumentException if the token is not positive
   * @throws IllegalStateException if auto-commit is on, since later writes would not be atomic with
   *     the check
   * @throws SQLException if the database fails. Retry the transaction after SQLSTATE 40001 and, on
   *     databases other than PostgreSQL and MariaDB, after a duplicate key, which two concurrent
   *     first transactions of a lease can cause
   */
  public void admit(Connection transaction, String lease, long token) throws SQLException {
    Tokens.requireValid(token);
    if (transaction.getAutoCommit()) {
      throw new IllegalStateException("fencing needs a transaction: switch auto-commit off");
    }
    TokenRows.Row row = new TokenRows(transaction, table).raise(lease, token);
    if (!row.lease().equals(lease) && !warnedOfCollation.getAndSet(true)) {
      LOGGER.log(
          System.Logger.Level.WARNING,
          ("Leases %s and %s share a row of table %s, so valid tokens can be rejected; give column"
                  + " lease a binary collation (MariaDB: utf8mb4_nopad_bin), see docs/fencing.md")
              .formatted(Quoted.text(lease), Quoted.text(row.lease()), table));
    }
    Tokens.refuseStale(token, row.token());
  }
}
