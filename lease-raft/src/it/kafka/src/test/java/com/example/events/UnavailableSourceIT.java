package com.example.events;

import static com.example.support.Waits.awaitAsserted;
import static com.example.support.Waits.awaitUntil;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import com.example.support.JavaProcess;
import com.example.support.Link;
import com.example.support.Manual;
import com.example.support.Postgres;
import io.leasehold.LeaseProvider;
import io.leasehold.memory.InMemoryLeases;
import io.leasehold.partition.PartitionTask;
import io.leasehold.partition.Partitions;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.sql.DataSource;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The tasks without their topic, and behind a link that silently drops their requests. */
@Timeout(600)
final class UnavailableSourceIT {

  private static final int PARTITIONS = 6;

  private static Postgres postgres;
  private static Ledger ledger;
  private static DataSource database;
  private static Broker broker;
  private static Admin admin;

  private final LeaseProvider leases = InMemoryLeases.create();
  private final List<Partitions> workers = new ArrayList<>();

  @BeforeAll
  static void start(@TempDir Path brokerDirectory, @TempDir Path databaseDirectory)
      throws Exception {
    postgres = Postgres.start(databaseDirectory);
    ledger = new Ledger(postgres);
    database = Ledger.dataSource(postgres.url());
    broker = Broker.start(brokerDirectory);
    admin = Admin.create(broker.config());
  }

  @AfterEach
  void reset() throws Exception {
    broker.link().restore();
    for (Partitions worker : workers) {
      worker.shutdown().toCompletableFuture().get(JavaProcess.TIMEOUT.toSeconds(), SECONDS);
    }
    leases.close();
    admin.deleteTopics(topics()).all().get();
    awaitUntil(() -> topics().isEmpty());
    postgres.execute("truncate fencing, ledger, ledger_checkpoints");
  }

  @AfterAll
  static void stopServers() throws Exception {
    for (AutoCloseable each : new AutoCloseable[] {admin, broker, postgres}) {
      if (each != null) {
        each.close();
      }
    }
  }

  @Test
  void theConsumerDoesNotCreateItsTopic() {
    var consumer = new EventConsumer(broker.config(), record -> {});

    assertFailsWithoutCreatingTheTopic(
        consumer, "events has 0 partitions, not 6; create the topic");
  }

  @Test
  void theLedgerDoesNotCreateItsTopic() {
    var consumer = new LedgerConsumer(database, broker.config());

    assertFailsWithoutCreatingTheTopic(
        consumer, "events has 0 partitions, not 6; create the topic");
  }

  @Test
  void theRelayDoesNotCreateItsTopic() {
    var relay = new OutboxRelay(database, broker.config());

    assertFailsWithoutCreatingTheTopic(relay::run, "has no position");
  }

  /** The broker creates a topic asynchronously, so a listing could still miss it. */
  private static void assertFailsWithoutCreatingTheTopic(PartitionTask task, String message) {
    Throwable failure = catchThrowable(() -> task.run(new FakeContext(PARTITIONS)));

    assertThatCode(() -> broker.createTopic("events", PARTITIONS)).doesNotThrowAnyException();
    assertThat(failure).hasMessageContaining(message);
  }

  @Test
  void theLedgersPartitionsLeaveAWorkerThatLosesItsLinkToKafka() throws Exception {
    broker.createTopic("events", PARTITIONS);
    workers.add(Tasks.startLedger(leases, "linked", database, broker.linkedAddress()));
    workers.add(Tasks.startLedger(leases, "direct", database, broker.addressOnly()));
    awaitEqualShares();
    appendToAll("1");
    awaitInLedger(List.of(1L));

    broker.link().cut();
    appendBeyondPendingFetches();

    awaitInLedger(List.of(1L, 2L, 3L));
    assertThat(workers.get(0).statistics().taskFailures()).isPositive();
  }

  /** Commits still succeed, as when the group's coordinator is on another broker. */
  @Test
  void theConsumersPartitionsLeaveAWorkerThatLosesItsLinkToTheirLeader() throws Exception {
    broker.createTopic("events", PARTITIONS);
    Set<String> handled = ConcurrentHashMap.newKeySet();
    for (var kafka : List.of(broker.linkedAddress(), broker.addressOnly())) {
      workers.add(
          Tasks.startConsumer(
              leases,
              "worker-" + workers.size(),
              kafka,
              record -> handled.add(record.partition() + "/" + record.value())));
    }
    awaitEqualShares();
    appendToAll("1");
    awaitUntil(() -> handled.size() == PARTITIONS);

    broker.link().cutAt(UnavailableSourceIT::isForALeader);
    appendBeyondPendingFetches();

    awaitAsserted(() -> assertThat(handled).hasSize(3 * PARTITIONS));
    assertThat(workers.get(0).statistics().taskFailures()).isPositive();
  }

  @Test
  void withTheManualsTimeoutTheLedgerFailsWhenItLosesItsLinkToTheDatabase() throws Exception {
    broker.createTopic("events", PARTITIONS);
    broker.append("events", 0, List.of("1"));
    String timeout =
        Manual.page("fencing.md").replaceFirst("(?s).*`([^`]*)` to PostgreSQL's JDBC URL.*", "$1");
    try (Link link = Link.to(postgres.port())) {
      DataSource linked = Ledger.dataSource(Postgres.url(link.port()) + "&" + timeout);
      link.cutAt(data -> US_ASCII.decode(data).toString().contains("insert into ledger ("));
      var consumer = new LedgerConsumer(linked, broker.config());

      Throwable failure =
          assertTimeoutPreemptively(
              JavaProcess.TIMEOUT,
              () -> catchThrowable(() -> consumer.run(new FakeContext(PARTITIONS))));

      assertThat(failure).hasRootCauseInstanceOf(SocketTimeoutException.class);
    }
  }

  /** A request begins with its length, and then its type. */
  private static boolean isForALeader(ByteBuffer request) {
    return request.limit() >= 6
        && Set.of(ApiKeys.FETCH.id, ApiKeys.LIST_OFFSETS.id).contains(request.getShort(4));
  }

  private void awaitEqualShares() {
    awaitUntil(() -> workers.stream().allMatch(it -> it.owned().size() == PARTITIONS / 2));
  }

  private static void appendToAll(String value) throws Exception {
    for (int part = 0; part < PARTITIONS; part++) {
      broker.append("events", part, List.of(value));
    }
  }

  /** A fetch that is already at the broker can still return the first of these records. */
  private static void appendBeyondPendingFetches() throws Exception {
    appendToAll("2");
    appendToAll("3");
  }

  private static void awaitInLedger(List<Long> events) {
    awaitAsserted(() -> {
      for (int part = 0; part < PARTITIONS; part++) {
        assertThat(ledger.events(part)).as("partition %s", part).isEqualTo(events);
      }
    });
  }

  private static Set<String> topics() throws Exception {
    return admin.listTopics().names().get();
  }
}
