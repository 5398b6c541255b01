package com.example.billing;

import static com.example.support.Waits.awaitUntil;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.example.support.Manual;
import com.example.support.Postgres;
import com.zaxxer.hikari.HikariDataSource;
import io.leasehold.fencing.FencingTable;
import io.leasehold.spring.FencedTransactions;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.RollbackException;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.hibernate.FlushMode;
import org.hibernate.Interceptor;
import org.hibernate.Session;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.TransactionSystemException;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** The flush and commit of {@link FencedTransactions}, with Hibernate and a real PostgreSQL. */
final class JpaCommitIT {

  private static final String LEASE = "ledger";

  @AutoClose private static Postgres database;

  private final FencingTable fencing = new FencingTable("fencing");
  private final HikariDataSource pool = new HikariDataSource();
  private final JdbcTemplate jdbc = new JdbcTemplate(pool);
  private EntityManagerFactory factory;
  private EntityManager entities;
  private JpaTransactionManager manager;
  private FencedTransactions fenced;
  private Runnable afterFlush = () -> {};

  @BeforeAll
  static void startDatabase(@TempDir Path data) throws IOException, SQLException {
    database = Postgres.start(data);
    database.execute(Manual.fencingTable());
    database.execute("create table accounts (id bigint primary key, balance bigint not null)");
  }

  @BeforeEach
  void connect() throws SQLException {
    database.execute("truncate fencing, accounts; insert into accounts values (1, 0)");
    pool.setJdbcUrl(database.url());
    openPersistence("DELAYED_ACQUISITION_AND_HOLD");
  }

  private void openPersistence(String connectionHandling) {
    Interceptor listener =
        new Interceptor() {
          @Override
          public void postFlush(Iterator<Object> flushed) {
            afterFlush.run();
          }
        };
    factory =
        Persistence.on(
            pool,
            Map.of(
                "hibernate.connection.handling_mode", connectionHandling,
                "hibernate.session_factory.interceptor", listener));
    entities = SharedEntityManagerCreator.createSharedEntityManager(factory);
    manager = new JpaTransactionManager(factory);
    fenced = new FencedTransactions(fencing, manager, pool);
  }

  @AfterEach
  void noConnectionLeaked() {
    try (pool) {
      assertThat(pool.getHikariPoolMXBean().getActiveConnections()).isZero();
      factory.close();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void errorThatAFlushListenerSwallowsIsNotReportedAsSuccess(boolean hibernate)
      throws SQLException {
    if (!hibernate) {
      fenced = new FencedTransactions(fencing, Persistence.ofAnotherProvider(factory), pool);
    }
    afterFlush = () -> assertThat(catchThrowable(() -> jdbc.execute("select 1/0"))).isNotNull();

    assertThatThrownBy(() -> fenced.inTransaction(LEASE, 7, this::deposit))
        .hasMessageContaining("ended before its commit")
        .hasNoSuppressedExceptions();
    assertThat(balance()).isZero();
  }

  @Test
  void rollbackMarkOfAFlushListenerCommitsNothing() throws SQLException {
    afterFlush = this::markThroughJdbcManager;

    assertThatThrownBy(() -> fenced.inTransaction(LEASE, 7, this::deposit))
        .isInstanceOf(UnexpectedRollbackException.class);
    assertThat(balance()).isZero();
  }

  @Test
  void rollbackMarkOfACallbackCommitsNothing() throws SQLException {
    TransactionSynchronization marking =
        new TransactionSynchronization() {
          @Override
          public void beforeCommit(boolean readOnly) {
            markThroughJdbcManager();
          }
        };

    assertThatThrownBy(() -> depositWith(marking)).isInstanceOf(UnexpectedRollbackException.class);
    assertThat(balance()).isZero();
  }

  /** Hibernate would roll back silently, and its manager would report a commit. */
  @Test
  void swallowedFailureUnderHibernatesManagerIsNotReportedAsSuccess() throws Exception {
    var direct =
        new FencedTransactions(fencing, Persistence.hibernatesManager(factory, pool), pool);
    afterFlush =
        () -> {
          throw new IllegalStateException("invalid");
        };
    FencedTransactions.Work<Long, RuntimeException> work =
        () -> {
          long deposited = deposit();
          assertThatThrownBy(entities::flush).hasMessageContaining("invalid");
          return deposited;
        };

    assertThatThrownBy(() -> direct.inTransaction(LEASE, 7, work))
        .isInstanceOf(UnexpectedRollbackException.class);
    assertThat(balance()).isZero();
  }

  /** Applications recognize a failed Bean Validation by these types. */
  @Test
  void failureOfAFlushListenerHasTheTypeOfAFailedCommit() throws SQLException {
    RuntimeException invalid = new RuntimeException("invalid");
    afterFlush =
        () -> {
          throw invalid;
        };

    assertThatThrownBy(() -> fenced.inTransaction(LEASE, 7, this::deposit))
        .isInstanceOf(TransactionSystemException.class)
        .hasCauseInstanceOf(RollbackException.class)
        .hasRootCause(invalid);
    assertThat(balance()).isZero();
  }

  @Test
  void failedFlushOfAnotherProviderRollsBack() throws SQLException {
    RuntimeException invalid = new RuntimeException("invalid");
    afterFlush =
        () -> {
          throw invalid;
        };
    var other = new FencedTransactions(fencing, Persistence.ofAnotherProvider(factory), pool);

    assertThatThrownBy(() -> other.inTransaction(LEASE, 7, this::deposit))
        .isInstanceOf(TransactionSystemException.class)
        .hasRootCause(invalid);
    assertThat(balance()).isZero();
  }

  /** A second flush would repeat the update and the listeners of an entity that is always dirty. */
  @Test
  void hibernateFlushesOnce() {
    AtomicInteger flushes = new AtomicInteger();
    afterFlush = flushes::incrementAndGet;

    fenced.inTransaction(LEASE, 7, this::deposit);

    assertThat(flushes).hasValue(1);
  }

  @Test
  void manualFlushModeIsRespected() throws SQLException {
    fenced.inTransaction(
        LEASE,
        7,
        () -> {
          entities.unwrap(Session.class).setHibernateFlushMode(FlushMode.MANUAL);
          return deposit();
        });

    assertThat(balance()).isZero();
  }

  @Test
  void afterCommitListenerReadsWhenHibernateHasReleasedItsConnection() {
    factory.close();
    openPersistence("DELAYED_ACQUISITION_AND_RELEASE_AFTER_TRANSACTION");
    List<Long> read = new ArrayList<>();

    depositWith(
        new TransactionSynchronization() {
          @Override
          public void afterCommit() {
            read.addAll(jdbc.queryForList("select balance from accounts", Long.class));
          }
        });

    assertThat(read).containsExactly(1L);
  }

  @Test
  void transactionTimeoutReachesTheWorksStatements() {
    manager.setDefaultTimeout(600);

    Integer seconds =
        fenced.inTransaction(
            LEASE, 7, () -> jdbc.execute((Statement statement) -> statement.getQueryTimeout()));

    assertThat(seconds).isBetween(1, 600);
  }

  @Test
  void pauseBeyondTheManualsIdleLimitNamesThatLimit() throws SQLException {
    String sessions = "select pid from pg_stat_activity where state = 'idle in transaction'";
    FencedTransactions.Work<Long, RuntimeException> work =
        () -> {
          long deposited = deposit();
          awaitUntil(() -> database.numbers(sessions).isEmpty());
          return deposited;
        };

    assertThatThrownBy(() -> fenced.inTransaction(LEASE, 7, work))
        .isInstanceOf(DataAccessException.class)
        .hasMessageContaining("idle limit");
    assertThat(balance()).isZero();
  }

  @Test
  void jdbcManagersWorkMayReadEntities() {
    var plain = new FencedTransactions(fencing, new JdbcTransactionManager(pool), pool);

    long read = plain.inTransaction(LEASE, 7, () -> entities.find(Account.class, 1L).id);

    assertThat(read).isOne();
  }

  private void markThroughJdbcManager() {
    new TransactionTemplate(new JdbcTransactionManager(pool))
        .executeWithoutResult(TransactionStatus::setRollbackOnly);
  }

  private void depositWith(TransactionSynchronization callback) {
    fenced.inTransaction(
        LEASE,
        7,
        () -> {
          TransactionSynchronizationManager.registerSynchronization(callback);
          return deposit();
        });
  }

  private long deposit() {
    return ++entities.find(Account.class, 1L).balance;
  }

  private static long balance() throws SQLException {
    return database.numbers("select balance from accounts").get(0);
  }
}
