package com.example.billing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.example.support.MariaDb;
import com.zaxxer.hikari.HikariDataSource;
import io.leasehold.fencing.FencingTable;
import io.leasehold.spring.FencedTransactions;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.SharedEntityManagerCreator;

/**
 * MariaDB's driver can repeat the statements of a lost session in a new one, which the fence
 * rejects. Without that option, the driver still reconnects. A former holder with token 7 deposits
 * 1, and pauses at each step in turn. Its successor meanwhile deposits 100.
 */
final class TransactionReplayIT {

  private static final String LEASE = "account";

  private final FencingTable fencing = new FencingTable("fencing");
  @AutoClose private final HikariDataSource pool = new HikariDataSource();
  private final PausingDataSource former = new PausingDataSource(pool);
  private MariaDb server;
  private DriverManagerDataSource direct;
  private JdbcTemplate administrator;

  @BeforeEach
  void start(@TempDir Path data) throws IOException {
    server = MariaDb.start(data);
    direct = new DriverManagerDataSource(server.url());
    administrator = new JdbcTemplate(direct);
    administrator.execute(
        "create table fencing (lease varchar(512) primary key, fencing_token bigint not null)");
    administrator.execute("create table accounts (id bigint primary key, balance bigint not null)");
    pool.setJdbcUrl(server.url().replace("mariadb://", "mariadb:sequential://"));
    pool.setMaximumPoolSize(1);
  }

  @AfterEach
  void stop() {
    pool.close();
    if (server != null) {
      server.close();
    }
  }

  @Test
  void replayInThePoolsPropertiesIsRejected() {
    pool.addDataSourceProperty("transactionReplay", true);
    reset();
    try (EntityManagerFactory factory = Persistence.on(pool, Map.of())) {
      var fenced = new FencedTransactions(fencing, new JpaTransactionManager(factory), pool);

      assertThatThrownBy(
              () -> fenced.inTransaction(LEASE, 7, () -> deposit(new JdbcTemplate(pool), 1)))
          .hasMessageContaining("remove transactionReplay");
    }
    assertThat(balance()).isZero();
    assertThat(pool.getHikariPoolMXBean().getActiveConnections()).isZero();
  }

  @Test
  void jdbcManager() {
    var fenced = new FencedTransactions(fencing, new JdbcTransactionManager(former), former);

    assertSuccessorsDepositSurvives(
        () -> fenced.inTransaction(LEASE, 7, () -> deposit(new JdbcTemplate(former), 1)));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void jpaManager(boolean hibernate) {
    try (EntityManagerFactory factory = Persistence.on(former, Map.of())) {
      var manager =
          hibernate ? new JpaTransactionManager(factory) : Persistence.ofAnotherProvider(factory);
      var fenced = new FencedTransactions(fencing, manager, former);
      EntityManager entities = SharedEntityManagerCreator.createSharedEntityManager(factory);

      assertSuccessorsDepositSurvives(
          () -> fenced.inTransaction(LEASE, 7, () -> entities.find(Account.class, 1L).balance++));
    }
  }

  @Test
  void plainJdbc() {
    assertSuccessorsDepositSurvives(
        () -> fencing.inTransaction(former, LEASE, 7, tx -> deposit(template(tx), 1)));
  }

  private void assertSuccessorsDepositSurvives(ThrowingCallable formerDeposit) {
    List<String> steps = new ArrayList<>();
    former.beforeEachStep(steps::add);
    reset();
    assertThat(catchThrowable(formerDeposit)).isNull();
    assertThat(balance()).isOne();
    assertThat(steps).hasSizeGreaterThan(4).endsWith("commit");

    // The first statement locks the lease's row.
    for (int step = 1; step < steps.size(); step++) {
      reset();
      long session = formerSession();
      AtomicInteger untilPause = new AtomicInteger(step);
      former.beforeEachStep(method -> {
        if (untilPause.getAndDecrement() == 0) {
          takeOver(session);
        }
      });

      Throwable failure = catchThrowable(formerDeposit);

      assertThat(balance()).as("paused at step %d of %s", step, steps).isEqualTo(100);
      assertThat(failure).as("paused at step %d of %s", step, steps).isInstanceOf(Exception.class);
      assertThat(pool.getHikariPoolMXBean().getActiveConnections()).isZero();
    }
  }

  /** Ends the session as the idle limit would, but at no other moment. */
  private void takeOver(long session) {
    administrator.execute("kill " + session);
    assertThatCode(() -> fencing.inTransaction(direct, LEASE, 8, tx -> deposit(template(tx), 100)))
        .doesNotThrowAnyException();
  }

  private long formerSession() {
    return new JdbcTemplate(pool).queryForList("select connection_id()", Long.class).get(0);
  }

  private void reset() {
    administrator.execute("delete from fencing");
    administrator.execute("replace into accounts values (1, 0)");
  }

  private static int deposit(JdbcTemplate jdbc, long amount) {
    return jdbc.update("update accounts set balance = ?", balance(jdbc) + amount);
  }

  private long balance() {
    return balance(administrator);
  }

  private static long balance(JdbcTemplate jdbc) {
    return jdbc.queryForList("select balance from accounts", Long.class).get(0);
  }

  private static JdbcTemplate template(Connection transaction) {
    return new JdbcTemplate(new SingleConnectionDataSource(transaction, true));
  }
}
