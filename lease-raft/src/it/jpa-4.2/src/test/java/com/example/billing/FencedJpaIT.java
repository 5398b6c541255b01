package com.example.billing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assertions.fail;

import com.example.support.Postgres;
import com.zaxxer.hikari.HikariDataSource;
import io.leasehold.LeaseProvider;
import io.leasehold.fencing.FencingTable;
import io.leasehold.fencing.StaleTokenException;
import io.leasehold.memory.InMemoryLeases;
import io.leasehold.partition.Partitions;
import io.leasehold.spring.FencedTransactions;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.TransactionTimedOutException;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** {@link FencedTransactions} with Hibernate, HikariCP and a real PostgreSQL. */
final class FencedJpaIT {

  private static final String LEASE = "ledger";

  private static Postgres database;
  private static String migrations;
  private static ConfigurableApplicationContext application;

  private FencedTransactions fenced;
  private InvoiceRepository invoices;
  private Accounts accounts;
  private JdbcTemplate jdbc;
  private PlatformTransactionManager manager;

  @BeforeAll
  static void startAll(@TempDir Path data, @TempDir Path scripts) throws IOException {
    database = Postgres.start(data);
    migrations = Migrations.write(scripts);
    application = start("--spring.jpa.open-in-view=false");
  }

  private static ConfigurableApplicationContext start(String argument) {
    ConfigurableApplicationContext started =
        new SpringApplicationBuilder(BillingApplication.class)
            .initializers((GenericApplicationContext context) ->
                context.registerBean(LeaseProvider.class, InMemoryLeases::create))
            .properties("server.address=127.0.0.1", "server.port=0", "leasehold.id=n1")
            .run(argument, migrations, "--spring.datasource.url=" + database.url());
    started.getBean(Partitions.class).close(); // so that only a test borrows connections
    return started;
  }

  @AfterAll
  static void stopAll() throws IOException {
    if (application != null) {
      application.close();
    }
    if (database != null) {
      database.close();
    }
  }

  @BeforeEach
  void reset() throws SQLException {
    fenced = application.getBean(FencedTransactions.class);
    invoices = application.getBean(InvoiceRepository.class);
    accounts = application.getBean(Accounts.class);
    jdbc = application.getBean(JdbcTemplate.class);
    manager = application.getBean(PlatformTransactionManager.class);
    database.execute("truncate fencing, invoices, accounts; insert into accounts values (1, 0)");
  }

  @AfterEach
  void noConnectionLeaked() {
    var pool = application.getBean(HikariDataSource.class).getHikariPoolMXBean();
    assertThat(pool.getActiveConnections()).isZero();
  }

  @Test
  void repositoriesTemplatesAndTransactionalMethodsCommitTogether() throws SQLException {
    assertThat(fenced.inTransaction(LEASE, 7, this::writeInThreeWays)).isOne();

    assertThat(writes()).isEqualTo(3);
    assertThatThrownBy(() -> fenced.inTransaction(LEASE, 6, this::mustNotRun))
        .isInstanceOf(StaleTokenException.class);
  }

  @Test
  void checkedExceptionAndErrorRollEverythingBack() throws SQLException {
    IOException checked = new IOException();
    Error error = new StackOverflowError();

    assertThat(failureAfterWriting(() -> raise(checked))).isSameAs(checked);
    assertThat(failureAfterWriting(() -> raise(error))).isSameAs(error);
    assertThat(writes()).isZero();
  }

  @Test
  void swallowedErrorsAreNotReportedAsSuccess() throws SQLException {
    List<Runnable> failing =
        List.of(
            () -> jdbc.update("insert into accounts values (1, 0)"),
            () -> invoices.save(new Invoice(0, -1)),
            () -> accounts.deposit(404, 1));
    database.execute("alter table invoices add check (seq > 0)");

    for (Runnable statement : failing) {
      assertThat(failureAfterWriting(() -> assertThat(catchThrowable(statement::run)).isNotNull()))
          .hasMessageFindingMatch("ended before its commit|rollback-only");
      assertThat(writes()).isZero();
    }
  }

  @Test
  void failedFlushAtTheCommitRollsEverythingBack() throws SQLException {
    database.execute("alter table accounts add check (balance >= 0)");

    assertThat(failureAfterWriting(() -> accounts.deposit(1, -5)))
        .isInstanceOf(DataAccessException.class);
    assertThat(writes()).isZero();
  }

  @Test
  void transactionExceptionOfACallbackRollsEverythingBack() throws SQLException {
    for (RuntimeException failure :
        List.of(
            new TransactionTimedOutException("late"), new UnexpectedRollbackException("inner"))) {
      TransactionSynchronization failing =
          new TransactionSynchronization() {
            @Override
            public void beforeCommit(boolean readOnly) {
              throw failure;
            }
          };
      Runnable register = () -> TransactionSynchronizationManager.registerSynchronization(failing);

      assertThat(failureAfterWriting(Executors.callable(register))).isSameAs(failure);
      assertThat(writes()).isZero();
    }
  }

  @Test
  void jdbcManagerOfTheSameDataSourceJoins() throws SQLException {
    var inner =
        new TransactionTemplate(new JdbcTransactionManager(application.getBean(DataSource.class)));
    IOException failure = new IOException();
    Callable<?> commitsAndThrows =
        () -> {
          inner.executeWithoutResult(status -> {});
          throw failure;
        };
    Runnable rollsBack = () -> inner.executeWithoutResult(TransactionStatus::setRollbackOnly);

    assertThat(failureAfterWriting(commitsAndThrows)).isSameAs(failure);
    assertThat(failureAfterWriting(Executors.callable(rollsBack)))
        .isInstanceOf(UnexpectedRollbackException.class);
    assertThat(writes()).isZero();
    fenced.inTransaction(LEASE, 7, () -> inner.execute(status -> writeInThreeWays()));
    assertThat(writes()).isEqualTo(3);
  }

  @Test
  void requiresNewIsATransactionOfItsOwn() throws SQLException {
    var own = new TransactionTemplate(manager);
    own.setPropagationBehavior(TransactionTemplate.PROPAGATION_REQUIRES_NEW);
    IOException failure = new IOException();
    Callable<?> rest =
        () -> {
          own.executeWithoutResult(status -> invoices.save(new Invoice(0, 3)));
          jdbc.update("insert into invoices (part, seq) values (0, 4)");
          throw failure;
        };

    assertThat(failureAfterWriting(rest)).isSameAs(failure);
    assertThat(database.numbers("select seq from invoices")).containsExactly(3L);
  }

  @Test
  void openTransactionIsRejected() {
    var outer = new TransactionTemplate(manager);

    assertThatIllegalStateException()
        .isThrownBy(() -> outer.execute(open -> fenced.inTransaction(LEASE, 7, this::mustNotRun)))
        .withMessageContaining("a transaction is already open");
  }

  @Test
  void anotherDataSourceIsRejected() {
    var other = new DriverManagerDataSource(database.url());
    var mismatched = new FencedTransactions(new FencingTable("fencing"), manager, other);

    assertThatIllegalStateException()
        .isThrownBy(() -> mismatched.inTransaction(LEASE, 7, this::mustNotRun))
        .withMessageContaining("does not use the given");
  }

  @Test
  void concurrentDepositsAllCount() throws Exception {
    assertThat(depositHundredTimes(application)).allMatch(response -> response.statusCode() == 200);

    assertThat(database.numbers("select balance from accounts")).containsExactly(100L);
  }

  @Test
  void openInViewIsRejectedWithTheRemedy() throws Exception {
    try (var byDefault = start("--spring.main.banner-mode=off")) {
      assertThat(depositHundredTimes(byDefault))
          .allMatch(response -> response.statusCode() == 500)
          .allMatch(response -> response.body().contains("spring.jpa.open-in-view=false"));
    }

    assertThat(database.numbers("select balance from accounts")).containsExactly(0L);
  }

  private static List<HttpResponse<String>> depositHundredTimes(
      ConfigurableApplicationContext context) throws Exception {
    String port = context.getEnvironment().getProperty("local.server.port");
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/accounts/1/deposit"))
            .POST(HttpRequest.BodyPublishers.noBody())
            .build();
    HttpClient http = HttpClient.newHttpClient();
    Callable<HttpResponse<String>> deposit =
        () -> http.send(request, HttpResponse.BodyHandlers.ofString());
    ExecutorService clients = Executors.newFixedThreadPool(4);
    try {
      List<HttpResponse<String>> responses = new ArrayList<>();
      for (Future<HttpResponse<String>> sent :
          clients.invokeAll(Collections.nCopies(100, deposit))) {
        responses.add(sent.get());
      }
      return responses;
    } finally {
      clients.shutdown();
    }
  }

  private Throwable failureAfterWriting(Callable<?> rest) {
    return catchThrowable(() ->
        fenced.inTransaction(
            LEASE,
            7,
            () -> {
              writeInThreeWays();
              return rest.call();
            }));
  }

  private long writeInThreeWays() {
    invoices.save(new Invoice(0, 1));
    jdbc.update("insert into invoices (part, seq) values (0, 2)");
    return accounts.deposit(1, 1);
  }

  private static long writes() throws SQLException {
    return database
        .numbers("select balance + (select count(*) from invoices) from accounts")
        .get(0);
  }

  private static <X extends Throwable> Object raise(X failure) throws X {
    throw failure;
  }

  private Object mustNotRun() {
    return fail("the work ran");
  }
}
