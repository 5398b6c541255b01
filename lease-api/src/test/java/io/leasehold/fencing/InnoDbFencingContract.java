package io.leasehold.fencing;

import static io.leasehold.fencing.Sql.numbers;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.servers.Warnings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What MariaDB and MySQL have in common. */
abstract class InnoDbFencingContract extends FencingTableContract {

  private static final String ALTER =
      "alter table fencing modify lease varchar(512) character set utf8mb4 collate %s not null";

  /** Returns the collation that compares names exactly. */
  abstract String collation();

  @Override
  String recommendedTable() {
    return """
    create table fencing (
      lease varchar(512) character set utf8mb4 collate %s primary key,
      fencing_token bigint not null
    ) engine = InnoDB
    """
        .formatted(collation());
  }

  @Test
  void namesThatDifferOnlyInCaseStayFencedAndCauseOneWarning() throws SQLException {
    try (Warnings warnings = Warnings.about("user/aB")) {
      commit("user/aB", 9);
      assertThat(warnings.messages()).isEmpty();

      commit("user/Ab", 10);
      assertStale("user/Ab", 9, 10);

      assertThat(warnings.onlyMessage())
          .contains("user/Ab", "utf8mb4_nopad_bin", "docs/fencing.md");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"latin1", "utf8mb4"})
  void collationChangeKeepsTokensAndDistinguishesNamesByCase(String charset) throws Exception {
    server.execute("drop table fencing");
    server.execute(PLAIN_TABLE + " character set " + charset);
    server.execute("insert into fencing values ('user/aB', 9), ('café', 7)");

    server.execute(alterCollation());

    commit("user/Ab", 2);
    assertStale("user/Ab", 1, 2);
    assertStale("user/aB", 8, 9);
    assertStale("café", 6, 7);
  }

  @Test
  void sameTokenIsAdmittedWhenTheDriverCountsOnlyChangedRows() throws SQLException {
    commit("printer", 9);

    try (Connection transaction =
        DriverManager.getConnection(server.url() + "&useAffectedRows=true")) {
      transaction.setAutoCommit(false);
      fencing.admit(transaction, "printer", 9);
      transaction.commit();
    }

    assertStale("printer", 8, 9);
  }

  @Test
  void snapshotFromBeforeTheFenceDoesNotHideAGreaterToken() throws SQLException {
    commit("printer", 7);
    try (Connection former = server.begin()) {
      assertThat(former.getTransactionIsolation())
          .isEqualTo(Connection.TRANSACTION_REPEATABLE_READ);
      assertThat(numbers(former, "select fencing_token from fencing")).containsExactly(7L);
      commit("printer", 8);
      assertThat(numbers(former, "select fencing_token from fencing")).containsExactly(7L);

      assertThatThrownBy(() -> fencing.admit(former, "printer", 7))
          .isInstanceOf(StaleTokenException.class);
    }
  }

  private String alterCollation() throws IOException {
    assertThat(Files.readString(Path.of("../docs/upgrading.md")))
        .contains(ALTER.formatted("utf8mb4_nopad_bin"), collation());
    return ALTER.formatted(collation());
  }
}
