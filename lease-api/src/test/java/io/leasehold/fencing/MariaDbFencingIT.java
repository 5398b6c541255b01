package io.leasehold.fencing;

import static io.leasehold.fencing.FencingPage.documented;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import io.leasehold.servers.Programs;
import io.leasehold.spring.FencedTransactions;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Properties;
import javax.sql.DataSource;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.mariadb.jdbc.MariaDbDataSource;
import org.mariadb.jdbc.MariaDbPoolDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.support.JdbcTransactionManager;

@EnabledIf(value = "isInstalled", disabledReason = "MariaDB is not installed")
final class MariaDbFencingIT extends InnoDbFencingContract {

  static boolean isInstalled() {
    return Programs.areInstalled("mariadbd");
  }

  @Override
  DatabaseServer start(Path directory) throws IOException {
    return DatabaseServer.mariaDb(directory);
  }

  @Override
  String collation() {
    return "utf8mb4_nopad_bin";
  }

  @Test
  void idleLimitSparesAConnectionWithoutATransaction() throws Exception {
    try (Connection pooled = DriverManager.getConnection(limitedUrl())) {
      outlastTheIdleLimit(limitedUrl());

      assertThat(pooled.isValid(60)).isTrue();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"transactionReplay=true", "TRANSACTIONREPLAY=1", "transactionReplay"})
  void replayInTheUrlIsRejected(String option) throws SQLException {
    assertRejectsReplay(new MariaDbDataSource(failoverUrl() + "&" + option + "&tcpKeepIdle=60"));
  }

  @Test
  void replayInThePropertiesIsRejected() throws SQLException {
    Properties properties = new Properties();
    properties.setProperty("transactionReplay", "true");

    assertRejectsReplay(new DriverManagerDataSource(failoverUrl(), properties));
  }

  @Test
  void replayBehindAPoolIsRejected() throws SQLException {
    try (var pool =
        new MariaDbPoolDataSource(failoverUrl() + "&maxPoolSize=1&transactionReplay=true")) {
      assertRejectsReplay(new LazyConnectionDataSourceProxy(pool));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"transactionReplay=false", "transactionReplaySize=8"})
  void failoverWithoutReplayIsAdmitted(String option) throws SQLException {
    assertAdmits(new MariaDbDataSource(failoverUrl() + "&" + option));
  }

  @Test
  void driverThatIgnoresTheReplayOptionIsAdmitted() throws SQLException {
    String url = server.url().replace("mariadb:", "mysql:").replace("=disable", "=DISABLED");

    assertAdmits(new DriverManagerDataSource(url + "&transactionReplay=true"));
  }

  private void assertAdmits(DataSource database) throws SQLException {
    fencing.runInTransaction(database, "printer", 7, _ -> {});

    assertThat(server.number("select fencing_token from fencing")).isEqualTo(7);
  }

  private void assertRejectsReplay(DataSource database) throws SQLException {
    var fenced = new FencedTransactions(fencing, new JdbcTransactionManager(database), database);
    List<ThrowingCallable> transactions =
        List.of(
            () -> fencing.runInTransaction(database, "printer", 7, _ -> fail("The work ran")),
            () -> fenced.runInTransaction("printer", 7, () -> fail("The work ran")),
            () -> {
              try (Connection transaction = database.getConnection()) {
                transaction.setAutoCommit(false);
                fencing.admit(transaction, "printer", 7);
              }
            });

    assertThat(transactions)
        .allSatisfy(transaction ->
            assertThatThrownBy(transaction)
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("remove transactionReplay"));
    assertThat(server.number("select count(*) from fencing")).isZero();
  }

  private String failoverUrl() {
    return server.url().replace("mariadb://", "mariadb:sequential://");
  }

  private String limitedUrl() throws IOException {
    return server.url() + "&" + documented("sessionVariables=idle_transaction_timeout=5");
  }

  @Nested
  final class PausedHolder extends PausedHolderContract {
    PausedHolder() {
      super(server);
    }

    @Override
    String blockersQuery() {
      return """
      select trx_mysql_thread_id, trx_started from information_schema.innodb_trx
      where trx_id in (select blocking_trx_id from information_schema.innodb_lock_waits)
      """;
    }

    @Override
    String endSession() {
      return "kill ID";
    }

    @Override
    String limitIdleTransactions() throws IOException {
      return limitedUrl();
    }

    @Override
    String deadlockState() {
      return "40001";
    }
  }
}
