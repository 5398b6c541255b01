package io.leasehold.fencing;

import static java.sql.Connection.TRANSACTION_READ_COMMITTED;
import static java.sql.Connection.TRANSACTION_REPEATABLE_READ;
import static java.sql.Connection.TRANSACTION_SERIALIZABLE;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.leasehold.spring.FencedTransactionsContract;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The guarantees of {@link FencingTable} on a real database. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class FencingTableContract {

  /**
   * The table definition that existing installations use on all databases. Each test starts with
   * it.
   */
  static final String PLAIN_TABLE =
      "create table fencing (lease varchar(512) primary key, fencing_token bigint not null)";

  private static final int CLIENTS = 6;
  private static final int ROUNDS = 100;

  DatabaseServer server;
  FencingTable fencing;

  abstract DatabaseServer start(Path directory) throws IOException;

  abstract String recommendedTable();

  @BeforeAll
  void startServer(@TempDir Path directory) throws IOException {
    server = start(directory);
  }

  @AfterAll
  void stopServer() {
    if (server != null) {
      server.close();
    }
  }

  @BeforeEach
  void createTable() throws SQLException {
    fencing = new FencingTable("fencing");
    server.execute("drop table if exists fencing");
    server.execute(PLAIN_TABLE);
  }

  /**
   * Each transaction increments a counter. A lost increment means that the fencing row was not
   * locked, or that the transaction read a snapshot from before the lock.
   */
  @Test
  void racingFirstTransactionsWithOneTokenAreAdmittedInTurn() throws Exception {
    server.execute("create table counter as select 0 as total");

    List<Exception> failures =
        race((transaction, round, _) -> {
          fencing.admit(transaction, "printer-" + round, 9);
          try (Statement statement = transaction.createStatement()) {
            statement.execute("update counter set total = " + (total(transaction) + 1));
          }
        });

    assertThat(failures).map(Exception::getMessage).isEmpty();
    try (Connection transaction = server.begin()) {
      assertThat(total(transaction)).isEqualTo(CLIENTS * ROUNDS);
    }
  }

  @Test
  void firstTransactionsOfDifferentLeasesDoNotDeadlock() throws Exception {
    List<Exception> failures =
        race((transaction, round, client) -> fencing.admit(transaction, round + "/" + client, 9));

    assertThat(failures).map(Exception::getMessage).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      ints = {TRANSACTION_READ_COMMITTED, TRANSACTION_REPEATABLE_READ, TRANSACTION_SERIALIZABLE})
  void admittedTokensNeverDecrease(int isolation) throws Exception {
    List<List<Integer>> admitted =
        Stream.<List<Integer>>generate(CopyOnWriteArrayList::new).limit(ROUNDS).toList();

    List<Exception> failures =
        race((transaction, round, client) -> {
          transaction.setTransactionIsolation(isolation);
          fencing.admit(transaction, "printer-" + round, client + 1L);
          admitted.get(round).add(client);
        });

    assertThat(admitted).allSatisfy(clients -> assertThat(clients).isNotEmpty().isSorted());
    for (Exception failure : failures) {
      if (failure instanceof StaleTokenException stale) {
        assertThat(stale.refused()).isLessThan(stale.seen());
      } else {
        assertThat(failure).hasFieldOrPropertyWithValue("SQLState", "40001");
        assertThat(isolation).isNotEqualTo(TRANSACTION_READ_COMMITTED);
      }
    }
  }

  @Test
  void existingRowKeepsFencingAndARollbackLeavesItUnchanged() throws SQLException {
    server.execute("insert into fencing values ('printer', 9)");
    try (Connection transaction = server.begin()) {
      fencing.admit(transaction, "printer", 20);
      transaction.rollback();
    }

    assertStale("printer", 8, 9);
    commit("printer", 10);
    assertStale("printer", 9, 10);
  }

  @Test
  void similarNamesAreDistinct() throws Exception {
    server.execute("drop table fencing");
    executeDocumented(recommendedTable());
    List<String> names =
        List.of(
            "user/aB", "user/Ab", "user/aB ", "user/äB", "🔑", "🔒", "o'neil\\", "x".repeat(512));

    for (int i = 0; i < names.size(); i++) {
      commit(names.get(i), 100L - i);
      assertStale(names.get(i), 1, 100L - i);
    }
  }

  void executeDocumented(String sql) throws IOException, SQLException {
    assertThat(
            Files.readString(Path.of("../docs/fencing.md"))
                + Files.readString(Path.of("../docs/upgrading.md")))
        .containsIgnoringWhitespaces(sql);
    server.execute(sql);
  }

  /** Returns once the server has ended a fenced transaction of this URL for being idle. */
  void outlastTheIdleLimit(String url) throws SQLException {
    try (Connection paused = DriverManager.getConnection(url)) {
      paused.setAutoCommit(false);
      fencing.admit(paused, "paused", 1);
      assertTimeoutPreemptively(Duration.ofMinutes(1), () -> commit("paused", 2));
      assertThatThrownBy(paused::commit).isInstanceOf(SQLException.class);
    }
  }

  void commit(String lease, long token) throws SQLException {
    try (Connection transaction = server.begin()) {
      fencing.admit(transaction, lease, token);
      transaction.commit();
    }
  }

  void assertStale(String lease, long token, long seen) {
    assertThatThrownBy(() -> commit(lease, token))
        .isInstanceOfSatisfying(
            StaleTokenException.class, stale -> assertThat(stale.seen()).isEqualTo(seen));
  }

  private static int total(Connection transaction) throws SQLException {
    return Sql.numbers(transaction, "select total from counter").getFirst().intValue();
  }

  private interface Work {
    void run(Connection transaction, int round, int client) throws SQLException;
  }

  /** Runs rounds in which all clients start a transaction together; returns the failures. */
  private List<Exception> race(Work work) throws Exception {
    CyclicBarrier together = new CyclicBarrier(CLIENTS);
    List<Callable<List<Exception>>> clients = new ArrayList<>();
    for (int i = 0; i < CLIENTS; i++) {
      int client = i;
      clients.add(() -> runRounds(work, client, together));
    }
    ExecutorService threads = Executors.newFixedThreadPool(CLIENTS);
    try {
      List<Exception> failures = new ArrayList<>();
      for (Future<List<Exception>> client : threads.invokeAll(clients)) {
        failures.addAll(client.get());
      }
      return failures;
    } finally {
      threads.shutdown();
    }
  }

  private List<Exception> runRounds(Work work, int client, CyclicBarrier together)
      throws Exception {
    List<Exception> failures = new ArrayList<>();
    try (Connection transaction = server.begin()) {
      for (int round = 0; round < ROUNDS; round++) {
        together.await(60, SECONDS);
        try {
          work.run(transaction, round, client);
          transaction.commit();
        } catch (SQLException | StaleTokenException failure) {
          failures.add(failure);
          transaction.rollback();
        }
      }
    }
    return failures;
  }

  @Nested
  final class InSpring extends FencedTransactionsContract {
    @Override
    protected String url() {
      return server.url();
    }
  }

  @Nested
  final class InTransaction extends FencedTransactionContract {
    @Override
    String url() {
      return server.url();
    }

    @Test
    void failedRollbackEndsTheSession() throws SQLException {
      SQLException failure = new SQLException("thrown by the work, and again by the rollback");
      pool.fail("rollback", failure);

      assertThatThrownBy(() -> writeAndThrow(failure)).isSameAs(failure);

      assertThat(physical.isClosed()).isTrue();
      commit("printer", 1);
      assertThat(committedPages()).isEmpty();
    }
  }
}
