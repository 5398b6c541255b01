package io.leasehold.fencing;

import static io.leasehold.fencing.FencingPage.documented;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.servers.Programs;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;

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
