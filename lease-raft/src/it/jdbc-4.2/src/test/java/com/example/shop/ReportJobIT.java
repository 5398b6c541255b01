package com.example.shop;

import static com.example.support.JavaProcess.TIMEOUT;
import static com.example.support.Waits.awaitUntil;
import static org.assertj.core.api.Assertions.assertThat;

import com.example.shop.RecordedRuns.Run;
import com.example.support.Manual;
import com.example.support.Postgres;
import io.leasehold.LeaseProvider;
import io.leasehold.fencing.FencingTable;
import io.leasehold.memory.InMemoryCluster;
import io.leasehold.singleton.Singleton;
import io.leasehold.spring.FencedTransactions;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import javax.sql.DataSource;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.transaction.PlatformTransactionManager;

/**
 * Runs the example against a real PostgreSQL, and cancels it while one insert waits for a lock.
 * After page 2 the task notices the interrupt, as a checked exception. After page 3 it returns
 * normally.
 */
final class ReportJobIT {

  private static final String NODE = "n1";

  @AutoClose private static Postgres database;

  /** Holds the lock that an insert waits for. */
  @AutoClose private Connection blocker;

  @BeforeAll
  static void createTables(@TempDir Path directory) throws IOException, SQLException {
    database = Postgres.start(directory);
    database.execute(Manual.fencingTable());
    database.execute(Manual.sql("jobs.md", "reports"));
    database.execute(
        """
        create function lock_page() returns trigger language plpgsql as
          'begin perform pg_advisory_xact_lock(new.page); return new; end';
        create trigger lock_page before insert on reports for each row execute function lock_page()
        """);
  }

  @BeforeEach
  void clearTables() throws SQLException {
    database.execute("truncate fencing, reports");
    blocker = DriverManager.getConnection(database.url());
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void timeoutCommitsNothing(int page) throws SQLException {
    block(page);
    try (var application = start("--report.timeout=2s")) {
      assertRollsBackOnceCancelled(blockedRun(application));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void lostLeaseCommitsNothing(int page) throws SQLException {
    block(page);
    try (var application = start()) {
      Run run = blockedRun(application);
      InMemoryCluster cluster = application.getBean(InMemoryCluster.class);
      cluster.disconnect(NODE);

      assertRollsBackOnceCancelled(run);
      cluster.reconnect(NODE);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void stopAfterTheGraceCommitsNothing(int page) throws SQLException {
    block(page);
    try (var application = start("--spring.lifecycle.timeout-per-shutdown-phase=3s")) {
      Run run = blockedRun(application);
      var closed = CompletableFuture.runAsync(application::close);

      assertRollsBackOnceCancelled(run);
      assertThat(closed).succeedsWithin(TIMEOUT);
    }
  }

  @Test
  void stopWithinTheGraceCommitsEverything() throws SQLException {
    block(2);
    try (var application = start()) {
      Run run = blockedRun(application);
      Singleton job = application.getBean(Singleton.class);
      var closed = CompletableFuture.runAsync(application::close);
      awaitUntil(() -> !job.isStarted());

      assertThat(pagesAfterUnblocking(run)).containsExactlyInAnyOrder(1L, 2L, 3L);
      assertThat(closed).succeedsWithin(TIMEOUT);
    }
  }

  @Test
  void staleTokenCommitsNothing() throws SQLException {
    database.execute("insert into fencing values ('report', " + Long.MAX_VALUE + ")");
    try (var application = start()) {
      Singleton job = application.getBean(Singleton.class);
      awaitUntil(() -> job.statistics().finishedRuns() > 0);

      assertThat(database.numbers("select page from reports")).isEmpty();
    }
  }

  @Test
  void dashDisablesTheJob() {
    try (var application = start("--report.cron=-")) {
      assertThat(application.getBeansOfType(Singleton.class)).isEmpty();
    }
  }

  /** Hosts only the job, on a node that a test can disconnect. No component scan finds it. */
  @EnableAutoConfiguration
  @Import({ReportJob.class, ReportService.class})
  static class Application {

    @Bean
    InMemoryCluster cluster() {
      return InMemoryCluster.inRealTime();
    }

    @Bean
    LeaseProvider leases(InMemoryCluster cluster) {
      return cluster.node(NODE);
    }

    @Bean
    FencedTransactions fenced(PlatformTransactionManager manager, DataSource database) {
      return new FencedTransactions(new FencingTable("fencing"), manager, database);
    }
  }

  private static ConfigurableApplicationContext start(String... arguments) {
    return new SpringApplicationBuilder(Application.class, RecordedRuns.class)
        .properties("spring.datasource.url=" + database.url(), "spring.flyway.enabled=false")
        .run(arguments);
  }

  private void block(int page) throws SQLException {
    try (Statement statement = blocker.createStatement()) {
      statement.execute("select pg_advisory_lock(" + page + ")");
    }
  }

  private static Run blockedRun(ConfigurableApplicationContext application) {
    String waiters = "select pid from pg_locks where locktype = 'advisory' and not granted";
    awaitUntil(() -> !database.numbers(waiters).isEmpty());
    return application.getBean(RecordedRuns.class).latest();
  }

  private void assertRollsBackOnceCancelled(Run run) throws SQLException {
    awaitUntil(run.context()::isCancelled);
    assertThat(pagesAfterUnblocking(run)).isEmpty();
  }

  private List<Long> pagesAfterUnblocking(Run run) throws SQLException {
    blocker.close();
    assertThat(run.ended()).succeedsWithin(TIMEOUT);
    return database.numbers(
        "select page from reports where tick = '" + run.context().tickTime() + "'");
  }
}
