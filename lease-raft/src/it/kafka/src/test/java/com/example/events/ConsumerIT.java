package com.example.events;

import static com.example.support.Waits.awaitAsserted;
import static com.example.support.Waits.awaitUntil;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.example.support.JavaProcess;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.memory.InMemoryCluster;
import io.leasehold.memory.InMemoryLeases;
import io.leasehold.partition.Partitions;
import io.leasehold.singleton.Singleton;
import io.leasehold.singleton.SingletonContext;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(600)
final class ConsumerIT {

  @AutoClose private static Broker broker;

  private final List<String> handled = new CopyOnWriteArrayList<>();

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    broker = Broker.start(directory);
    broker.createTopic("events", 6);
  }

  private static List<String> values(String prefix, int count) {
    return IntStream.range(0, count).mapToObj(number -> prefix + number).toList();
  }

  private static void finish(CompletionStage<Void> stop) throws Exception {
    stop.toCompletableFuture().get(JavaProcess.TIMEOUT.toSeconds(), SECONDS);
  }

  private void awaitHandled(List<String> values) {
    awaitAsserted(() -> assertThat(List.copyOf(handled)).containsAll(values));
  }

  /** The manual's consumer. Each test leaves the topic consumed and committed. */
  @Nested
  final class CommittingItself {

    @Test
    void workersHandleAllPartitionsAcrossMovesAndAStop() throws Exception {
      try (LeaseProvider leases = InMemoryLeases.create()) {
        Partitions first = startWorker(leases, "a");
        appendToAllPartitionsAndAwait("before ");
        Partitions second = startWorker(leases, "b");
        awaitUntil(() -> second.owned().size() == 3);
        appendToAllPartitionsAndAwait("moved ");
        finish(first.shutdown());
        appendToAllPartitionsAndAwait("stopped ");
        finish(second.shutdown());
      }
    }

    private Partitions startWorker(LeaseProvider leases, String id) {
      return Tasks.startConsumer(
          leases, id, broker.addressOnly(), record -> handled.add(record.value()));
    }

    private void appendToAllPartitionsAndAwait(String prefix) throws Exception {
      List<String> all = new ArrayList<>();
      for (int partition = 0; partition < 6; partition++) {
        List<String> values = values(prefix + partition + "-", 15);
        broker.append("events", partition, values);
        all.addAll(values);
      }
      awaitHandled(all);
    }

    @Test
    void aGracefulStopFinishesItsPollAndRepeatsNothing() throws Exception {
      List<String> values = append("stop ");

      runUntil(values.get(14), FakeContext::cancel);
      assertThat(handled).isEqualTo(values.subList(0, 20));

      assertThat(successorOf(values)).isEqualTo(values.subList(20, 30));
    }

    @Test
    void aLostLeaseEndsThePollAndTheSuccessorRepeatsIt() throws Exception {
      List<String> values = append("loss ");

      runUntil(values.get(14), FakeContext::lose);
      assertThat(handled).isEqualTo(values.subList(0, 15));

      assertThat(successorOf(values)).isEqualTo(values.subList(10, 30));
    }

    @Test
    void aFailedHandlerSkipsNothing() throws Exception {
      List<String> values = append("failure ");
      Consumer<FakeContext> fail =
          context -> {
            throw new IllegalArgumentException("The handler failed");
          };

      assertThatThrownBy(() -> runUntil(values.get(14), fail)).hasMessage("The handler failed");

      assertThat(successorOf(values)).isEqualTo(values.subList(10, 30));
    }

    @Test
    void tooFewPartitionsAreRejected() {
      EventConsumer consumer = new EventConsumer(broker.config(), record -> {});

      assertThatThrownBy(() -> consumer.run(new FakeContext(5)))
          .hasMessage("events has 6 partitions, not 5; create the topic or change the count");
    }

    /** Appends three polls to partition 0, after consuming what another test may have left. */
    private List<String> append(String prefix) throws Exception {
      broker.append("events", 0, List.of(prefix));
      runUntil(prefix, FakeContext::cancel);
      handled.clear();
      List<String> values = values(prefix, 30);
      broker.append("events", 0, values);
      return values;
    }

    private List<String> successorOf(List<String> values) {
      handled.clear();
      runUntil(values.get(values.size() - 1), FakeContext::cancel);
      return handled;
    }

    private void runUntil(String value, Consumer<FakeContext> action) {
      FakeContext context = new FakeContext(6);
      new EventConsumer(
              broker.config(),
              record -> {
                handled.add(record.value());
                if (record.value().equals(value)) {
                  action.accept(context);
                }
              })
          .run(context);
    }
  }

  /** A consumer with Kafka's defaults, which is cancelled while it handles record 55 of 400. */
  @Nested
  final class AutoCommitting {

    private final List<String> values = values("", 400);
    private final CountDownLatch inRecord55 = new CountDownLatch(1);
    @AutoClose private final InMemoryCluster cluster = InMemoryCluster.inRealTime();

    @Test
    void aSingletonsCloseSkipsNothing() throws Exception {
      fill("singleton");
      Singleton first = singleton("a").start(context -> consume("singleton", context, true));

      startSuccessorInRecord55("singleton");
      first.close();

      assertThat(handledAtTheEndOf("singleton")).isEqualTo(values);
    }

    @Test
    void aProvidersCloseSkipsNothing() throws Exception {
      fill("provider");
      singleton("a").start(context -> consume("provider", context, true));

      startSuccessorInRecord55("provider");
      cluster.node("a").close();

      assertThat(handledAtTheEndOf("provider")).isEqualTo(values);
    }

    @Test
    void aPartitionsMoveSkipsNothing() throws Exception {
      fill("move");
      Partitions first = worker("a").start(context -> consume("move", context, true));

      inRecord55.await();
      Partitions second = worker("b").priority(1).start(context -> consume("move", context, true));
      awaitUntil(() -> first.owned().isEmpty() && !second.owned().isEmpty());

      assertThat(handledAtTheEndOf("move")).isEqualTo(values);
    }

    @Test
    void anInterruptSkipsTheRestOfThePoll() throws Exception {
      fill("interrupt");
      Singleton first =
          singleton("a")
              .shutdownGrace(Duration.ZERO)
              .start(context -> consume("interrupt", context, false));

      startSuccessorInRecord55("interrupt");
      first.close();

      assertThat(handledAtTheEndOf("interrupt")).isEqualTo(values.subList(0, 55));
    }

    private void startSuccessorInRecord55(String topic) throws InterruptedException {
      inRecord55.await();
      singleton("b").start(context -> consume(topic, context, true));
    }

    private Singleton.Builder singleton(String node) {
      return Singleton.builder(cluster.node(node), settings(node));
    }

    private Partitions.Builder worker(String node) {
      return Partitions.builder(cluster.node(node), settings(node), 1);
    }

    /** No stall of a busy machine reaches this TTL. */
    private static LeaseSettings settings(String owner) {
      return LeaseSettings.of("consumer", owner, Duration.ofMinutes(2));
    }

    private void fill(String topic) throws Exception {
      broker.createTopic(topic, 1);
      broker.append(topic, 0, values);
    }

    /** Waits until the successor has reached the end of the topic. */
    private List<String> handledAtTheEndOf(String topic) throws Exception {
      broker.append(topic, 0, List.of("end"));
      awaitHandled(List.of("end"));
      handled.remove("end");
      return handled;
    }

    private void consume(String topic, SingletonContext context, boolean resumes)
        throws InterruptedException {
      Map<String, Object> config = broker.config();
      config.put("group.id", topic);
      config.put("auto.offset.reset", "earliest");
      var text = new StringDeserializer();
      try (var consumer = new KafkaConsumer<>(config, text, text)) {
        consumer.subscribe(List.of(topic));
        while (context.checkAlive()) {
          for (var record : consumer.poll(Duration.ofMillis(100))) {
            handle(record.value(), context, resumes);
          }
        }
      }
    }

    /** Record 55 lasts until the cancellation if it resumes, and otherwise until an interrupt. */
    private void handle(String value, SingletonContext context, boolean resumes)
        throws InterruptedException {
      if (value.equals("55") && inRecord55.getCount() > 0) {
        CountDownLatch cancelled = new CountDownLatch(1);
        if (resumes) {
          context.onCancel(cancelled::countDown);
        }
        inRecord55.countDown();
        cancelled.await();
      }
      Thread.sleep(1); // work that an interrupt ends
      handled.add(value);
    }
  }
}
