package io.leasehold.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.fencing.FencingTable;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Spring's JDBC stack on a real database. Fails a test that leaks a connection. */
public abstract class FencedTransactionsFixture {

  static final String LEASE = "printer";

  final FencingTable fencing = new FencingTable("fencing");
  CountingDataSource database;
  JdbcTransactionManager manager;
  JdbcTemplate jdbc;
  FencedTransactions fenced;

  /** Returns the URL of a database with an empty fencing table. */
  protected abstract String url();

  @BeforeEach
  void connect() {
    database = new CountingDataSource(url());
    manager = new JdbcTransactionManager(database);
    jdbc = new JdbcTemplate(database);
    fenced = new FencedTransactions(fencing, manager, database);
    jdbc.execute("drop table if exists pages");
    jdbc.execute("create table pages (page int primary key)");
  }

  @AfterEach
  void nothingLeaked() {
    assertThat(database.openConnections()).isZero();
    assertThat(TransactionSynchronizationManager.getResourceMap()).isEmpty();
    assertThat(TransactionSynchronizationManager.isSynchronizationActive()).isFalse();
  }

  int write(int page) {
    return jdbc.update("insert into pages values (?)", page);
  }

  List<Integer> pages() {
    return jdbc.queryForList("select page from pages order by page", Integer.class);
  }

  void writeWith(TransactionSynchronization callback) {
    fenced.inTransaction(
        LEASE,
        7,
        () -> {
          TransactionSynchronizationManager.registerSynchronization(callback);
          return write(1);
        });
  }

  void writeAndThrow(Throwable failure) throws Exception {
    fenced.inTransaction(
        LEASE,
        7,
        () -> {
          write(1);
          if (failure instanceof Error error) {
            throw error;
          }
          throw (Exception) failure;
        });
  }
}
