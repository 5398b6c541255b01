package io.leasehold.fencing;

import static io.leasehold.fencing.Sql.execute;
import static io.leasehold.fencing.Sql.numbers;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assertions.fail;

import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How {@link FencingTable#inTransaction} ends its transaction, and leaves a pooled connection. */
abstract class FencedTransactionContract {

  private static final String WRITE = "insert into pages values (1)";

  private final FencingTable fencing = new FencingTable("fencing");
  Connection physical;
  OneConnectionPool pool;

  /** Returns the URL of a database with an empty fencing table. */
  abstract String url();

  @BeforeEach
  void connect() throws SQLException {
    physical = DriverManager.getConnection(url());
    pool = new OneConnectionPool(physical);
    execute(physical, "drop table if exists pages");
    execute(physical, "create table pages (page int primary key)");
  }

  @AfterEach
  void disconnect() throws SQLException {
    physical.close();
    assertThat(pool.isBorrowed()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void commitsAndReturnsTheResult(boolean autoCommit) throws SQLException {
    physical.setAutoCommit(autoCommit);

    int inserted = run(7, transaction -> execute(transaction, WRITE));

    assertThat(inserted).isOne();
    assertThat(committedPages()).containsExactly(1L);
    assertThat(physical.getAutoCommit()).isEqualTo(autoCommit);
  }

  @Test
  void workThatWritesNothingStillExcludesTheFormerHolder() throws SQLException {
    run(8, _ -> null);

    assertThatThrownBy(() -> run(7, _ -> fail("the stale work ran")))
        .isInstanceOf(StaleTokenException.class);
    assertThat(physical.getAutoCommit()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void everyKindOfFailureRollsBackAndIsRethrown(boolean autoCommit) throws SQLException {
    physical.setAutoCommit(autoCommit);
    for (Throwable failure :
        List.of(
            new SQLException(),
            new InterruptedException(),
            new IllegalStateException(),
            new StackOverflowError())) {
      assertThatThrownBy(() -> writeAndThrow(failure)).isSameAs(failure);

      assertThat(physical.getAutoCommit()).isEqualTo(autoCommit);
      assertThat(numbers(physical, "select page from pages")).isEmpty();
      assertThat(numbers(physical, "select fencing_token from fencing")).isEmpty();
    }
  }

  @Test
  void workWithoutAResultIsFencedToo() throws SQLException {
    DataSource database = pool.dataSource();
    IOException failure = new IOException();
    FencingTable.VoidWork<IOException> failing =
        transaction -> {
          execute(transaction, "insert into pages values (2)");
          throw failure;
        };

    fencing.runInTransaction(database, "printer", 7, transaction -> execute(transaction, WRITE));

    assertThatThrownBy(() -> fencing.runInTransaction(database, "printer", 7, failing))
        .isSameAs(failure);
    assertThatThrownBy(() -> fencing.runInTransaction(database, "printer", 6, failing))
        .isInstanceOf(StaleTokenException.class);
    assertThat(committedPages()).containsExactly(1L);
  }

  @Test
  void failedCommitIsNotCompletedByRestoringAutoCommit() throws SQLException {
    SQLException failure = new SQLException("commit");
    pool.fail("commit", failure);

    assertThatThrownBy(() -> run(7, transaction -> execute(transaction, WRITE))).isSameAs(failure);

    assertThat(committedPages()).isEmpty();
    assertThat(physical.getAutoCommit()).isTrue();
  }

  @Test
  void failedCleanupCommitsNothingAndKeepsTheFirstFailure() throws SQLException {
    IOException failure = new IOException("work");
    Error rollback = new StackOverflowError("rollback");
    SQLException abort = new SQLException("abort");
    pool.fail("rollback", rollback);
    pool.fail("abort", abort);

    assertThatThrownBy(() -> writeAndThrow(failure)).isSameAs(failure);

    assertThat(failure.getSuppressed()).containsExactlyInAnyOrder(rollback, abort);
    assertThat(committedPages()).isEmpty();
  }

  /** After an error, PostgreSQL turns a commit into a rollback, and its driver reports success. */
  @Test
  void normalReturnMeansACommitEvenIfTheWorkSwallowedAnError() throws SQLException {
    FencingTable.Work<Throwable, SQLException> ignoresDuplicate =
        transaction -> {
          execute(transaction, WRITE);
          return catchThrowable(() -> execute(transaction, WRITE));
        };

    Throwable failure = catchThrowable(() -> run(7, ignoresDuplicate));

    assertThat(committedPages()).hasSize(failure == null ? 1 : 0);
  }

  void writeAndThrow(Throwable failure) throws Exception {
    run(
        7,
        transaction -> {
          execute(transaction, WRITE);
          if (failure instanceof Error error) {
            throw error;
          }
          throw (Exception) failure;
        });
  }

  List<Long> committedPages() throws SQLException {
    try (Connection other = DriverManager.getConnection(url())) {
      return numbers(other, "select page from pages");
    }
  }

  private <T, X extends Exception> T run(long token, FencingTable.Work<T, X> work)
      throws SQLException, X {
    return fencing.inTransaction(pool.dataSource(), "printer", token, work);
  }
}
