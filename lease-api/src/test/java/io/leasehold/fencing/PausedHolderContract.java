package io.leasehold.fencing;

import static io.leasehold.fencing.FencingPage.documented;
import static io.leasehold.fencing.Sql.execute;
import static io.leasehold.fencing.Sql.numbers;
import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The recipes and remedies of docs/fencing.md on a real database. An account starts at 100. The
 * former holder pauses while it withdraws 10, and its successor withdraws 20.
 */
abstract class PausedHolderContract {

  private static final long FORMER = 7;
  private static final long SUCCESSOR = 8;

  private static final String STORE_TOKEN =
      "update account set fencing_token = :token where id = :id and fencing_token <= :token";
  private static final String READ = "select balance from account where id = :id";
  private static final String WRITE =
      "update account set balance = :balance where id = :id and fencing_token = :token";

  enum Isolation {
    READ_COMMITTED(Connection.TRANSACTION_READ_COMMITTED),
    REPEATABLE_READ(Connection.TRANSACTION_REPEATABLE_READ),
    SERIALIZABLE(Connection.TRANSACTION_SERIALIZABLE);

    final int level;

    Isolation(int level) {
      this.level = level;
    }
  }

  private final DatabaseServer server;
  private final FencingTable fencing = new FencingTable("fencing");
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<Connection> connections = new ArrayList<>();
  private final CountDownLatch resume = new CountDownLatch(1);
  private Connection operator;

  PausedHolderContract(DatabaseServer server) {
    this.server = server;
  }

  /** Returns the query whose first column identifies the sessions that block others. */
  abstract String blockersQuery();

  /** Returns the statement that ends the session {@code ID}. */
  abstract String endSession();

  /** Sets the documented timeout, and returns the URL of the connections that have it. */
  abstract String limitIdleTransactions() throws Exception;

  /** Returns the SQLSTATE of a deadlock's victim. */
  abstract String deadlockState();

  @BeforeEach
  void createAccount() throws SQLException {
    operator = connect(Isolation.READ_COMMITTED);
    execute(operator, "drop table if exists account");
    execute(
        operator,
        "create table account (id int primary key, balance int, fencing_token bigint not null default 0)");
    execute(operator, "insert into account (id, balance) values (1, 100)");
  }

  @AfterEach
  void disconnect() throws SQLException {
    threads.shutdownNow();
    for (Connection connection : connections) {
      connection.close();
    }
  }

  @ParameterizedTest
  @EnumSource
  void successorSeesALateCommit(Isolation isolation) throws Exception {
    fenced(operator, FORMER, _ -> null);

    successorSeesALateCommitOfTheLeasesFirstTransaction(isolation);
  }

  @ParameterizedTest
  @EnumSource
  void successorSeesALateCommitOfTheLeasesFirstTransaction(Isolation isolation) throws Exception {
    Future<?> former = pauseBeforeCommit(connect(isolation));
    Future<?> successor = startSuccessor(isolation);
    awaitBlockers(1);

    resume.countDown();
    former.get(1, MINUTES);
    successor.get(1, MINUTES);

    assertThat(balance(operator)).isEqualTo(70);
  }

  @ParameterizedTest
  @EnumSource
  void holderPausedBetweenTransactionsIsRejectedOnceItsSuccessorHasRead(Isolation isolation)
      throws Exception {
    Connection former = connect(isolation);
    Connection successor = connect(isolation);
    long stale = fenced(former, FORMER, PausedHolderContract::balance);
    long current = fenced(successor, SUCCESSOR, PausedHolderContract::balance);

    assertThatThrownBy(() -> fenced(former, FORMER, tx -> setBalance(tx, stale - 10)))
        .isInstanceOf(StaleTokenException.class);

    assertThat(balance(operator)).isEqualTo(current);
    assertThat(former.getTransactionIsolation()).isEqualTo(isolation.level);
  }

  @ParameterizedTest
  @EnumSource
  void singleRowRejectsAWriteBetweenTheSuccessorsReadAndWrite(Isolation isolation)
      throws Exception {
    Connection former = connect(isolation);
    Connection successor = connect(isolation);
    assertThat(storeToken(former, FORMER)).isTrue();
    long stale = balance(former);
    assertThat(storeToken(successor, SUCCESSOR)).isTrue();
    long current = balance(successor);

    assertThat(writeRow(former, FORMER, stale - 10)).isFalse();
    assertThat(storeToken(former, FORMER)).isFalse();
    assertThat(writeRow(successor, SUCCESSOR, current - 20)).isTrue();

    assertThat(balance(operator)).isEqualTo(80);
    assertThat(storeToken(successor, SUCCESSOR)).as("the same token again").isTrue();
  }

  @ParameterizedTest
  @EnumSource
  void singleRowShowsALateCommitToTheSuccessor(Isolation isolation) throws Exception {
    Connection former = connect(isolation);
    Connection successor = connect(isolation);
    former.setAutoCommit(false);
    successor.setAutoCommit(false);
    assertThat(withdrawFromRow(former, FORMER, 10)).isTrue();
    Future<Boolean> withdrawn =
        startWithOneRetry(
            isolation,
            () -> {
              successor.rollback();
              return withdrawFromRow(successor, SUCCESSOR, 20);
            });
    awaitBlockers(1);

    former.commit();
    assertThat(withdrawn.get(1, MINUTES)).isTrue();
    successor.commit();

    assertThat(balance(operator)).isEqualTo(70);
  }

  @Test
  void singleRowThatFencesOnlyItsWritesLosesAnUpdate() throws Exception {
    String write = "update account set balance = %s, fencing_token = %s where fencing_token <= %<s";
    long readBySuccessor = balance(operator);

    assertThat(execute(operator, write.formatted(90, FORMER))).isOne();
    assertThat(execute(operator, write.formatted(readBySuccessor - 20, SUCCESSOR))).isOne();

    assertThat(balance(operator)).isEqualTo(80);
  }

  @Test
  void idleTimeoutUnblocksTheSuccessor() throws Exception {
    Connection limited = DriverManager.getConnection(limitIdleTransactions());
    connections.add(limited);
    Future<?> former = pauseBeforeCommit(limited);

    assertOnlyTheSuccessorCommits(former, startSuccessor(Isolation.READ_COMMITTED));
  }

  @Test
  void operatorFindsAndEndsThePausedSession() throws Exception {
    Future<?> former = pauseBeforeCommit(connect(Isolation.READ_COMMITTED));
    awaitBlockers(0);
    Future<?> successor = startSuccessor(Isolation.READ_COMMITTED);

    execute(operator, documented(endSession()).replace("ID", "" + awaitBlockers(1).getFirst()));

    assertOnlyTheSuccessorCommits(former, successor);
  }

  @Test
  void deadlockCommitsNothingOfItsVictimSoARetryIsSafe() throws Exception {
    execute(operator, "insert into account (id, balance) values (2, 100)");
    CyclicBarrier bothLocked = new CyclicBarrier(2);
    List<Future<String>> outcomes = new ArrayList<>();
    for (int id = 1; id <= 2; id++) {
      int first = id;
      Connection connection = connect(Isolation.READ_COMMITTED);
      outcomes.add(threads.submit(() -> withdrawFromBoth(connection, first, bothLocked)));
    }

    assertThat(List.of(outcomes.get(0).get(1, MINUTES), outcomes.get(1).get(1, MINUTES)))
        .containsExactlyInAnyOrder("committed", documented(deadlockState()));
    assertThat(numbers(operator, "select balance from account")).containsExactly(90L, 90L);
  }

  private String withdrawFromBoth(Connection connection, int first, CyclicBarrier bothLocked)
      throws Exception {
    String withdraw = "update account set balance = balance - 10 where id = ";
    FencingTable.Work<String, Exception> work =
        transaction -> {
          execute(transaction, withdraw + first);
          bothLocked.await(1, MINUTES);
          execute(transaction, withdraw + (3 - first));
          return "committed";
        };
    try {
      return fencing.inTransaction(
          new OneConnectionPool(connection).dataSource(), "account-" + first, FORMER, work);
    } catch (SQLException failure) {
      return failure.getSQLState();
    }
  }

  private void assertOnlyTheSuccessorCommits(Future<?> former, Future<?> successor)
      throws Exception {
    successor.get(1, MINUTES);
    resume.countDown();
    assertThatThrownBy(() -> former.get(1, MINUTES)).hasCauseInstanceOf(SQLException.class);
    assertThat(balance(operator)).isEqualTo(80);
  }

  private Future<?> pauseBeforeCommit(Connection connection) throws InterruptedException {
    CountDownLatch paused = new CountDownLatch(1);
    FencingTable.Work<Boolean, Exception> withdrawal =
        transaction -> {
          setBalance(transaction, balance(transaction) - 10);
          paused.countDown();
          return resume.await(5, MINUTES);
        };
    Future<?> former = threads.submit(() -> fenced(connection, FORMER, withdrawal));
    assertThat(paused.await(1, MINUTES)).isTrue();
    return former;
  }

  private Future<?> startSuccessor(Isolation isolation) throws SQLException {
    Connection connection = connect(isolation);
    return startWithOneRetry(
        isolation, () -> fenced(connection, SUCCESSOR, tx -> setBalance(tx, balance(tx) - 20)));
  }

  private <T> Future<T> startWithOneRetry(Isolation isolation, Callable<T> transaction) {
    return threads.submit(() -> {
      try {
        return transaction.call();
      } catch (SQLException failure) {
        assertThat(failure.getSQLState()).isEqualTo("40001");
        assertThat(isolation).isNotEqualTo(Isolation.READ_COMMITTED);
        return transaction.call();
      }
    });
  }

  private List<Long> awaitBlockers(int count) throws IOException {
    String query = documented(blockersQuery());
    return await()
        .atMost(Duration.ofMinutes(1))
        .pollInterval(Duration.ofMillis(200)) // InnoDB refreshes its views only after 100 ms idle.
        .until(() -> numbers(operator, query), sessions -> sessions.size() == count);
  }

  private <T> T fenced(Connection connection, long token, FencingTable.Work<T, Exception> work)
      throws Exception {
    return fencing.inTransaction(
        new OneConnectionPool(connection).dataSource(), "account", token, work);
  }

  private Connection connect(Isolation isolation) throws SQLException {
    Connection connection = DriverManager.getConnection(server.url());
    connections.add(connection);
    connection.setTransactionIsolation(isolation.level);
    return connection;
  }

  private static boolean withdrawFromRow(Connection connection, long token, int amount)
      throws Exception {
    return storeToken(connection, token)
        && writeRow(connection, token, balance(connection) - amount);
  }

  private static boolean storeToken(Connection connection, long token) throws Exception {
    return execute(connection, forAccount(STORE_TOKEN).replace(":token", "" + token)) == 1;
  }

  private static boolean writeRow(Connection connection, long token, long balance)
      throws Exception {
    String sql = forAccount(WRITE).replace(":token", "" + token).replace(":balance", "" + balance);
    return execute(connection, sql) == 1;
  }

  private static long balance(Connection connection) throws Exception {
    return numbers(connection, forAccount(READ)).getFirst();
  }

  private static int setBalance(Connection connection, long balance) throws SQLException {
    return execute(connection, "update account set balance = " + balance);
  }

  private static String forAccount(String statement) throws IOException {
    return documented(statement).replace(":id", "1");
  }
}
