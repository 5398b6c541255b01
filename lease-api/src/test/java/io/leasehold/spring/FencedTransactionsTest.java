package io.leasehold.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;
import static org.springframework.transaction.support.AbstractPlatformTransactionManager.SYNCHRONIZATION_ALWAYS;
import static org.springframework.transaction.support.AbstractPlatformTransactionManager.SYNCHRONIZATION_NEVER;

import io.leasehold.fencing.FencingTable;
import io.leasehold.fencing.StaleTokenException;
import jakarta.transaction.Status;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.BadSqlGrammarException;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionException;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.TransactionTimedOutException;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.transaction.jta.JtaTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** On H2. The example applications test JPA, including an open persistence context. */
final class FencedTransactionsTest extends FencedTransactionsFixture {

  private final String url = "jdbc:h2:mem:" + UUID.randomUUID();
  @AutoClose private final Connection keptOpen = DriverManager.getConnection(url);

  FencedTransactionsTest() throws SQLException {
    try (Statement create = keptOpen.createStatement()) {
      create.execute(
          "create table fencing (lease varchar(512) primary key, fencing_token bigint not null)");
    }
  }

  @Override
  protected String url() {
    return url;
  }

  @Test
  void admitsFirstAndReturnsTheResultOnceItIsCommitted() {
    List<Long> seen =
        fenced.inTransaction(
            LEASE,
            7,
            () -> {
              write(1);
              return tokens();
            });

    assertThat(seen).containsExactly(7L);
    assertThat(pages()).containsExactly(1);
  }

  @Test
  void workThatWritesNothingStillExcludesTheFormerHolder() {
    fenced.inTransaction(LEASE, 8, () -> null);

    assertThatThrownBy(() -> fenced.inTransaction(LEASE, 7, this::mustNotRun))
        .isInstanceOf(StaleTokenException.class);
  }

  @Test
  void everyKindOfFailureRollsBackAndIsRethrown() {
    for (Throwable failure :
        List.of(
            new IOException(),
            new InterruptedException(),
            new IllegalStateException(),
            new StackOverflowError())) {
      assertThatThrownBy(() -> writeAndThrow(failure)).isSameAs(failure);

      assertThat(pages()).isEmpty();
      assertThat(tokens()).isEmpty();
    }
  }

  @Test
  void innerTransactionJoins() {
    FencedTransactions.Work<Object, IOException> work =
        () -> {
          new TransactionTemplate(manager).executeWithoutResult(_ -> write(1));
          throw new IOException();
        };

    assertThatThrownBy(() -> fenced.inTransaction(LEASE, 7, work)).isInstanceOf(IOException.class);
    assertThat(pages()).isEmpty();
  }

  @Test
  void rollbackOfAnInnerTransactionIsNotReportedAsSuccess() {
    FencedTransactions.Work<Integer, RuntimeException> work =
        () -> {
          new TransactionTemplate(manager).executeWithoutResult(TransactionStatus::setRollbackOnly);
          return write(1);
        };

    assertThatThrownBy(() -> fenced.inTransaction(LEASE, 7, work))
        .isInstanceOf(UnexpectedRollbackException.class);
    assertThat(pages()).isEmpty();
  }

  /** Spring alone would commit, and report a rollback. */
  @Test
  void rollbackOfAnInnerTransactionInACallbackCommitsNothing() {
    List<String> events = new ArrayList<>();
    TransactionSynchronization callback =
        new TransactionSynchronization() {
          @Override
          public void beforeCommit(boolean readOnly) {
            new TransactionTemplate(manager)
                .executeWithoutResult(TransactionStatus::setRollbackOnly);
          }

          @Override
          public void beforeCompletion() {
            events.add("before");
          }

          @Override
          public void afterCompletion(int status) {
            events.add(status == STATUS_ROLLED_BACK ? "rolled back" : "status " + status);
          }
        };

    assertThatThrownBy(() -> writeWith(callback))
        .isInstanceOf(UnexpectedRollbackException.class)
        .hasNoSuppressedExceptions();
    assertThat(pages()).isEmpty();
    assertThat(events).containsExactly("before", "rolled back");
  }

  /** A persistence context that only reads beside JDBC's manager fails when it is flushed. */
  @Test
  void jdbcManagerFlushesNothing() {
    writeWith(
        new TransactionSynchronization() {
          @Override
          public void flush() {
            fail("flushed");
          }
        });

    assertThat(pages()).containsExactly(1);
  }

  @Test
  void workWithoutAResultIsFencedToo() {
    IOException failure = new IOException();
    FencedTransactions.VoidWork<IOException> failing =
        () -> {
          write(2);
          throw failure;
        };

    fenced.runInTransaction(LEASE, 7, () -> jdbc.execute("insert into pages values (1)"));

    assertThatThrownBy(() -> fenced.runInTransaction(LEASE, 7, failing)).isSameAs(failure);
    assertThatThrownBy(() -> fenced.runInTransaction(LEASE, 6, this::mustNotRun))
        .isInstanceOf(StaleTokenException.class);
    assertThat(pages()).containsExactly(1);
  }

  @Test
  void afterCommitListenerIsRejectedWithARemedyThatWorks() {
    FutureTask<Integer> async =
        new FutureTask<>(() -> fenced.inTransaction(LEASE, 7, () -> write(3)));

    writeWith(
        new TransactionSynchronization() {
          @Override
          public void afterCommit() {
            assertThatIllegalStateException()
                .isThrownBy(() -> fenced.inTransaction(LEASE, 7, () -> write(2)))
                .withMessageContainingAll("after-commit listener @Async");
            new Thread(async, "listener").start();
          }
        });

    assertThat(async).succeedsWithin(Duration.ofMinutes(1));
    assertThat(pages()).containsExactly(1, 3);
  }

  @Test
  void batchStepIsRejectedWithARemedyThatWorks() {
    TransactionTemplate step = new TransactionTemplate(manager);

    assertThatIllegalStateException()
        .isThrownBy(() -> step.execute(_ -> fenced.inTransaction(LEASE, 7, () -> write(1))))
        .withMessageContaining("Spring Batch step the propagation NOT_SUPPORTED");
    step.setPropagationBehavior(TransactionDefinition.PROPAGATION_NOT_SUPPORTED);
    step.executeWithoutResult(_ -> fenced.inTransaction(LEASE, 7, () -> write(2)));

    assertThat(pages()).containsExactly(2);
  }

  @Test
  void secondLeaseIsRejectedWithARemedyThatWorks() throws SQLException {
    FencedTransactions.Work<Object, RuntimeException> nested =
        () -> fenced.inTransaction("scanner", 9, this::mustNotRun);

    assertThatIllegalStateException()
        .isThrownBy(() -> fenced.inTransaction(LEASE, 7, nested))
        .withMessageContainingAll("second lease", "FencingTable.admit on DataSourceUtils");

    assertThat(writeUnderSecondLease(9, 1)).isOne();
    assertThatThrownBy(() -> writeUnderSecondLease(8, 2)).isInstanceOf(StaleTokenException.class);
    assertThat(pages()).containsExactly(1);
  }

  private int writeUnderSecondLease(long token, int page) throws SQLException {
    return fenced.inTransaction(
        LEASE,
        7,
        () -> {
          fencing.admit(DataSourceUtils.getConnection(database), "scanner", token);
          return write(page);
        });
  }

  /** Spring does not roll back after these, and then restores auto-commit. */
  @Test
  void transactionExceptionOfACallbackRollsBack() {
    for (TransactionException failure :
        List.of(
            new TransactionTimedOutException("late"), new UnexpectedRollbackException("inner"))) {
      FencedTransactions.Work<Integer, RuntimeException> work =
          () -> {
            TransactionSynchronizationManager.registerSynchronization(
                new TransactionSynchronization() {
                  @Override
                  public void beforeCommit(boolean readOnly) {
                    throw failure;
                  }
                });
            return write(1);
          };

      assertThatThrownBy(() -> fenced.inTransaction(LEASE, 7, work)).isSameAs(failure);
      assertThat(pages()).isEmpty();
    }
  }

  @Test
  void failedCommitIsNotCompletedByRestoringAutoCommit() {
    SQLException failure = new SQLException("commit");
    database.fail("commit", failure);

    assertThatThrownBy(() -> fenced.inTransaction(LEASE, 7, () -> write(1)))
        .isInstanceOfAny(DataAccessException.class, TransactionException.class)
        .hasRootCause(failure);
    assertThat(pages()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {SYNCHRONIZATION_ALWAYS, SYNCHRONIZATION_NEVER})
  void openTransactionIsRejected(int synchronization) {
    manager.setTransactionSynchronization(synchronization);

    assertRejectedInside(new TransactionTemplate(manager));
  }

  @Test
  void openTransactionOfAnotherManagerIsRejected() {
    assertRejectedInside(
        new TransactionTemplate(new JdbcTransactionManager(new CountingDataSource(url))));
  }

  private void assertRejectedInside(TransactionTemplate outer) {
    assertThatIllegalStateException()
        .isThrownBy(() -> outer.execute(_ -> fenced.inTransaction(LEASE, 7, this::mustNotRun)))
        .withMessageContainingAll(LEASE, "a transaction is already open", "remove @Transactional");
    assertThat(tokens()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      ints = {
        TransactionDefinition.PROPAGATION_SUPPORTS,
        TransactionDefinition.PROPAGATION_NOT_SUPPORTED
      })
  void scopeWithoutATransactionIsAccepted(int propagation) {
    TransactionTemplate scope = new TransactionTemplate(manager);
    scope.setPropagationBehavior(propagation);

    scope.executeWithoutResult(_ -> {
      assertThat(pages()).isEmpty(); // binds a connection to the thread
      fenced.inTransaction(LEASE, 7, () -> write(1));
    });

    assertThat(pages()).containsExactly(1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void managerOfAnotherDataSourceIsRejected(boolean connectionIsBound) {
    CountingDataSource other = new CountingDataSource(url);
    var mismatched = new FencedTransactions(fencing, new JdbcTransactionManager(other), database);
    TransactionTemplate scope = new TransactionTemplate(manager);
    scope.setPropagationBehavior(TransactionDefinition.PROPAGATION_SUPPORTS);

    scope.executeWithoutResult(_ -> {
      if (connectionIsBound) {
        assertThat(pages()).isEmpty();
      }
      assertThatIllegalStateException()
          .isThrownBy(() -> mismatched.inTransaction(LEASE, 7, this::mustNotRun))
          .withMessageContainingAll("does not use the given", "pass the manager and the");
    });

    assertThat(tokens()).isEmpty();
    assertThat(other.openConnections()).isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void jtaManagerIsRejectedWithItsOwnRemedy(boolean decorated) {
    EmptyUserTransaction jta = new EmptyUserTransaction();
    PlatformTransactionManager plain = new JtaTransactionManager(jta);
    var unsupported =
        new FencedTransactions(fencing, decorated ? decorate(plain) : plain, database);

    assertThatIllegalStateException()
        .isThrownBy(() -> unsupported.inTransaction(LEASE, 7, this::mustNotRun))
        .withMessageContainingAll("JTA", "Do not add a second", "FencingTable.admit")
        .withMessageNotContaining("pass the manager and the");
    assertThat(jta.getStatus()).isEqualTo(Status.STATUS_NO_TRANSACTION);
    assertThat(tokens()).isEmpty();
  }

  private static PlatformTransactionManager decorate(PlatformTransactionManager target) {
    return (PlatformTransactionManager) new ProxyFactory(target).getProxy();
  }

  @Test
  void managerWithoutSynchronizationIsRejected() {
    manager.setTransactionSynchronization(SYNCHRONIZATION_NEVER);

    assertThatIllegalStateException()
        .isThrownBy(() -> fenced.inTransaction(LEASE, 7, this::mustNotRun))
        .withMessageContaining("SYNCHRONIZATION_NEVER");
  }

  @Test
  void springsDataSourceProxiesAreAccepted() {
    var lazy = new LazyConnectionDataSourceProxy(database);
    var aware = new TransactionAwareDataSourceProxy(lazy);
    var proxied = new FencedTransactions(fencing, new JdbcTransactionManager(aware), aware);

    proxied.inTransaction(LEASE, 7, () -> null);

    assertThat(tokens()).containsExactly(7L);
  }

  @Test
  void invalidTokenAndMissingTableFailBeforeTheWork() {
    var withoutTable = new FencedTransactions(new FencingTable("missing"), manager, database);

    assertThatIllegalArgumentException()
        .isThrownBy(() -> fenced.inTransaction(LEASE, 0, this::mustNotRun));
    assertThatThrownBy(() -> withoutTable.inTransaction(LEASE, 7, this::mustNotRun))
        .isInstanceOf(BadSqlGrammarException.class);
  }

  private Object mustNotRun() {
    return fail("the work ran");
  }

  private List<Long> tokens() {
    return jdbc.queryForList("select fencing_token from fencing", Long.class);
  }
}
