package io.leasehold.partition;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import io.leasehold.LeaseSettings;
import io.leasehold.memory.InMemoryLeases;
import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Arguments, and blocking tasks in real time. */
final class PartitionsTest {

  private static final LeaseSettings SETTINGS =
      LeaseSettings.of("orders", "a", Duration.ofHours(1));

  @AutoClose private final InMemoryLeases leases = InMemoryLeases.create();

  @Test
  void closeCancelsTheTasksAndWaitsForTheirLastCheckpoint() {
    CountDownLatch running = new CountDownLatch(3);
    List<String> checkpoints = new CopyOnWriteArrayList<>();
    Partitions worker =
        Partitions.builder(leases, SETTINGS, 3)
            .start(context -> {
              try {
                running.countDown();
                context.sleep(ChronoUnit.FOREVER.getDuration());
              } finally {
                checkpoints.add(Thread.currentThread().getName() + " " + context.isHeld());
              }
            });
    await().until(() -> running.getCount() == 0);

    worker.close();

    assertThat(checkpoints)
        .containsExactlyInAnyOrder(
            "partition-orders-0 true", "partition-orders-1 true", "partition-orders-2 true");
    assertThat(worker.statistics().taskFailures()).isZero();
    assertThat(leases.inspector().list().toCompletableFuture().join()).isEmpty();
  }

  @Test
  void everyTaskRunsOnAThreadOfTheGivenFactory() {
    List<String> threads = new CopyOnWriteArrayList<>();
    Partitions worker =
        Partitions.builder(leases, SETTINGS, 2)
            .threadFactory(task -> new Thread(task, "application"))
            .start(context -> {
              threads.add(Thread.currentThread().getName());
              context.sleep(ChronoUnit.FOREVER.getDuration());
            });
    await().until(() -> threads.size() == 2);
    worker.close();

    assertThat(threads).containsExactly("application", "application");
  }

  @Test
  void statisticsPrintTheirValues() {
    try (Partitions worker =
        Partitions.builder(leases, SETTINGS, 3)
            .start(context -> context.sleep(ChronoUnit.FOREVER.getDuration()))) {
      await()
          .untilAsserted(() ->
              assertThat(worker.statistics())
                  .hasToString(
                      "PartitionStatistics[workers=1, stopping=0, taskStarts=3, taskFailures=0, failing=[], stuck=[], backingOff=false, unowned=[]]"));
    }
  }

  @Test
  void taskMayCloseItsOwnWorker() throws Exception {
    CompletableFuture<Partitions> self = new CompletableFuture<>();
    CompletableFuture<Void> returned = new CompletableFuture<>();
    self.complete(
        Partitions.builder(leases, SETTINGS, 1)
            .start(_ -> {
              self.join().close();
              returned.complete(null);
            }));

    returned.get(60, SECONDS);
    assertThat(self.join().shutdown()).succeedsWithin(Duration.ofMinutes(1));
  }

  /** The first expected value is CRC-32's check value; the second is from zlib. */
  @Test
  void keysMapToPartitionsByCrc32() {
    assertThat(Partitions.partitionOf("123456789", 10_000)).isEqualTo((int) (0xCBF43926L % 10_000));
    assertThat(Partitions.partitionOf("Müller", 64)).isEqualTo(5);
    assertThat(Partitions.partitionOf("", 64)).isZero();
  }

  @Test
  void invalidNumberIsRejectedWithTheArgumentsName() {
    for (int count : List.of(-1, 0, Partitions.COUNT_MAX + 1)) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> Partitions.builder(leases, SETTINGS, count))
          .withMessage("count must be from 1 to 16384: " + count);
    }
    Partitions.Builder builder = Partitions.builder(leases, SETTINGS, 2).maxPerWorker(0);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> builder.maxPerWorker(-1))
        .withMessageStartingWith("maxPerWorker");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> builder.retryInterval(Duration.ZERO))
        .withMessageStartingWith("retryInterval");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> builder.start(_ -> {}).ownerOf(2))
        .withMessage("partition must be from 0 to 1: 2");
  }

  @Test
  void nameOwnerAndValueWorkAtTheirLengthLimitsAndAreRejectedBeyondThem() {
    LeaseSettings longest =
        SETTINGS.withOwner("o".repeat(243)).withName("n".repeat(247)).withValue("\n".repeat(960));
    VirtualTime time = new VirtualTime();
    Partitions worker =
        Partitions.builder(leases, longest, Partitions.COUNT_MAX)
            .timer(time)
            .priority(Integer.MIN_VALUE)
            .maxPerWorker(1)
            .start(context -> context.sleep(ChronoUnit.FOREVER.getDuration()));
    await()
        .until(() -> {
          time.advance(Duration.ofSeconds(4));
          return worker.ownerOf(0).isPresent();
        });
    assertThat(worker.ownerOf(0).orElseThrow().value()).isEqualTo(longest.value());

    assertRejected(longest.withOwner("o".repeat(244)), "owner must have at most 243 bytes");
    assertRejected(longest.withName("n".repeat(248)), "name must have at most 247 bytes");
    assertRejected(longest.withValue("v".repeat(961)), "value must have at most 960 bytes");
    assertRejected(SETTINGS.withReclaim(true), "reclaim is not supported");
  }

  private void assertRejected(LeaseSettings settings, String message) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Partitions.builder(leases, settings, 1))
        .withMessageStartingWith(message);
  }

  @Test
  void closedProviderIsRejected() {
    leases.close();

    assertThatIllegalStateException()
        .isThrownBy(() -> Partitions.builder(leases, SETTINGS, 1).start(_ -> {}));
  }
}
