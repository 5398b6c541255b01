package com.example.billing;

import static com.example.support.JavaProcess.TIMEOUT;
import static com.example.support.Waits.awaitAsserted;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.example.support.FreePorts;
import com.example.support.JavaProcess;
import com.example.support.Manual;
import com.example.support.Postgres;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs three instances against a real PostgreSQL. Pauses one inside a batch, and kills one. */
final class ConsumerFaultsIT {

  /** Outlasts the manual's idle limit of 5 s, while Flyway's lock connection is idle. */
  private static final String SLOW_MIGRATION =
      "create table migrated as select 1 as once from pg_sleep(6)";

  /** Lets the test stop an insert, by holding the advisory lock with the invoice's number. */
  private static final String GATE =
      """
      create function gate() returns trigger language plpgsql as
        'begin perform pg_advisory_xact_lock_shared(new.part, new.seq::int); return new; end';
      create trigger gate before insert on invoices for each row execute function gate();
      """;

  private static final int PARTITIONS = 6;
  private static final int BATCH = 50;

  @TempDir Path directory;
  @AutoClose private Postgres database;
  private final List<JavaProcess> instances = new ArrayList<>();
  private long ordersPerPartition;

  private interface Fault {
    void inject(JavaProcess instance) throws Exception;
  }

  @BeforeEach
  void startDatabase(@TempDir Path data) throws IOException {
    database = Postgres.start(data);
  }

  @AfterEach
  void killAll() {
    instances.forEach(JavaProcess::kill);
  }

  @Test
  void manualPrintsTheTestedSources() throws IOException {
    Path sources = Path.of("src/main/java/com/example/billing");
    String consumer = Files.readString(sources.resolve("OrderConsumer.java"));
    String application = Files.readString(sources.resolve("BillingApplication.java"));
    String[] beans = application.substring(0, application.lastIndexOf('}')).split("@Bean", -1);

    assertThat(Manual.page("spring.md"))
        .contains(consumer.substring(consumer.indexOf("import")))
        .containsIgnoringWhitespaces("@Bean" + beans[1])
        .containsIgnoringWhitespaces("@Bean" + beans[2]);
  }

  @Test
  void everyOrderGetsExactlyOneInvoice() throws Exception {
    assertThat(repeatedOrdersAfterFaults("default")).isEmpty();
  }

  @Test
  void repositoryInAPlainFencedTransactionRepeatsInvoices() throws Exception {
    assertThat(repeatedOrdersAfterFaults("unfenced")).contains(1L, BATCH + 1L);
  }

  private List<Long> repeatedOrdersAfterFaults(String profile) throws Exception {
    start(profile);
    assertThat(database.numbers("select count(*) from flyway_schema_history where version = '3'"))
        .containsExactly(1L);

    JavaProcess paused = insideABatch(instance -> instance.signal("STOP"));
    awaitAllInvoices(); // so a successor has resumed during the pause
    int printed = paused.output().length();
    paused.signal("CONT");
    awaitAsserted(
        () -> assertThat(paused.output().substring(printed)).contains("orders/partitions/0"));

    insideABatch(JavaProcess::kill);
    awaitAllInvoices();
    return database.numbers("select seq from invoices group by part, seq having count(*) > 1");
  }

  private void start(String profile) throws IOException {
    List<String> members = new ArrayList<>();
    for (int id = 0; id < 3; id++) {
      members.add("n" + id + "=127.0.0.1:" + FreePorts.next());
    }
    String migrations = Migrations.write(directory, SLOW_MIGRATION, GATE);
    for (int id = 0; id < 3; id++) {
      instances.add(
          JavaProcess.start(
              directory,
              "-cp",
              JavaProcess.CLASS_PATH,
              BillingApplication.class.getName(),
              "--leasehold.id=n" + id,
              "--leasehold.members=" + String.join(",", members),
              "--spring.datasource.url=" + database.url() + "&ApplicationName=" + id,
              "--spring.main.web-application-type=none",
              "--spring.main.keep-alive=true",
              "--spring.profiles.active=" + profile,
              migrations));
    }
    instances.forEach(instance -> instance.awaitOutput("Started Billing"));
  }

  /** Adds orders, and injects a fault into the instance that has written half of a batch. */
  private JavaProcess insideABatch(Fault fault) throws Exception {
    String waiting =
        "select application_name::int from pg_stat_activity where wait_event = 'advisory'";
    try (Connection gate = DriverManager.getConnection(database.url());
        Statement lock = gate.createStatement()) {
      lock.execute("select pg_advisory_lock(0, " + (ordersPerPartition + BATCH / 2) + ")");
      database.execute(
          "insert into orders select * from generate_series(0, %d) part, generate_series(%d, %d) seq"
              .formatted(PARTITIONS - 1, ordersPerPartition + 1, ordersPerPartition + BATCH));
      ordersPerPartition += BATCH;
      List<Long> ids =
          await().atMost(TIMEOUT).until(() -> database.numbers(waiting), found -> !found.isEmpty());
      JavaProcess instance = instances.get(ids.get(0).intValue());
      fault.inject(instance);
      return instance;
    }
  }

  private void awaitAllInvoices() throws SQLException {
    String finished = "select count(*) from checkpoints where seq = " + ordersPerPartition;
    awaitAsserted(() ->
        assertThat(database.numbers(finished))
            .as(() -> instances.stream().map(JavaProcess::toString).collect(joining("\n")))
            .containsExactly((long) PARTITIONS));
    assertThat(database.numbers("select count(distinct (part, seq)) from invoices"))
        .containsExactly(PARTITIONS * ordersPerPartition);
  }
}
