package com.example.invoicing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.LeaseSettings;
import io.leasehold.memory.InMemoryCluster;
import io.leasehold.partition.Partitions;
import io.leasehold.time.VirtualTime;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Runs the consumer on H2. Its leases use virtual time, and its tasks use real threads. */
final class OrderConsumerTest {

  private static final String BLOCKED_SESSIONS =
      "select count(*) from information_schema.sessions where blocker_id is not null";

  private final VirtualTime time = new VirtualTime();
  private final InMemoryCluster cluster = InMemoryCluster.onVirtualTime(time);
  private final JdbcDataSource database = new JdbcDataSource();
  private final List<Partitions> workers = new ArrayList<>();
  private Connection connection;

  @BeforeEach
  void createTables() throws SQLException {
    database.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";lock_timeout=60000");
    connection = database.getConnection();
    execute(
        """
        create table fencing (lease varchar(512) primary key, fencing_token bigint not null);
        create table orders (part int, seq bigint, primary key (part, seq));
        create table invoices (part int, seq bigint);
        create table checkpoints (part int primary key, seq bigint not null);
        """);
    addOrders(1, 250);
  }

  @AfterEach
  void stop() throws SQLException {
    workers.forEach(this::stop);
    connection.close();
  }

  private void stop(Partitions worker) {
    advanceUntil(worker.shutdown().toCompletableFuture()::isDone);
  }

  @Test
  void successorContinuesAtTheCheckpoint() throws SQLException {
    Partitions first = start("a");
    assertEachOrderIsInvoicedOnce(250);
    start("b");

    stop(first);
    addOrders(251, 300);

    assertEachOrderIsInvoicedOnce(300);
  }

  @Test
  void runningTaskRedoesTheBatchesThatAFailoverLost() throws SQLException {
    Partitions worker = start("a");
    assertEachOrderIsInvoicedOnce(250);

    connection.setAutoCommit(false);
    execute("select * from fencing for update"); // waits for the task's transaction
    execute("delete from invoices where seq > 100");
    execute("update checkpoints set seq = 100");
    connection.commit();

    assertEachOrderIsInvoicedOnce(250);
    assertThat(worker.statistics().taskStarts()).isOne();
  }

  @Test
  void batchThatAPausedHolderCommitsLateIsNotRepeated() throws SQLException {
    execute("insert into fencing values ('orders/partitions/0', 0)");
    execute("insert into checkpoints values (0, 0)");
    // This lock stops the first holder just before it commits its batch.
    connection.setAutoCommit(false);
    execute("select * from checkpoints for update");
    start("a");
    advanceUntil(() -> number(BLOCKED_SESSIONS) == 1);

    cluster.pause("a");
    start("b");
    advanceUntil(() -> number(BLOCKED_SESSIONS) == 2);
    connection.commit();

    try {
      assertEachOrderIsInvoicedOnce(250);
    } finally {
      cluster.resume("a");
    }
  }

  private Partitions start(String node) {
    var settings = LeaseSettings.of("orders", node, Duration.ofSeconds(10));
    Partitions worker =
        Partitions.builder(cluster.node(node), settings, 1)
            .timer(cluster.timer(node))
            .start(new OrderConsumer(database));
    workers.add(worker);
    return worker;
  }

  private void assertEachOrderIsInvoicedOnce(long orders) throws SQLException {
    advanceUntil(() -> number("select count(distinct seq) from invoices") == orders);
    assertThat(number("select count(*) from invoices")).isEqualTo(orders);
  }

  private void advanceUntil(Callable<Boolean> condition) {
    await()
        .atMost(Duration.ofMinutes(1))
        .dontCatchUncaughtExceptions()
        .pollInSameThread()
        .until(() -> {
          time.advance(Duration.ofSeconds(1));
          return condition.call();
        });
  }

  private void addOrders(int first, int last) throws SQLException {
    execute("insert into orders select 0, x from system_range(" + first + ", " + last + ")");
  }

  private void execute(String sql) throws SQLException {
    try (var statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  private long number(String query) throws SQLException {
    try (var statement = connection.createStatement();
        var row = statement.executeQuery(query)) {
      row.next();
      return row.getLong(1);
    }
  }
}
