package io.leasehold.fencing;

import static io.leasehold.fencing.Sql.execute;
import static io.leasehold.fencing.Sql.numbers;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@NeedsPostgres
final class PostgresFencingIT extends FencingTableContract {

  private static final String IDLE_LIMIT_MILLIS =
      "select setting::bigint from pg_settings where name = 'idle_in_transaction_session_timeout'";

  private static final String ROW_TRIGGER =
      "create or replace trigger limit_idle before update of fencing_token on account"
          + " execute function limit_idle();";

  @Override
  DatabaseServer start(Path directory) throws IOException {
    return DatabaseServer.postgres(directory);
  }

  @Override
  String recommendedTable() {
    return PLAIN_TABLE;
  }

  @AfterEach
  void dropTriggerAndUser() throws SQLException {
    server.execute("drop table if exists fencing, account, batches");
    server.execute("drop function if exists limit_idle");
    server.execute("drop role if exists shop");
  }

  @ParameterizedTest(name = "{0} token")
  @CsvSource({"first, new, 7", "equal, printer, 7", "greater, printer, 8", "stale, printer, 6"})
  void limitAppliesToEveryKindOfTokenUntilTheTransactionEnds(String kind, String lease, long token)
      throws Exception {
    commit("printer", 7);
    // No row can be written before the limit is set.
    server.execute(
        "alter table fencing add check (current_setting('idle_in_transaction_session_timeout') = '5s') not valid");
    try (Connection transaction = DriverManager.getConnection(createTriggerAndUser())) {
      transaction.setAutoCommit(false);
      assertThat(numbers(transaction, IDLE_LIMIT_MILLIS)).containsExactly(0L);

      TokenRows.Row row = new TokenRows(transaction, "fencing").raise(lease, token);

      assertThat(row.token()).as(kind).isEqualTo(Math.max(7, token));
      assertThat(numbers(transaction, IDLE_LIMIT_MILLIS)).containsExactly(5_000L);
      transaction.commit();
      assertThat(numbers(transaction, IDLE_LIMIT_MILLIS)).containsExactly(0L);
    }
  }

  @Test
  void otherIdleTransactionsSurviveAlsoOnAConnectionThatWasFenced() throws Exception {
    String url = createTriggerAndUser();
    try (Connection migration = DriverManager.getConnection(url)) {
      migration.setAutoCommit(false);
      fencing.admit(migration, "printer", 7);
      migration.commit();
      execute(migration, "create temporary table migrated as select 1");

      outlastTheIdleLimit(url);

      migration.commit();
      assertThat(numbers(migration, "select * from migrated")).containsExactly(1L);
    }
  }

  @ParameterizedTest(name = "token {0}")
  @ValueSource(longs = {6, 7, 8})
  void triggerOfASingleRowLimitsAFencedTransaction(long token) throws Exception {
    createAccount();
    executeDocumented(ROW_TRIGGER);

    assertThat(limitAfter(storeToken(token))).isEqualTo(5_000);
  }

  @Test
  void triggerOfASingleRowSparesOtherWriters() throws Exception {
    String url = createAccount();
    executeDocumented(ROW_TRIGGER);
    try (Connection other = DriverManager.getConnection(url)) {
      other.setAutoCommit(false);
      execute(other, "update account set balance = 1");
      execute(other, "insert into account (id, balance) values (2, 2)");

      outlastTheIdleLimit(url);

      other.commit();
      assertThat(numbers(other, "select balance from account order by id")).containsExactly(1L, 2L);
    }
  }

  @Test
  void triggerOfASingleRowReplacesTheOneForAllWrites() throws Exception {
    String unfenced = "update account set balance = 1";
    createAccount();
    server.execute(
        "create trigger limit_idle before insert or update on account execute function limit_idle()");
    assertThat(limitAfter(unfenced)).isEqualTo(5_000);

    executeDocumented(ROW_TRIGGER);

    assertThat(limitAfter(unfenced)).isZero();
    assertThat(limitAfter(storeToken(8))).isEqualTo(5_000);
  }

  /** These steps are in release 15's upgrading.md, to which today's page refers. */
  @Test
  void changeOverFromTheRolesLimitNeverLeavesAFencedTransactionUnlimited() throws Exception {
    String url = createUser();
    server.execute("alter role shop set idle_in_transaction_session_timeout = '5s'");
    try (Connection old = DriverManager.getConnection(url)) {
      server.execute(FencingPage.postgresTrigger());
      server.execute("alter role shop reset idle_in_transaction_session_timeout");

      assertThat(numbers(old, IDLE_LIMIT_MILLIS)).containsExactly(5_000L);
    }
    try (Connection fresh = DriverManager.getConnection(url)) {
      fresh.setAutoCommit(false);
      assertThat(numbers(fresh, IDLE_LIMIT_MILLIS)).containsExactly(0L);
      fencing.admit(fresh, "printer", 7);
      assertThat(numbers(fresh, IDLE_LIMIT_MILLIS)).containsExactly(5_000L);
    }
  }

  @Test
  void failoverLosesTokensButNoBatchIfEachTransactionReadsTheCheckpoint(@TempDir Path standby)
      throws Exception {
    server.execute("create table batches (number bigint)");
    writeNextBatch(server, 7);
    server.copyPostgres(standby);
    assertThat(writeNextBatch(server, 8)).isEqualTo(2);

    try (DatabaseServer promoted = DatabaseServer.startPostgres(standby, FreePorts.next())) {
      assertThat(writeNextBatch(promoted, 7)).as("the former holder passes again").isEqualTo(2);
      assertThat(writeNextBatch(promoted, 8)).isEqualTo(3);
      assertThatThrownBy(() -> writeNextBatch(promoted, 7)).isInstanceOf(StaleTokenException.class);
      try (Connection reader = promoted.begin()) {
        assertThat(numbers(reader, "select number from batches order by 1"))
            .containsExactly(1L, 2L, 3L);
      }
    }
  }

  private long writeNextBatch(DatabaseServer database, long token) throws SQLException {
    return fencing.inTransaction(
        DatabaseServer.postgresDataSource(database.url()),
        "batches",
        token,
        tx -> {
          long next = numbers(tx, "select coalesce(max(number), 0) from batches").getFirst() + 1;
          execute(tx, "insert into batches values (" + next + ")");
          return next;
        });
  }

  /** Creates an account with token 7, and returns the URL of a user who can write to it. */
  private String createAccount() throws IOException, SQLException {
    String url = createTriggerAndUser();
    server.execute(
        "create table account (id int, balance int, fencing_token bigint not null default 0)");
    server.execute("insert into account values (1, 100, 7)");
    server.execute("grant select, insert, update on account to shop");
    return url;
  }

  private static String storeToken(long token) throws IOException {
    return FencingPage.documented(
            "update account set fencing_token = :token where id = :id and fencing_token <= :token")
        .replace(":id", "1")
        .replace(":token", "" + token);
  }

  /** Returns the idle limit, in milliseconds, of a transaction that has run a statement. */
  private long limitAfter(String statement) throws SQLException {
    try (Connection transaction = server.begin()) {
      execute(transaction, statement);
      return numbers(transaction, IDLE_LIMIT_MILLIS).getFirst();
    }
  }

  private String createTriggerAndUser() throws IOException, SQLException {
    server.execute(FencingPage.postgresTrigger());
    return createUser();
  }

  /** Returns the URL of a user with only the documented privileges. */
  private String createUser() throws SQLException {
    server.execute("create role shop login");
    server.execute("grant select, insert, update on fencing to shop");
    return server.url().replace("user=postgres", "user=shop");
  }

  @Nested
  final class PausedHolder extends PausedHolderContract {
    PausedHolder() {
      super(server);
    }

    @Override
    String blockersQuery() {
      return """
      select pid, client_addr, xact_start from pg_stat_activity
      where pid in (select unnest(pg_blocking_pids(pid)) from pg_stat_activity)
      """;
    }

    @Override
    String endSession() {
      return "select pg_terminate_backend(ID)";
    }

    @Override
    String limitIdleTransactions() throws Exception {
      String url = createTriggerAndUser();
      server.execute("grant select, update on account to shop");
      return url;
    }

    @Override
    String deadlockState() {
      return "40P01";
    }
  }
}
