package io.leasehold.fencing;

import static java.util.Objects.requireNonNull;

import io.leasehold.internal.concurrent.ShutdownSafeLogger;
import io.leasehold.internal.text.Quoted;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * A table with the greatest fencing token of each lease, which fences whole transactions of the
 * same database. Create it with your database's statements in docs/fencing.md, "Creating the
 * table". That page also has the limit on idle transactions, which every database needs.
 *
 * <p><b>Fence before you read.</b> Until your token is stored, a former holder can still commit. So
 * read whatever you will act on inside a fenced transaction, as well as writing there. Read a
 * position in every transaction, because a database's failover can lose the last commits:
 *
 * <pre>{@code
 * fencing.inTransaction(dataSource, "orders", token, tx -> writeBatch(tx, loadCheckpoint(tx)));
 * }</pre>
 *
 * <p>A fenced transaction locks the lease's row until it ends. A concurrent transaction with a
 * smaller token waits, and is rejected if this one commits. A successor waits too, even for a
 * paused holder, so limit idle transactions as in docs/fencing.md. Requires row locks and an
 * isolation level of at least read committed. Thread-safe.
 *
 * <p>A prepared XA transaction escapes the idle limit, and blocks the successor until you resume
 * its holder or restart it with its transaction log. PostgreSQL lists these in {@code
 * pg_prepared_xacts}. Resolving one by hand can leave the other resources with the opposite
 * outcome.
 */
public final class FencingTable {

  private static final Pattern NAME = Pattern.compile("[A-Za-z_][A-Za-z0-9_]*(\\.[A-Za-z0-9_]+)*");
  private static final Pattern REPLAY = Pattern.compile("[?&]transactionReplay=true(&|$)");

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
   * The reads and writes of one fenced transaction.
   *
   * @param <T> the result, which may be null
   * @param <X> a further checked exception, if the work throws one
   */
  @FunctionalInterface
  public interface Work<T extends @Nullable Object, X extends Exception> {

    /**
     * Runs on the caller's thread. Only statements on the given connection are fenced; an injected
     * repository or template uses another one. Do not commit, roll back, close or reconfigure it.
     * Let an {@link SQLException} propagate, because the database may have rolled the earlier
     * statements back.
     */
    T run(Connection transaction) throws SQLException, X;
  }

  /**
   * The reads and writes of one fenced transaction that has no result.
   *
   * @param <X> a further checked exception, if the work throws one
   */
  @FunctionalInterface
  public interface VoidWork<X extends Exception> {

    /** Runs on the caller's thread, under the rules of {@link Work#run}. */
    void run(Connection transaction) throws SQLException, X;
  }

  /**
   * Runs work in a fenced transaction: {@linkplain #admit admits} the token, runs the work once,
   * admits the token again, and commits. The work sees everything that former holders have
   * committed, and after the commit they are rejected, even if the work only read. Any exception or
   * {@link Error} rolls the transaction back, and is rethrown.
   *
   * <p>The connection keeps its isolation level, gets its auto-commit mode back, and is closed. If
   * the rollback fails, the connection is {@linkplain Connection#abort aborted}, so that a pool
   * cannot commit the failed work.
   *
   * @param database must supply a connection without an open transaction. In Spring, use {@link
   *     io.leasehold.spring.FencedTransactions}; in another framework's transaction, {@link #admit}
   * @param lease the name of the lease that issued the token
   * @return the work's result, once it is committed
   * @throws StaleTokenException if a greater token is stored, before or after the work; nothing is
   *     committed
   * @throws IllegalArgumentException if the token is not positive
   * @throws IllegalStateException if MariaDB's driver has {@code transactionReplay} on; the work is
   *     not run
   * @throws SQLException if the database fails. <b>The work may have been committed</b> if the
   *     connection failed during or after the commit. Then retry only work that can detect this, by
   *     a position or a unique operation id in the same transaction. {@link #admit} lists the
   *     errors that are always safe to retry
   * @throws X if the work throws it
   */
  public <T extends @Nullable Object, X extends Exception> T inTransaction(
      DataSource database, String lease, long token, Work<T, X> work) throws SQLException, X {
    requireNonNull(database, "database");
    requireNonNull(lease, "lease");
    requireNonNull(work, "work");
    Tokens.requireValid(token);
    Work<T, X> fenced =
        transaction -> {
          admit(transaction, lease, token);
          T result = work.run(transaction);
          // Fails if the work swallowed an error that aborted the transaction. PostgreSQL's driver
          // would report the commit as successful, although it rolls back.
          admit(transaction, lease, token);
          return result;
        };
    return Transactions.run(database, fenced);
  }

  /**
   * Runs work without a result, with the guarantees and exceptions of {@link #inTransaction}.
   *
   * @param database must supply a connection without an open transaction
   * @param lease the name of the lease that issued the token
   * @throws SQLException if the database fails; <b>the work may have been committed</b>
   * @throws X if the work throws it
   */
  public <X extends Exception> void runInTransaction(
      DataSource database, String lease, long token, VoidWork<X> work) throws SQLException, X {
    requireNonNull(work, "work");
    inTransaction(
        database,
        lease,
        token,
        transaction -> {
          work.run(transaction);
          return token;
        });
  }

  /**
   * Admits a transaction that a framework manages, unless a greater token is stored. Prefer {@link
   * #inTransaction} or, in Spring, {@link io.leasehold.spring.FencedTransactions}.
   *
   * <p>Call it before any other statement, including reads. Under the repeatable read of MariaDB
   * and MySQL, an earlier query of any table fixes a snapshot that can lack the former holder's
   * last commit. A rollback also undoes the admission, so discard what that transaction read.
   * Entities and cached values that were loaded before the admission can be stale.
   *
   * <p>In a JTA transaction, call {@code transaction.createStatement().close()} first, because a
   * pool such as Atomikos' enlists a connection only at its first statement.
   *
   * @param lease the name of the lease that issued the token
   * @throws StaleTokenException if a greater token is stored; roll the transaction back
   * @throws IllegalArgumentException if the token is not positive
   * @throws IllegalStateException if the connection is in auto-commit mode, and so in no
   *     transaction, or MariaDB's driver has {@code transactionReplay} on
   * @throws SQLException if the database fails. Retry the transaction after SQLSTATE 40001 or 40P01
   *     and, on databases other than PostgreSQL, MariaDB and MySQL, after a duplicate key, which
   *     two concurrent first transactions of a lease can cause
   */
  public void admit(Connection transaction, String lease, long token) throws SQLException {
    Tokens.requireValid(token);
    if (transaction.getAutoCommit()) {
      throw new IllegalStateException(
          "fencing needs a transaction, but none is open on this connection, which is in"
              + " auto-commit mode. Without JTA, begin one with FencingTable.inTransaction or, in"
              + " Spring, with FencedTransactions.inTransaction. In a JTA transaction, enlist the"
              + " connection first, with connection.createStatement().close() (docs/fencing.md,"
              + " JTA). @Transactional begins no transaction for a call from its own class. Do not"
              + " change the pool's auto-commit, because nothing would commit");
    }
    rejectReplay(transaction.getMetaData());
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

  /**
   * A replay repeats the statements of a lost session in a new one, and ignores their results. A
   * later admission cannot make up for that, because a framework can still write after it.
   */
  private static void rejectReplay(DatabaseMetaData connection) throws SQLException {
    // This driver builds the URL from its effective options, however they were set and spelled.
    if (connection.getDriverName().startsWith("MariaDB")
        && REPLAY.matcher(connection.getURL()).find()) {
      throw new IllegalStateException(
          "Cannot fence a connection with transactionReplay=true, because MariaDB's driver would"
              + " repeat a former holder's writes after its successor's; remove transactionReplay"
              + " from the JDBC URL and the data source's properties");
    }
  }
}
