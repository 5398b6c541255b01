package com.example.billing;

import static com.example.support.JavaProcess.TIMEOUT;
import static com.example.support.Waits.awaitUntil;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.springframework.transaction.support.TransactionSynchronization.STATUS_COMMITTED;
import static org.springframework.transaction.support.TransactionSynchronization.STATUS_ROLLED_BACK;

import com.example.support.Postgres;
import com.zaxxer.hikari.HikariDataSource;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.singleton.Singleton;
import io.leasehold.singleton.SingletonContext;
import jakarta.persistence.EntityManagerFactory;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import javax.sql.DataSource;
import org.hibernate.SessionFactory;
import org.hibernate.stat.Statistics;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.dao.DataIntegrityViolationException;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.transaction.jta.JtaTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** A task whose update waits for a row lock on PostgreSQL. JPA sends it inside the commit. */
final class CancelledFlushIT {

  private static final LeaseSettings SETTINGS =
      LeaseSettings.of("deposits", "n1", Duration.ofMinutes(2));
  private static final String BLOCKED =
      "select pid from pg_stat_activity where wait_event_type = 'Lock'";
  private static final String IN_TRANSACTION =
      "select pid from pg_stat_activity where state like 'idle in transaction%'";
  private static final long OTHER_SESSIONS_BALANCE = 100;

  @AutoClose private static Postgres database;

  @SuppressWarnings("NullAway.Init") // Each test starts it with its own manager.
  private ConfigurableApplicationContext application;

  @SuppressWarnings("NullAway.Init") // It is a bean of that application.
  private Bank bank;

  private volatile int status;

  enum Manager {
    JDBC,
    JPA,
    HIBERNATE,
    OTHER_PROVIDER,
    NARAYANA,
    ATOMIKOS
  }

  enum Event {
    NONE,
    STOP_WITHIN_GRACE,
    LOSS_WITHOUT_INTERRUPT,
    LOSS,
    END_OF_GRACE,
    TIMEOUT
  }

  static class Hibernate {
    @Bean
    PlatformTransactionManager manager(EntityManagerFactory factory, DataSource source) {
      return Persistence.hibernatesManager(factory, source);
    }
  }

  static class OtherProvider {
    @Bean
    PlatformTransactionManager manager(EntityManagerFactory factory) {
      return Persistence.ofAnotherProvider(factory);
    }
  }

  @BeforeAll
  static void createTable(@TempDir Path data) throws IOException, SQLException {
    database = Postgres.start(data);
    database.execute(Bank.TABLE);
  }

  @AfterEach
  void noConnectionLeaked() throws SQLException {
    try (var ended = application) {
      if (ended.getBean(PlatformTransactionManager.class) instanceof JtaTransactionManager) {
        assertThat(database.numbers(IN_TRANSACTION)).isEmpty();
      } else {
        var pool = ended.getBean(HikariDataSource.class).getHikariPoolMXBean();
        assertThat(pool.getActiveConnections()).isZero();
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void abortDuringTheWaitRollsBack(Manager manager) throws Exception {
    start(manager);

    for (Event event : new Event[] {Event.LOSS, Event.END_OF_GRACE, Event.TIMEOUT}) {
      Optional<Throwable> failure = blockedDuring(event, this::deposit);

      assertThat(balance()).as("after %s", event).isEqualTo(OTHER_SESSIONS_BALANCE);
      assertThat(failure).containsInstanceOf(CancellationException.class);
      assertThat(status).isEqualTo(STATUS_ROLLED_BACK);
    }
  }

  @ParameterizedTest
  @EnumSource
  void taskThatIsNotAbortedCommits(Manager manager) throws Exception {
    start(manager);

    for (Event event :
        new Event[] {Event.NONE, Event.STOP_WITHIN_GRACE, Event.LOSS_WITHOUT_INTERRUPT}) {
      assertThat(blockedDuring(event, this::deposit)).as("after %s", event).isEmpty();

      assertThat(balance()).isOne();
      assertThat(status).isEqualTo(STATUS_COMMITTED);
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"JPA", "OTHER_PROVIDER", "NARAYANA", "ATOMIKOS"})
  void laterTransactionOfTheAbortedTaskCommits(Manager manager) throws Exception {
    start(manager);
    Runnable work =
        () -> {
          assertThat(catchThrowable(this::deposit)).isInstanceOf(CancellationException.class);
          deposit();
        };

    assertThat(blockedDuring(Event.LOSS, work)).isEmpty();

    assertThat(balance()).isEqualTo(OTHER_SESSIONS_BALANCE + 1);
  }

  @ParameterizedTest
  @EnumSource(names = {"JPA", "OTHER_PROVIDER"})
  void failedFlushKeepsItsException(Manager manager) throws Exception {
    start(manager);
    Account duplicate = new Account();
    duplicate.id = 1;
    var entities =
        SharedEntityManagerCreator.createSharedEntityManager(
            application.getBean(EntityManagerFactory.class));

    Optional<Throwable> failure =
        blockedDuring(Event.NONE, () -> bank.inTransaction(() -> entities.persist(duplicate)));

    assertThat(failure).containsInstanceOf(DataIntegrityViolationException.class);
  }

  /** JTA rejects a synchronization for such a transaction. */
  @ParameterizedTest
  @EnumSource(names = {"NARAYANA", "ATOMIKOS"})
  void jtaTransactionThatIsMarkedForRollbackKeepsItsException(Manager manager) throws Exception {
    start(manager);
    Runnable marked =
        () ->
            bank.inTransaction(() -> {
              Runnable failing =
                  () -> {
                    throw new ArithmeticException("planned");
                  };
              assertThat(catchThrowable(() -> bank.inTransaction(failing))).hasMessage("planned");
            });
    Runnable work =
        () -> {
          deposit();
          marked.run();
        };

    assertThat(blockedDuring(Event.NONE, work))
        .containsInstanceOf(UnexpectedRollbackException.class);
  }

  /** A second flush would repeat the update of an entity that is always dirty. */
  @Test
  void hibernateFlushesOnceAlsoBesideAnotherPersistenceContext() throws Exception {
    start(Manager.JPA);
    Statistics statistics =
        application
            .getBean(EntityManagerFactory.class)
            .unwrap(SessionFactory.class)
            .getStatistics();
    statistics.setStatisticsEnabled(true);

    try (var secondPool = new HikariDataSource()) {
      secondPool.setJdbcUrl(database.url());
      try (var second = Persistence.on(secondPool, Map.of())) {
        var outer = new TransactionTemplate(new JpaTransactionManager(second));
        Runnable nested = () -> outer.executeWithoutResult(_ -> deposit());

        assertThat(blockedDuring(Event.NONE, this::deposit)).isEmpty();
        assertThat(blockedDuring(Event.NONE, nested)).isEmpty();
        assertThat(statistics.getFlushCount()).isEqualTo(2);
        assertThat(blockedDuring(Event.LOSS, nested))
            .containsInstanceOf(CancellationException.class);
      }
    }
    assertThat(balance()).isEqualTo(OTHER_SESSIONS_BALANCE);
  }

  private void start(Manager manager) {
    var builder = Bank.application(database, manager != Manager.JDBC);
    application =
        switch (manager) {
          case JDBC, JPA -> builder.run();
          case HIBERNATE -> builder.sources(Hibernate.class).run();
          case OTHER_PROVIDER -> builder.sources(OtherProvider.class).run();
          case NARAYANA -> builder.sources(JtaManagers.Narayana.class).run();
          case ATOMIKOS -> builder.sources(JtaManagers.Atomikos.class).run();
        };
    bank = application.getBean(Bank.class);
  }

  private void deposit() {
    bank.inTransaction(() -> {
      TransactionSynchronizationManager.registerSynchronization(
          new TransactionSynchronization() {
            @Override
            public void afterCompletion(int outcome) {
              status = outcome;
            }
          });
      bank.deposit();
    });
  }

  /** Runs work in a task, while another session locks the account. Returns the work's failure. */
  private Optional<Throwable> blockedDuring(Event event, Runnable work) throws Exception {
    database.execute("truncate accounts; insert into accounts values (1, 0)");
    LeaseProvider leases = application.getBean(LeaseProvider.class);
    Singleton.Builder builder =
        Singleton.builder(leases, SETTINGS.withName(event.name()))
            .shutdownGrace(event == Event.END_OF_GRACE ? Duration.ZERO : TIMEOUT)
            .interruptOnCancel(event != Event.LOSS_WITHOUT_INTERRUPT);
    if (event == Event.TIMEOUT) {
      builder.every(Duration.ofSeconds(1)).timeout(Duration.ofSeconds(2));
    }
    var started = new CompletableFuture<SingletonContext>();
    var ended = new CompletableFuture<Optional<Throwable>>();
    try (Singleton singleton =
            builder.build(context -> {
              if (started.complete(context)) {
                ended.complete(Optional.ofNullable(catchThrowable(work::run)));
              }
            });
        Connection other = DriverManager.getConnection(database.url());
        Statement statement = other.createStatement()) {
      other.setAutoCommit(false);
      statement.execute("update accounts set balance = " + OTHER_SESSIONS_BALANCE);
      singleton.start();
      // On a slow machine, the timeout can precede the update.
      awaitUntil(
          () -> !database.numbers(BLOCKED).isEmpty() || (event == Event.TIMEOUT && ended.isDone()));
      SingletonContext context = started.join();
      switch (event) {
        case LOSS, LOSS_WITHOUT_INTERRUPT -> {
          var _ = leases.inspector().revoke(event.name(), context.fencingToken(), "test");
          awaitUntil(() -> !context.isHeld());
        }
        case STOP_WITHIN_GRACE, END_OF_GRACE -> {
          var _ = singleton.stop();
        }
        case NONE, TIMEOUT -> {}
      }
      awaitUntil(() -> event == Event.NONE || context.isCancelled());
      other.commit();
      assertThat(ended).succeedsWithin(TIMEOUT);
    }
    return ended.join();
  }

  private static long balance() throws SQLException {
    return database.numbers("select balance from accounts").getFirst();
  }
}
