package com.example.events;

import static com.example.support.Waits.awaitAsserted;
import static com.example.support.Waits.awaitUntil;
import static java.util.Objects.requireNonNull;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.example.support.FreePorts;
import com.example.support.JavaProcess;
import com.example.support.Postgres;
import io.leasehold.fencing.StaleTokenException;
import io.leasehold.partition.Partitions;
import io.leasehold.raft.MemberConfig;
import io.leasehold.raft.RaftLeases;
import io.leasehold.store.Member;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * All tests continue one topic and one ledger. The result must not depend on when a lease is lost,
 * so a busy machine may cause further losses.
 */
@Timeout(600)
final class LedgerIT {

  private static final int PARTITIONS = 6;
  private static final TopicPartition FIRST = new TopicPartition("events", 0);
  private static final List<List<Long>> EVENTS =
      Stream.<List<Long>>generate(ArrayList::new).limit(PARTITIONS).toList();

  @TempDir private static Path directory;
  private static Postgres postgres;
  private static Ledger ledger;
  private static Broker broker;
  private static Admin admin;
  private static int clientPort;
  private static RaftLeases leases;
  private static long last;
  private static int instances;

  private final List<Partitions> workers = new ArrayList<>();

  @BeforeAll
  static void start(@TempDir Path database) throws Exception {
    postgres = Postgres.start(database);
    ledger = new Ledger(postgres);
    broker = Broker.start(directory);
    broker.createTopic("events", PARTITIONS);
    admin = Admin.create(broker.config());
    // The first run must start at the oldest record, whose offset is then not 0.
    broker.append("events", 0, List.of("-1"));
    deleteRecords();
    clientPort = FreePorts.next();
    List<Member> members = Member.parseAll("n1=127.0.0.1:" + FreePorts.next());
    leases =
        RaftLeases.start(
            MemberConfig.of("shop", "n1", members, directory.resolve("leases"))
                .withClientPort(clientPort));
  }

  @AfterEach
  void stopWorkers() throws Exception {
    for (Partitions worker : workers) {
      stop(worker);
    }
  }

  @AfterAll
  static void stopServers() throws Exception {
    for (AutoCloseable each : new AutoCloseable[] {leases, admin, broker, postgres}) {
      if (each != null) {
        each.close();
      }
    }
  }

  @Test
  void handOversWriteEachEventOnceAndInOrder() throws Exception {
    Partitions holder = startWorker();
    for (int handOver = 0; handOver < 3; handOver++) {
      // The holder is stopped in the second of partition 0's three batches.
      Partitions successor;
      try (Connection _ = ledger.blockAt(last + 150)) {
        appendToAll(300);
        ledger.awaitBlocked();
        successor = startWorker();
        var _ = holder.shutdown();
      }
      stop(holder);
      holder = successor;
    }

    assertEachEventOnceAndInOrder();
  }

  @Test
  void aHolderThatIsPausedAndLaterKilledInABatchLosesAndRepeatsNothing() throws Exception {
    try (JavaProcess holder = startProcess()) {
      try (Connection _ = ledger.blockAt(last + 150)) {
        appendToAll(300);
        ledger.awaitBlocked();
        holder.signal("STOP");
      }
      Partitions successor = startWorker();
      appendToAll(10);
      assertEachEventOnceAndInOrder();

      int paused = holder.output().length();
      holder.signal("CONT");
      awaitAsserted(
          () -> assertThat(holder.output().substring(paused)).contains("Partition 0 failed"));
      stop(successor);

      try (Connection _ = ledger.blockAt(last + 150)) {
        appendToAll(300);
        ledger.awaitBlocked();
        holder.kill();
      }
    }
    startWorker();

    assertEachEventOnceAndInOrder();
  }

  @Test
  void commitsThatTheDatabaseLosesAreRedoneWhileTheTopicIsQuiet() throws Exception {
    loseCommits();

    assertEachEventOnceAndInOrder();
  }

  @Test
  void commitsThatTheDatabaseLosesAreRedoneBeforeLaterEvents() throws Exception {
    loseCommits();
    appendToAll(10);

    assertEachEventOnceAndInOrder();
  }

  private void loseCommits() throws Exception {
    startWorker();
    appendToAll(10);
    assertEachEventOnceAndInOrder();
    ledger.save();
    appendToAll(30);
    assertEachEventOnceAndInOrder();
    ledger.setBack();
  }

  @Test
  void aFormerHolderIsRejected() throws Exception {
    Partitions successor = startWorker();
    append(0, 1);
    assertEachEventOnceAndInOrder();
    stop(successor);
    append(0, 1);

    assertThatThrownBy(() -> consumer().run(new FakeContext("ledger", PARTITIONS)))
        .isInstanceOf(StaleTokenException.class);
  }

  @Test
  void theCheckpointPassesAbortedRecordsSoTheirDeletionIsHarmless() throws Exception {
    Partitions first = startWorker();
    append(0, 1);
    assertEachEventOnceAndInOrder();
    long marker;
    try (var producer = beginTransaction()) {
      marker = producer.send(new ProducerRecord<>("events", 0, "key", "-1")).get().offset() + 1;
      producer.abortTransaction();
    }
    awaitUntil(() -> ledger.checkpoint(0) > marker);
    stop(first);
    deleteRecords();

    startWorker();
    append(0, 1);

    assertEachEventOnceAndInOrder();
  }

  @Test
  void recordsThatAreDeletedUnreadFailTheTaskUntilItsCheckpointIsDeleted() throws Exception {
    Partitions first = startWorker();
    append(0, 1);
    assertEachEventOnceAndInOrder();
    stop(first);
    broker.append("events", 0, List.of("-1"));
    deleteRecords();
    append(0, 1);

    // No worker uses this lease name, so the fake's token is valid.
    assertThatThrownBy(() -> consumer().run(new FakeContext("unused", PARTITIONS)))
        .isInstanceOf(OffsetOutOfRangeException.class);
    postgres.execute("delete from ledger_checkpoints where part = 0");
    startWorker();

    assertEachEventOnceAndInOrder();
  }

  @Test
  void tooFewPartitionsAreRejected() {
    assertThatThrownBy(() -> consumer().run(new FakeContext("ledger", 5)))
        .hasMessage("events has 6 partitions, not 5; create the topic or change the count");
  }

  private static LedgerConsumer consumer() {
    return new LedgerConsumer(Ledger.dataSource(postgres.url()), broker.config());
  }

  private Partitions startWorker() {
    Partitions worker =
        Tasks.startLedger(
            leases,
            "worker-" + instances++,
            Ledger.dataSource(postgres.url()),
            broker.addressOnly());
    workers.add(worker);
    return worker;
  }

  private static KafkaProducer<String, String> beginTransaction() {
    Map<String, Object> config = broker.config();
    config.put("transactional.id", "producer");
    var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
    producer.initTransactions();
    producer.beginTransaction();
    return producer;
  }

  private static JavaProcess startProcess() throws Exception {
    return JavaProcess.start(
        directory,
        "-Xmx128m",
        "-cp",
        JavaProcess.CLASS_PATH,
        LedgerMain.class.getName(),
        "127.0.0.1:" + clientPort,
        postgres.url(),
        requireNonNull(broker.addressOnly().get("bootstrap.servers")).toString());
  }

  private static void stop(Partitions worker) throws Exception {
    worker.shutdown().toCompletableFuture().get(JavaProcess.TIMEOUT.toSeconds(), SECONDS);
  }

  private static void appendToAll(int count) throws Exception {
    for (int part = 0; part < PARTITIONS; part++) {
      append(part, count);
    }
  }

  private static void append(int part, int count) throws Exception {
    List<Long> events = LongStream.rangeClosed(last + 1, last + count).boxed().toList();
    last += count;
    broker.append("events", part, events.stream().map(Object::toString).toList());
    EVENTS.get(part).addAll(events);
  }

  /** Deletes all records of partition 0, as the topic's retention would. */
  private static void deleteRecords() throws Exception {
    long end =
        admin.listOffsets(Map.of(FIRST, OffsetSpec.latest())).partitionResult(FIRST).get().offset();
    admin.deleteRecords(Map.of(FIRST, RecordsToDelete.beforeOffset(end))).all().get();
  }

  private static void assertEachEventOnceAndInOrder() {
    awaitAsserted(() -> {
      for (int part = 0; part < PARTITIONS; part++) {
        assertThat(ledger.events(part)).isEqualTo(EVENTS.get(part));
      }
    });
  }
}
