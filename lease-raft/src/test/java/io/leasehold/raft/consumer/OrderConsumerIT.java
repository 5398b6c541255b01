package io.leasehold.raft.consumer;

import static io.leasehold.raft.consumer.ConsumerProcesses.IDS;
import static io.leasehold.raft.consumer.OrderDatabase.PARTITIONS;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.fencing.NeedsPostgres;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the manual's consumer by the rows that it writes, while orders keep arriving. */
@NeedsPostgres
final class OrderConsumerIT {

  private ConsumerPage page;
  private OrderDatabase database;
  private ConsumerProcesses consumers;

  @BeforeEach
  void startDatabase(@TempDir Path data, @TempDir Path work) throws Exception {
    page = ConsumerPage.read();
    database = new OrderDatabase(data);
    consumers = new ConsumerProcesses(ConsumerMain.class, work, database.consumerUrl());
    database.createTables(page.tables());
  }

  @AfterEach
  void stop() throws IOException {
    try {
      consumers.close();
    } finally {
      database.close();
    }
  }

  @Test
  void everyOrderIsInvoicedOnceDespitePausesCrashesAndRestarts() throws Exception {
    consumers.deploy(page.consumer());
    commitAfterTheSuccessorHasStarted("n1");

    database.limitIdleTransactions();
    awaitAllWorkers();
    duringBatchOf("n2", () -> consumers.signal("n2", "STOP"));
    awaitAllPartitions("n2 is paused inside a transaction");
    consumers.signal("n2", "CONT");

    awaitAllWorkers();
    pauseBetweenTransactions("n3");
    awaitAllPartitions("n3 is paused between transactions");
    consumers.signal("n3", "CONT");

    awaitAllWorkers();
    duringBatchOf("n1", () -> consumers.kill("n1"));
    awaitAllPartitions("n1 is killed");
    consumers.start("n1");

    for (String id : IDS) {
      awaitAllWorkers();
      consumers.terminate(id);
      consumers.start(id);
    }

    awaitAllWorkers();
    duringBatchOf("n2", database::crashAndRestart);
    awaitAllPartitions("the database has restarted");

    assertThat(repeatedInvoicesAtTheEnd()).isZero();
  }

  @Test
  void checkpointThatIsLoadedBeforeTheFenceRepeatsInvoices() throws Exception {
    String loop = "while (context.checkAlive()) {";
    String unfencedLoad =
        "long checkpoint; try (var c = database.getConnection()) { checkpoint = loadCheckpoint(c, part); }";
    consumers.deploy(
        page.consumer()
            .replace("loadCheckpoint(tx, part)", "checkpoint")
            .replace(loop, loop + unfencedLoad));

    commitAfterTheSuccessorHasStarted("n1");

    assertThat(repeatedInvoicesAtTheEnd()).isPositive();
  }

  /** Needs a database without the idle timeout, which would roll the paused batch back. */
  private void commitAfterTheSuccessorHasStarted(String id) throws Exception {
    awaitAllWorkers();
    duringBatchOf(id, () -> consumers.signal(id, "STOP"));
    String blocksSuccessor =
        "query like 'insert into invoices%' and pid in (select unnest(pg_blocking_pids(pid)) from pg_stat_activity)";
    produceUntil("a successor waits for " + id, () -> database.hasSession(id, blocksSuccessor));
    consumers.signal(id, "CONT");
    awaitAllPartitions(id + " has resumed");
  }

  private interface Fault {
    void inject() throws Exception;
  }

  private void duringBatchOf(String id, Fault fault) throws Exception {
    Connection lock = database.blockBatches();
    try (lock) {
      produceUntil(id + " is in a batch", () -> database.hasSession(id, "wait_event = 'relation'"));
      fault.inject();
    }
  }

  private void pauseBetweenTransactions(String id) {
    await(
        id + " is between transactions",
        () -> {
          consumers.signal(id, "STOP");
          boolean connected = database.hasSession(id, "true");
          if (connected) {
            consumers.signal(id, "CONT");
          }
          return !connected;
        });
  }

  /** Waits until each worker has written its share of one round of new orders. */
  private void awaitAllWorkers() throws SQLException {
    String balancedRounds =
        """
        (select seq
         from (select seq from invoices where seq > %s group by seq, writer having count(*) = %s) shares
         group by seq having count(*) = %s) rounds
        """
            .formatted(database.addOrders(), PARTITIONS / IDS.size(), IDS.size());
    produceUntil("all workers write", () -> database.count(balancedRounds) > 0);
  }

  private void awaitAllPartitions(String situation) throws SQLException {
    String resumed = "checkpoints where seq >= " + database.addOrders();
    produceUntil(
        situation + ", and all partitions advance", () -> database.count(resumed) == PARTITIONS);
  }

  private long repeatedInvoicesAtTheEnd() throws SQLException {
    await("no invoice is missing", () -> database.missingInvoices() == 0);
    IDS.forEach(consumers::kill);
    long repeated = database.repeatedInvoices();
    System.out.println(database.count("orders") + " orders, " + repeated + " repeated invoices");
    return repeated;
  }

  private void produceUntil(String event, Callable<Boolean> condition) {
    await(
        event,
        () -> {
          database.addOrders();
          return condition.call();
        });
  }

  private static void await(String event, Callable<Boolean> condition) {
    long start = System.nanoTime();
    Awaitility.await(event)
        .atMost(Duration.ofMinutes(3))
        .pollInterval(Duration.ofMillis(300))
        .pollInSameThread()
        .until(condition);
    System.out.println("After " + (System.nanoTime() - start) / 1_000_000 + " ms: " + event);
  }
}
