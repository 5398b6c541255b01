package io.leasehold.raft.consumer;

import io.leasehold.fencing.DatabaseServer;
import io.leasehold.fencing.FencingPage;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;

/** The consumer's tables in PostgreSQL, with a producer of orders. Not thread-safe. */
final class OrderDatabase implements AutoCloseable {

  static final int PARTITIONS = 6;

  private final Path directory;
  private DatabaseServer server;
  private long lastOrder;

  OrderDatabase(Path directory) throws IOException {
    this.directory = directory;
    server = DatabaseServer.postgres(directory);
  }

  void createTables(String tables) throws SQLException {
    server.execute(
        "create table fencing (lease varchar(512) primary key, fencing_token bigint not null)");
    server.execute(tables);
    server.execute(
        """
        alter table invoices add writer text default current_setting('application_name');
        create role shop login;
        grant select, insert, update on all tables in schema public to shop;
        """);
  }

  String consumerUrl() {
    return server.url().replace("user=postgres", "user=shop");
  }

  void limitIdleTransactions() throws IOException, SQLException {
    server.execute(FencingPage.postgresTrigger());
  }

  /** Adds five orders to each partition, and returns the number of the last. */
  long addOrders() throws SQLException {
    server.execute(
        "insert into orders select * from generate_series(0, %s) part, generate_series(%s, %s) seq"
            .formatted(PARTITIONS - 1, lastOrder + 1, lastOrder + 5));
    lastOrder += 5;
    return lastOrder;
  }

  /** Blocks every batch at its first invoice, until the returned connection is closed. */
  Connection blockBatches() throws SQLException {
    Connection transaction = server.begin();
    try (var statement = transaction.createStatement()) {
      statement.execute("lock table invoices in share mode");
    }
    return transaction;
  }

  boolean hasSession(String id, String condition) throws SQLException {
    return count("pg_stat_activity where application_name = '" + id + "' and " + condition) > 0;
  }

  long missingInvoices() throws SQLException {
    return count("(select part, seq from orders except select part, seq from invoices) missing");
  }

  long repeatedInvoices() throws SQLException {
    return count("(select part, seq from invoices except all select part, seq from orders) extra");
  }

  long count(String rows) throws SQLException {
    return server.number("select count(*) from " + rows);
  }

  void crashAndRestart() throws IOException {
    server = server.crashAndRestartPostgres(directory);
  }

  @Override
  public void close() {
    server.close();
  }
}
