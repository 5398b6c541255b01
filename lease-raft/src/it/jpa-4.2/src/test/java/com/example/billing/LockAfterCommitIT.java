package com.example.billing;

import static com.example.support.JavaProcess.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.example.support.Manual;
import com.example.support.Postgres;
import io.leasehold.LeaseProvider;
import io.leasehold.fencing.FencingTable;
import io.leasehold.lock.LeaseScope;
import io.leasehold.spring.FencedTransactions;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeoutException;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.event.TransactionalEventListener;

/**
 * Follows the advice on locking after a commit, on PostgreSQL. Each order earns a deposit, and
 * there are more threads than connections.
 */
@ParameterizedClass(name = "JPA: {0}")
@ValueSource(booleans = {false, true})
final class LockAfterCommitIT {

  private static final int ORDERS = 100;
  private static final int THREADS = 8;
  private static final int CONNECTIONS = 2;
  private static final String LEASE = "account/1";

  @AutoClose private static Postgres database;

  @Parameter private boolean jpa;

  private final ExecutorService requests = Executors.newFixedThreadPool(THREADS);
  private ConfigurableApplicationContext application;
  private Bank bank;

  record Ordered(Runnable reaction) {}

  @EnableAsync
  static class Listener {
    @Async
    @TransactionalEventListener
    public void on(Ordered event) {
      event.reaction().run();
    }
  }

  @BeforeAll
  static void createTables(@TempDir Path data) throws IOException, SQLException {
    database = Postgres.start(data);
    database.execute(Manual.fencingTable());
    database.execute(Bank.TABLE);
    database.execute("create table orders (id serial primary key)");
  }

  @BeforeEach
  void start() throws SQLException {
    database.execute("truncate fencing, accounts, orders; insert into accounts values (1, 0)");
    application =
        Bank.application(database, jpa)
            .sources(Listener.class)
            .run(
                "--spring.datasource.hikari.maximum-pool-size=" + CONNECTIONS,
                "--spring.task.execution.pool.core-size=" + THREADS);
    bank = application.getBean(Bank.class);
  }

  @AfterEach
  void stop() {
    requests.close();
    application.close();
  }

  @Test
  void lockAfterTheMethodHasReturnedKeepsEveryDeposit() throws Exception {
    assertAdvised("once the transactional method has returned");

    assertKeepsEveryDeposit(() -> {
      bank.inTransaction(this::order);
      locked(_ -> bank.deposit());
    });
  }

  @Test
  void lockInAnAsyncListenerKeepsEveryDeposit() throws Exception {
    assertAdvised("in an @Async listener under @EnableAsync");

    assertKeepsEveryDeposit(() -> orderWithListener(() -> locked(_ -> bank.deposit())));
  }

  @Test
  void fencedTransactionInAnAsyncListenerKeepsEveryDeposit() throws Exception {
    var fenced =
        new FencedTransactions(
            new FencingTable("fencing"),
            application.getBean(PlatformTransactionManager.class),
            application.getBean(DataSource.class));
    LongConsumer deposit = token -> fenced.runInTransaction(LEASE, token, bank::deposit);
    assertThat(catchThrowable(() -> bank.inTransaction(() -> deposit.accept(1))))
        .hasMessageContaining("after-commit listener @Async under @EnableAsync");

    assertKeepsEveryDeposit(() -> orderWithListener(() -> locked(deposit)));
  }

  private void assertAdvised(String advice) throws IOException {
    assertThat(catchThrowable(() -> bank.inTransaction(() -> locked(_ -> {}))))
        .hasMessageContaining(advice)
        .hasMessageNotContaining("@TransactionalEventListener");
    assertThat(Manual.page("locks.md").replace("`", "")).contains(advice);
  }

  private void assertKeepsEveryDeposit(Runnable request) throws SQLException {
    List<CompletableFuture<Void>> all =
        Stream.generate(() -> CompletableFuture.runAsync(request, requests)).limit(ORDERS).toList();

    all.forEach(one -> assertThat(one).succeedsWithin(TIMEOUT));
    assertThat(database.numbers("select count(*) from orders")).containsExactly((long) ORDERS);
    assertThat(database.numbers("select balance from accounts")).containsExactly((long) ORDERS);
  }

  private void order() {
    application.getBean(JdbcTemplate.class).update("insert into orders default values");
  }

  private void orderWithListener(Runnable reaction) {
    FutureTask<Boolean> handled = new FutureTask<>(reaction, true);
    bank.inTransaction(() -> {
      order();
      application.publishEvent(new Ordered(handled));
    });
    assertThat(handled).succeedsWithin(TIMEOUT);
  }

  private void locked(LongConsumer work) {
    LeaseProvider leases = application.getBean(LeaseProvider.class);
    try (LeaseScope held = LeaseScope.acquire(leases, LEASE, TIMEOUT, TIMEOUT)) {
      work.accept(held.fencingToken());
    } catch (InterruptedException | TimeoutException e) {
      throw new AssertionError(e);
    }
  }
}
