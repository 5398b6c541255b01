package com.example.shop;

import static com.example.support.JavaProcess.TIMEOUT;
import static com.example.support.Waits.awaitAsserted;
import static com.example.support.Waits.awaitUntil;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.example.support.Manual;
import com.example.support.Postgres;
import com.zaxxer.hikari.HikariDataSource;
import io.leasehold.partition.Partitions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Runs the pool's limit of docs/fencing.md against a real PostgreSQL. One instance pauses while its
 * producer holds the counter of partition 0, and another gets requests for that partition.
 */
final class PoolLimitIT {

  private static final int PARTITIONS = 6;
  private static final int POOL_SIZE = 10;
  private static final int REQUESTS = 24;

  /** Outlasts the limit of 5 s, while Flyway's lock connection is idle. */
  private static final String SLOW_MIGRATION =
      "insert into reports (page) select 1 from pg_sleep(7)";

  @TempDir Path migrations;
  @AutoClose private Postgres database;
  private String location;
  private final List<ConfigurableApplicationContext> instances = new CopyOnWriteArrayList<>();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final CompletableFuture<Boolean> resume = new CompletableFuture<>();

  @BeforeEach
  void startDatabase(@TempDir Path data) throws IOException {
    database = Postgres.start(data);
    location = Migrations.write(migrations);
  }

  @AfterEach
  void stopInstances() {
    resume.complete(true);
    threads.shutdownNow();
    instances.forEach(ConfigurableApplicationContext::close);
  }

  @Test
  void withTheLimitTheOtherInstanceKeepsWriting() throws Exception {
    var pausing = startWithoutConsumers(documentedLimit());
    var other = start(documentedLimit());
    Future<?> paused = pauseProducer(pausing);

    for (Future<?> request : placeOrders(other)) {
      assertThat(request).succeedsWithin(TIMEOUT);
    }
    other.getBean(OrderProducer.class).place(1);
    awaitOneInvoicePerOrder(REQUESTS + 1);

    resume.complete(true);
    assertThat(paused).failsWithin(TIMEOUT);
    assertThat(pausing.getBean(OrderProducer.class).place(0)).isEqualTo(REQUESTS + 1);
    awaitOneInvoicePerOrder(REQUESTS + 2);
  }

  @Test
  void withOnlyTheTriggerNoPartitionWritesUntilTheProducerResumes() throws Exception {
    var pausing = startWithoutConsumers(List.of());
    var other = start(List.of());
    Future<?> paused = pauseProducer(pausing);

    placeOrders(other);
    var pool = other.getBean(HikariDataSource.class).getHikariPoolMXBean();
    await()
        .atMost(TIMEOUT)
        .until(pool::getThreadsAwaitingConnection, n -> n == REQUESTS - POOL_SIZE + PARTITIONS);
    pausing.getBean(OrderProducer.class).place(1);
    assertThat(database.numbers("select seq from invoices")).isEmpty();

    resume.complete(true);
    assertThat(paused).succeedsWithin(TIMEOUT);
    awaitOneInvoicePerOrder(REQUESTS + 2);
  }

  @Test
  void migrationThatOutlastsTheLimitIsAppliedOnce() throws Exception {
    Files.writeString(migrations.resolve("V2__slow.sql"), SLOW_MIGRATION);
    List<String> limit = documentedLimit();
    Future<?> first = threads.submit(() -> start(limit));
    String migrating = "select pid from pg_stat_activity where wait_event = 'PgSleep'";
    awaitUntil(() -> first.isDone() || !database.numbers(migrating).isEmpty());

    start(limit);

    assertThat(first).succeedsWithin(TIMEOUT);
    assertThat(database.numbers("select page from reports")).containsExactly(1L);
    assertThat(database.numbers("select version::int from flyway_schema_history order by 1"))
        .containsExactly(1L, 2L);
  }

  @Test
  void sameMigrationInsideThePoolFailsTheStart() throws Exception {
    Files.writeString(migrations.resolve("V2__slow.sql"), SLOW_MIGRATION);
    List<String> limit = documentedLimit();
    assertThat(limit.removeIf(line -> line.startsWith("spring.flyway.user="))).isTrue();

    assertThatThrownBy(() -> start(limit)).hasStackTraceContaining("FlywaySqlException");
  }

  @Test
  void limitSurvivesARollbackInAPoolWithoutAutoCommit() throws Exception {
    List<String> limit = documentedLimit();
    limit.add("spring.datasource.hikari.auto-commit=false");
    HikariDataSource pool = startWithoutConsumers(limit).getBean(HikariDataSource.class);
    pool.getConnection().close(); // starts the pool

    // A consumer may have committed on a connection, so take a new one.
    pool.getHikariPoolMXBean().softEvictConnections();
    try (Connection connection = pool.getConnection()) {
      connection.rollback();
      var jdbc = new JdbcTemplate(new SingleConnectionDataSource(connection, true));

      assertThat(jdbc.queryForObject("show idle_in_transaction_session_timeout", String.class))
          .isEqualTo("5s");
    }
  }

  private static List<String> documentedLimit() throws IOException {
    String block = Manual.properties("fencing.md", "idle_in_transaction_session_timeout");
    return new ArrayList<>(block.lines().filter(line -> !line.startsWith("#")).toList());
  }

  private ConfigurableApplicationContext start(List<String> properties) {
    Stream<String> common =
        Stream.of(
            location,
            "spring.datasource.url=" + database.url(),
            "spring.datasource.username=postgres",
            "spring.datasource.hikari.maximum-pool-size=" + POOL_SIZE,
            "spring.datasource.hikari.connection-timeout=" + TIMEOUT.multipliedBy(2).toMillis(),
            "report.cron=-");
    var instance =
        new SpringApplicationBuilder(ShopApplication.class)
            .run(
                Stream.concat(common, properties.stream())
                    .map(property -> "--" + property)
                    .toArray(String[]::new));
    instances.add(instance);
    return instance;
  }

  /** Leaves all partitions to the next instance, whose leases have unrelated tokens. */
  private ConfigurableApplicationContext startWithoutConsumers(List<String> properties)
      throws SQLException {
    var instance = start(properties);
    instance.getBean(Partitions.class).close();
    database.execute("delete from fencing");
    return instance;
  }

  /** Stops an order before its commit. */
  private Future<?> pauseProducer(ConfigurableApplicationContext instance) {
    var locked = new CompletableFuture<Long>();
    Future<?> producer =
        threads.submit(() ->
            instance
                .getBean(TransactionTemplate.class)
                .executeWithoutResult(transaction -> {
                  locked.complete(instance.getBean(OrderProducer.class).place(0));
                  resume.join();
                }));
    assertThat(locked).succeedsWithin(TIMEOUT);
    return producer;
  }

  private List<Future<Long>> placeOrders(ConfigurableApplicationContext instance) {
    OrderProducer producer = instance.getBean(OrderProducer.class);
    return Stream.generate(() -> threads.submit(() -> producer.place(0))).limit(REQUESTS).toList();
  }

  private void awaitOneInvoicePerOrder(int orders) {
    String invoices =
        "select count(invoices.seq) from orders left join invoices using (part, seq)"
            + " group by part, seq";
    awaitAsserted(() -> assertThat(database.numbers(invoices)).hasSize(orders).containsOnly(1L));
  }
}
