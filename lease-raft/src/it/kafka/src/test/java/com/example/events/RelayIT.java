package com.example.events;

import static com.example.support.Waits.awaitAsserted;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.example.support.FreePorts;
import com.example.support.JavaProcess;
import io.leasehold.LeaseSettings;
import io.leasehold.raft.MemberConfig;
import io.leasehold.raft.RaftLeases;
import io.leasehold.singleton.Singleton;
import io.leasehold.store.Member;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * All tests continue one outbox and one topic, which a {@code read_committed} consumer reads. Its
 * result must not depend on when a lease is lost, so a busy machine may cause further losses.
 */
final class RelayIT {

  private static final int PARTITIONS = 3;
  private static final Map<String, List<Long>> SEEN = new HashMap<>();

  @TempDir private static Path directory;
  private static Broker broker;
  private static Outbox outbox;
  private static int clientPort;
  private static RaftLeases leases;
  private static KafkaConsumer<String, String> reader;
  private static int instances;

  private final List<Singleton> relays = new ArrayList<>();

  @BeforeAll
  static void start() throws Exception {
    broker = Broker.start(directory);
    broker.createTopic("events", PARTITIONS);
    Tasks.setPosition(broker.config(), 0);
    outbox = new Outbox();
    clientPort = FreePorts.next();
    List<Member> members = Member.parseAll("n1=127.0.0.1:" + FreePorts.next());
    leases =
        RaftLeases.start(
            MemberConfig.of("shop", "n1", members, directory.resolve("leases"))
                .withClientPort(clientPort));
    Map<String, Object> config = broker.config();
    config.put("isolation.level", "read_committed");
    config.put("auto.offset.reset", "earliest");
    reader = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
    reader.assign(
        IntStream.range(0, PARTITIONS).mapToObj(p -> new TopicPartition("events", p)).toList());
  }

  @AfterEach
  void stopRelays() throws Exception {
    for (Singleton relay : relays) {
      stop(relay);
    }
  }

  @AfterAll
  static void stopServers() throws Exception {
    for (AutoCloseable each : new AutoCloseable[] {reader, leases, outbox, broker}) {
      if (each != null) {
        each.close();
      }
    }
  }

  @Test
  void tenGracefulHandOversPublishEachEventOnceAndInOrder() throws Exception {
    Singleton holder = startRelay();
    for (int handOver = 0; handOver < 10; handOver++) {
      // The holder is stopped as soon as it has published the first of ten batches.
      long first = outbox.last() + 1;
      outbox.add(1_000);
      awaitSeen(first);
      Singleton successor = startRelay();
      stop(holder);
      holder = successor;
    }

    assertEachEventArrivesOnceAndInOrder();
  }

  @Test
  void aHolderKilledInATransactionLosesAndRepeatsNothing() throws Exception {
    try (PausedRelay holder = startHolder(broker.config())) {
      holder.runUntil("commitTransaction");
      holder.runUntil("send");
      holder.runUntil("commitTransaction");
    }
    startRelay();

    assertEachEventArrivesOnceAndInOrder();
  }

  @Test
  void aHolderPausedBeforeInitTransactionsOnlyRestartsItsSuccessor() throws Exception {
    Singleton successor;
    long token;
    try (PausedRelay holder = startHolder(broker.config())) {
      holder.runUntil("initTransactions");
      successor = startRelay();
      token = awaitToken(successor);
      assertEachEventArrivesOnceAndInOrder();

      // The successor may restart meanwhile and fence it, so a failure is legitimate too.
      System.out.println("Paused before initTransactions. " + holder.resume());
    }

    assertEachEventArrivesOnceAndInOrder();
    assertThat(awaitToken(successor)).isGreaterThan(token);
  }

  @Test
  void aHolderPausedBeforeASendIsFenced() throws Exception {
    assertFencedAfterAPause("commitTransaction", "send");
  }

  @Test
  void aHolderPausedBeforeItsCommitIsFenced() throws Exception {
    assertFencedAfterAPause("commitTransaction", "send", "commitTransaction");
  }

  /** Pauses the holder at the last of these calls, which are in its second batch. */
  private void assertFencedAfterAPause(String... calls) throws Exception {
    String result;
    try (PausedRelay holder = startHolder(broker.config())) {
      for (String call : calls) {
        holder.runUntil(call);
      }
      startRelay();
      assertEachEventArrivesOnceAndInOrder();

      result = holder.resume();
      System.out.println("Paused before " + calls[calls.length - 1] + ". " + result);
    }

    assertEachEventArrivesOnceAndInOrder();
    assertThat(result).startsWith("The run failed: org.apache.kafka.");
  }

  @Test
  void aCommitThatTimesOutEndsTheRunAndRepeatsNothing() throws Exception {
    String result;
    try (PausedRelay holder = startHolder(broker.addressOnly())) {
      holder.runUntil("commitTransaction");
      broker.signal("STOP");
      try {
        result = holder.resume();
        System.out.println("Paused the broker. " + result);
      } finally {
        broker.signal("CONT");
      }
    }
    startRelay();

    assertEachEventArrivesOnceAndInOrder();
    assertThat(result).startsWith("The run failed: org.apache.kafka.");
  }

  @Test
  void aRowThatCommitsLateIsNotSkipped() throws Exception {
    long late = outbox.last() + 2;
    outbox.add(5);
    outbox.execute("create table late as select * from outbox where seq = " + late);
    outbox.execute("delete from outbox where seq = " + late);

    assertRelayFails("The outbox lacks seq " + late + "; leave no gaps");
    outbox.execute("insert into outbox select * from late");

    assertEachEventArrivesOnceAndInOrder();
  }

  @Test
  void aRowWhoseSendFailsIsNotSkipped() throws Exception {
    String where = " where seq = " + (outbox.last() + 2);
    outbox.add(5);
    outbox.execute("update outbox set payload = repeat('x', 2000000)" + where);

    assertRelayFails("RecordTooLargeException");
    outbox.execute("update outbox set payload = cast(seq as varchar)" + where);

    assertEachEventArrivesOnceAndInOrder();
  }

  @Test
  void aRelayWithoutAPositionRepeatsNothingAndContinuesOnceItIsSet() throws Exception {
    Singleton first = startRelay();
    assertEachEventArrivesOnceAndInOrder();
    stop(first);
    try (Admin admin = Admin.create(broker.config())) {
      // Waits until the last transaction is complete, so that no offset is pending.
      admin.fenceProducers(List.of("outbox-relay")).all().get();
      admin.deleteConsumerGroups(List.of("outbox-relay")).all().get();
    }

    assertRelayFails("outbox-relay has no position; set the last published seq");
    Tasks.setPosition(broker.config(), outbox.last());

    assertEachEventArrivesOnceAndInOrder();
  }

  @Test
  void raisingTheCounterAfterLostCommitsKeepsNewRowsFromBeingSkipped() throws Exception {
    startRelay();
    assertEachEventArrivesOnceAndInOrder();
    outbox.loseLast(5);

    outbox.raiseCounter(outbox.last());

    assertEachEventArrivesOnceAndInOrder();
  }

  /** Starts a relay, waits for its failure, and leaves it retrying. */
  private void assertRelayFails(String message) {
    OutboxRelay relay = new OutboxRelay(Outbox.dataSource(outbox.url()), broker.config());
    List<String> failures = new CopyOnWriteArrayList<>();
    relays.add(
        Singleton.builder(leases, LeaseSettings.of("outbox-relay", "a", Duration.ofSeconds(30)))
            .retryInterval(Duration.ofMillis(500))
            .start(context -> {
              try {
                relay.run(context);
              } catch (RuntimeException e) {
                failures.add(e + ", caused by " + e.getCause());
                throw e;
              }
            }));
    awaitAsserted(() -> assertThat(failures.toString()).contains(message));
  }

  /** Starts the only relay, in a child JVM, with three batches to publish. */
  private static PausedRelay startHolder(Map<String, Object> kafka) throws Exception {
    outbox.add(300);
    return PausedRelay.start(directory, "127.0.0.1:" + clientPort, outbox.url(), kafka);
  }

  private Singleton startRelay() {
    Singleton relay =
        Tasks.startRelay(
            leases, "relay-" + instances++, Outbox.dataSource(outbox.url()), broker.addressOnly());
    relays.add(relay);
    return relay;
  }

  private static void stop(Singleton relay) throws Exception {
    relay.shutdown().toCompletableFuture().get(JavaProcess.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
  }

  private static long awaitToken(Singleton relay) {
    return await()
        .atMost(JavaProcess.TIMEOUT)
        .until(relay::fencingToken, OptionalLong::isPresent)
        .orElseThrow();
  }

  /** Adds an event for each key. Once these have arrived, so has every earlier record. */
  private static void assertEachEventArrivesOnceAndInOrder() throws Exception {
    outbox.add(Outbox.KEYS);
    for (int i = 0; i < Outbox.KEYS; i++) {
      awaitSeen(outbox.last() - i);
    }
    assertThat(SEEN).isEqualTo(outbox.events());
  }

  private static void awaitSeen(long seq) {
    await("event " + seq)
        .atMost(JavaProcess.TIMEOUT)
        .pollInSameThread()
        .pollInterval(Duration.ofMillis(10))
        .until(() -> {
          for (var record : reader.poll(Duration.ofMillis(10))) {
            assertThat(record.headers().lastHeader("seq").value())
                .asString(UTF_8)
                .isEqualTo(record.value());
            SEEN.computeIfAbsent(record.key(), key -> new ArrayList<>())
                .add(Long.parseLong(record.value()));
          }
          return SEEN.values().stream().anyMatch(events -> events.contains(seq));
        });
  }
}
