package io.leasehold.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.fencing.StaleTokenException;
import io.leasehold.internal.jpa.JpaCommit;
import io.leasehold.memory.InMemoryLeases;
import io.leasehold.singleton.Singleton;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.hibernate.SessionFactory;
import org.hibernate.cfg.Configuration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.dao.DataAccessException;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.dao.PessimisticLockingFailureException;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.vendor.HibernateJpaDialect;
import org.springframework.transaction.support.SimpleTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** The behaviour of {@link FencedTransactions} that depends on the database server. */
public abstract class FencedTransactionsContract extends FencedTransactionsFixture {

  @Test
  void commitsTheWork() {
    assertThat(fenced.inTransaction(LEASE, 7, () -> write(1))).isOne();
    assertThat(pages()).containsExactly(1);
  }

  /** PostgreSQL aborts the whole transaction, and InnoDB undoes only the statement. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void normalReturnMeansACommitEvenIfAnErrorWasSwallowed(boolean inCallback) {
    TransactionSynchronization swallow =
        new TransactionSynchronization() {
          @Override
          public void beforeCommit(boolean readOnly) {
            assertThatThrownBy(() -> write(1)).isInstanceOf(DuplicateKeyException.class);
          }
        };
    FencedTransactions.Work<Integer, RuntimeException> work =
        () -> {
          int written = write(1);
          if (inCallback) {
            TransactionSynchronizationManager.registerSynchronization(swallow);
          } else {
            swallow.beforeCommit(false);
          }
          return written;
        };

    Throwable failure = catchThrowable(() -> fenced.inTransaction(LEASE, 7, work));

    if (url().startsWith("jdbc:postgresql:")) {
      assertThat(failure).hasMessageContaining("ended before its commit");
      assertThat(pages()).isEmpty();
    } else {
      assertThat(failure).isNull();
      assertThat(pages()).containsExactly(1);
    }
  }

  /** InnoDB would commit the statements that follow the deadlock, and only those. */
  @Test
  void swallowedDeadlockCommitsNothing() throws SQLException {
    assertSwallowedDeadlockCommitsNothing();
  }

  /** Here the last check runs on another path, inside Hibernate's commit. */
  @Test
  void swallowedDeadlockCommitsNothingUnderHibernate() throws SQLException {
    Configuration hibernate = new Configuration();
    hibernate.getProperties().put("jakarta.persistence.nonJtaDataSource", database);
    try (SessionFactory factory = hibernate.buildSessionFactory()) {
      JpaTransactionManager jpa = new JpaTransactionManager(factory);
      jpa.setDataSource(database);
      jpa.setJpaDialect(new HibernateJpaDialect());
      fenced = new FencedTransactions(fencing, jpa, database);
      List<String> steps = new ArrayList<>();
      fenced.runInTransaction(
          LEASE,
          7,
          () -> {
            JpaCommit.justBegun(new SimpleTransactionStatus()).afterFlush(() -> steps.add("check"));
            steps.add("work");
          });
      assertThat(steps).containsExactly("work", "check");

      assertSwallowedDeadlockCommitsNothing();
    }
  }

  private void assertSwallowedDeadlockCommitsNothing() throws SQLException {
    try (Connection rival = DriverManager.getConnection(url())) {
      rival.setAutoCommit(false);
      // InnoDB ends the transaction that wrote less, and PostgreSQL the one that checks first.
      for (int page = 100; page < 150; page++) {
        execute(rival, "insert into pages values (" + page + ")");
      }
      if (url().startsWith("jdbc:postgresql:")) {
        execute(rival, "set deadlock_timeout = '1h'");
      }
      FencedTransactions.Work<Throwable, RuntimeException> work =
          () -> {
            write(1);
            var rivalWrite =
                CompletableFuture.runAsync(() -> execute(rival, "insert into pages values (1)"));
            awaitWaiter();
            assertThatThrownBy(() -> write(100))
                .isInstanceOf(PessimisticLockingFailureException.class);
            assertThat(rivalWrite).succeedsWithin(Duration.ofMinutes(1));
            return catchThrowable(() -> write(200)); // outside the gaps that the rival locks
          };

      assertThatThrownBy(() -> fenced.inTransaction(LEASE, 7, work))
          .isInstanceOf(DataAccessException.class)
          .hasMessageContaining("ended before its commit");
      rival.rollback();
    }
    assertThat(pages()).isEmpty();
  }

  /** PostgreSQL checks for a deadlock only once per wait, so the rival must already be waiting. */
  private void awaitWaiter() {
    if (url().startsWith("jdbc:postgresql:")) {
      await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> !jdbc.queryForList("select pid from pg_locks where not granted").isEmpty());
    }
  }

  @Test
  void failedRollbackEndsTheSessionAndKeepsTheFirstFailure() {
    IOException failure = new IOException("work");
    database.fail("rollback", new SQLException("rollback"));

    assertThatThrownBy(() -> writeAndThrow(failure)).isSameAs(failure);

    assertThat(failure.getSuppressed()).isNotEmpty();
    assertThat(fenced.inTransaction(LEASE, 1, this::pages)).isEmpty();
  }

  /** The database ends the session as it does at the idle limit, so the rollback fails too. */
  @Test
  void endedSessionIsReportedInsteadOfTheFailedRollback() throws SQLException {
    boolean postgres = url().startsWith("jdbc:postgresql:");
    String ownSession = postgres ? "select pg_backend_pid()" : "select connection_id()";
    String endSession = postgres ? "select pg_terminate_backend(%d, 60000)" : "kill %d";
    try (Connection administrator = DriverManager.getConnection(url())) {
      FencedTransactions.Work<Integer, RuntimeException> work =
          () -> {
            int written = write(1);
            long session = jdbc.queryForObject(ownSession, Long.class);
            execute(administrator, endSession.formatted(session));
            return written;
          };

      assertThatThrownBy(() -> fenced.inTransaction(LEASE, 7, work))
          .isInstanceOf(DataAccessException.class)
          .hasMessageContainingAll("ended before its commit", "idle limit");
    }
    assertThat(pages()).isEmpty();
  }

  @Test
  void tokenIsAdmittedAgainAfterTheCallbacks() {
    TransactionSynchronization raise =
        new TransactionSynchronization() {
          @Override
          public void beforeCommit(boolean readOnly) {
            jdbc.update("update fencing set fencing_token = 8");
          }
        };

    assertThatThrownBy(() -> writeWith(raise)).isInstanceOf(StaleTokenException.class);
    assertThat(pages()).isEmpty();
  }

  /** The fence admits both transactions, because no successor has stored its token. */
  @Test
  void onlyTheTransactionDuringWhichItsTaskLostTheLeaseRollsBack() {
    var rejection = new CompletableFuture<Throwable>();
    try (LeaseProvider leases = InMemoryLeases.create()) {
      var _ =
          Singleton.builder(leases, LeaseSettings.of(LEASE, "a", Duration.ofMinutes(5)))
              .start(context -> {
                if (rejection.isDone()) {
                  return;
                }
                long token = context.fencingToken();
                Throwable failure =
                    catchThrowable(() ->
                        fenced.runInTransaction(
                            LEASE,
                            token,
                            () -> {
                              write(1);
                              var _ = leases.inspector().revoke(LEASE, token, "test");
                              assertThatThrownBy(new CountDownLatch(1)::await)
                                  .isInstanceOf(InterruptedException.class);
                            }));
                fenced.runInTransaction(LEASE, token, () -> write(2));
                rejection.complete(failure);
              });

      assertThat(rejection)
          .succeedsWithin(Duration.ofMinutes(1))
          .isInstanceOf(CancellationException.class);
    }
    assertThat(pages()).containsExactly(2);
  }

  private static void execute(Connection connection, String sql) {
    try (Statement statement = connection.createStatement()) {
      statement.execute(sql);
    } catch (SQLException failure) {
      throw new AssertionError(failure);
    }
  }
}
