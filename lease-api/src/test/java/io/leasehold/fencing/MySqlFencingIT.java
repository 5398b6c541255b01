package io.leasehold.fencing;

import static io.leasehold.fencing.FencingPage.documented;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.time.Duration;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;

@EnabledIf(value = "isInstalled", disabledReason = "MySQL is not installed")
final class MySqlFencingIT extends InnoDbFencingContract {

  static boolean isInstalled() throws IOException {
    return DatabaseServer.mySqlProgram().isPresent();
  }

  @Override
  DatabaseServer start(Path directory) throws IOException {
    return DatabaseServer.mySql(directory);
  }

  @Override
  String collation() {
    return "utf8mb4_0900_bin";
  }

  @Test
  void idleLimitAlsoEndsAConnectionWithoutATransaction() throws Exception {
    try (Connection pooled = DriverManager.getConnection(limitedUrl())) {
      long id = Sql.numbers(pooled, "select connection_id()").getFirst();
      String sessions = "select count(*) from performance_schema.processlist where id = " + id;

      await().atMost(Duration.ofMinutes(1)).until(() -> server.number(sessions) == 0);

      assertThat(pooled.isValid(60)).isFalse();
    }
  }

  private String limitedUrl() throws IOException {
    return server.url() + "&" + documented("sessionVariables=wait_timeout=5");
  }

  @Nested
  final class PausedHolder extends PausedHolderContract {
    PausedHolder() {
      super(server);
    }

    @Override
    String blockersQuery() {
      return "select blocking_pid, blocking_trx_started from sys.innodb_lock_waits";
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
