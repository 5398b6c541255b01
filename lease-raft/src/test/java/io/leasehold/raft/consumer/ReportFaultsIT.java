package io.leasehold.raft.consumer;

import static io.leasehold.raft.consumer.ConsumerProcesses.IDS;
import static io.leasehold.raft.consumer.ReportMain.PAGES;
import static io.leasehold.raft.consumer.ReportMain.PERIOD;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.fencing.DatabaseServer;
import io.leasehold.fencing.FencingPage;
import io.leasehold.fencing.NeedsPostgres;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks a job with {@code atLeastOnce()} by its rows. The primary key makes a repeat harmless, as
 * in docs/billing.md, so the test also checks the attempts.
 */
@NeedsPostgres
final class ReportFaultsIT {

  private static final int KILLS = 10;
  private static final Duration DOWNTIME = Duration.ofMinutes(5);

  private final List<Long> interruptedTicks = new ArrayList<>();
  private DatabaseServer database;
  private ConsumerProcesses instances;

  @BeforeEach
  void startDatabase(@TempDir Path data, @TempDir Path work) throws Exception {
    database = DatabaseServer.postgres(data);
    instances =
        new ConsumerProcesses(
            ReportMain.class, work, database.url().replace("user=postgres", "user=shop"));
    database.execute(
        """
        create table fencing (lease varchar(512) primary key, fencing_token bigint not null);
        create table reports (tick bigint, page int, primary key (tick, page));
        create table attempts (tick bigint, token bigint, number int generated always as identity);
        create table before_commit ();
        create table after_commit ();
        create role shop login;
        grant select, insert, update on all tables in schema public to shop;
        """);
    database.execute(FencingPage.postgresTrigger());
  }

  @AfterEach
  void stop() throws IOException {
    try {
      instances.close();
    } finally {
      database.close();
    }
  }

  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void everyTickIsWrittenOnceThroughKillsAPauseAndADowntime() throws Exception {
    startAll();
    awaitNewReport();

    for (int kill = 0; kill < KILLS; kill++) {
      instances.start(
          duringTick(kill % 2 == 0 ? "before_commit" : "after_commit", instances::kill));
      awaitNewReport();
    }

    String paused = duringTick("before_commit", id -> instances.signal(id, "STOP"));
    awaitNewReport(); // So the pause outlasts the lease.
    instances.signal(paused, "CONT");
    awaitNewReport();

    duringTick("before_commit", _ -> IDS.forEach(instances::kill));
    Awaitility.await().pollDelay(DOWNTIME).atMost(DOWNTIME.multipliedBy(2)).until(() -> true);
    startAll();
    long last = awaitNewReport();

    List<Long> attempts = numbers("select tick from attempts order by token, number");
    List<Long> ticks =
        LongStream.iterate(attempts.getFirst(), it -> it <= last, it -> it + PERIOD.toSeconds())
            .boxed()
            .toList();
    System.out.printf(
        "%s ticks, %s attempts, %s faults%n",
        ticks.size(), attempts.stream().filter(it -> it <= last).count(), interruptedTicks.size());
    assertThat(numbers("select tick from reports where tick <= %s order by tick".formatted(last)))
        .isEqualTo(ticks.stream().flatMap(it -> Collections.nCopies(PAGES, it).stream()).toList());
    assertThat(attempts).isSorted();
    assertThat(numbers("select tick from attempts group by tick, token having count(*) > 1"))
        .as("ticks that one grant has repeated")
        .isEmpty();
    assertThat(numbers("select tick from attempts group by tick having count(*) > 1"))
        .as("repeated ticks")
        .containsAll(interruptedTicks);
  }

  private void startAll() throws IOException {
    for (String id : IDS) {
      instances.start(id);
    }
  }

  private interface Fault {
    void inject(String id) throws Exception;
  }

  /** Injects a fault while a run waits for a table, and returns that run's instance. */
  private String duringTick(String table, Fault fault) throws Exception {
    try (Connection transaction = database.begin();
        var statement = transaction.createStatement()) {
      statement.execute("set idle_in_transaction_session_timeout = 0; lock table " + table);
      String waiting =
          "select substr(application_name, 2)::int from pg_stat_activity where wait_event = 'relation'";
      await("a run waits at " + table, () -> !numbers(waiting).isEmpty());
      String id = "n" + database.number(waiting);
      interruptedTicks.add(database.number("select tick from attempts order by number desc"));
      fault.inject(id);
      return id;
    }
  }

  /** Waits for the report of a tick that is not due yet, and returns that tick. */
  private long awaitNewReport() throws SQLException {
    String first =
        "select tick from reports where tick > %s order by tick"
            .formatted(Instant.now().getEpochSecond());
    await("a new report", () -> !numbers(first).isEmpty());
    return database.number(first);
  }

  private List<Long> numbers(String query) throws SQLException {
    List<Long> numbers = new ArrayList<>();
    try (Connection connection = database.begin();
        var statement = connection.createStatement();
        var rows = statement.executeQuery(query)) {
      while (rows.next()) {
        numbers.add(rows.getLong(1));
      }
    }
    return numbers;
  }

  private static void await(String event, Callable<Boolean> condition) {
    Awaitility.await(event)
        .atMost(Duration.ofMinutes(4))
        .pollInterval(Duration.ofMillis(500))
        .pollInSameThread()
        .until(condition);
    System.out.println(Instant.now() + ": " + event);
  }
}
