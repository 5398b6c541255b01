package io.leasehold.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.etcd.jetcd.Client;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Many acquires during an outage, on a client with jetcd's defaults. */
@EnabledIf(value = EtcdProcess.IS_ON_THE_PATH, disabledReason = EtcdProcess.IS_MISSING)
@Isolated("measures the heap")
final class EtcdOutageIT {

  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final int ACQUIRES = 2_000;

  @TempDir Path directory;

  @ParameterizedTest(name = "maxWait {0}")
  @ValueSource(strings = {"PT0S", "PT1M"})
  void failedAcquiresKeepLittleMemory(Duration maxWait) {
    try (EtcdProcess etcd = EtcdProcess.start(directory);
        Client client = Client.builder().endpoints(etcd.url()).build();
        LeaseProvider leases = EtcdLeases.onAnyVersion(client)) {
      assertThat(acquire(leases, 1, TIMEOUT, maxWait).getFirst()).succeedsWithin(TIMEOUT);
      etcd.process().close();
      long before = usedHeap();

      for (int round = 0; round < 3; round++) {
        for (var result : acquire(leases, ACQUIRES, Duration.ofSeconds(1), maxWait)) {
          assertThat(result.handle((_, failure) -> failure != null))
              .succeedsWithin(TIMEOUT)
              .isEqualTo(true);
        }
      }

      await()
          .pollInterval(Duration.ofSeconds(2))
          .atMost(Duration.ofSeconds(20))
          .untilAsserted(() -> assertThat(usedHeap() - before).isLessThan(10_000_000));
    }
  }

  @Test
  void acquiresDuringAPauseSucceedAfterIt() {
    try (EtcdProcess etcd = EtcdProcess.start(directory);
        Client client = Client.builder().endpoints(etcd.url()).build();
        LeaseProvider leases = EtcdLeases.onAnyVersion(client)) {
      etcd.process().pause();
      // Each unanswered acquire is sent four times, so these use up the window.
      var sent = acquire(leases, CallWindow.CALLS_MAX / 4, TIMEOUT, Duration.ZERO);
      await()
          .during(Duration.ofSeconds(4))
          .until(() -> sent.stream().noneMatch(CompletableFuture::isDone));
      var heldBack = acquire(leases, 10, TIMEOUT.multipliedBy(2), Duration.ZERO);
      await()
          .during(Duration.ofSeconds(1))
          .until(() -> heldBack.stream().noneMatch(CompletableFuture::isDone));

      etcd.process().resume();

      Stream.concat(sent.stream(), heldBack.stream())
          .forEach(result -> assertThat(result).succeedsWithin(TIMEOUT).isEqualTo(true));
    }
  }

  private static List<CompletableFuture<Boolean>> acquire(
      LeaseProvider leases, int count, Duration ttl, Duration maxWait) {
    return IntStream.range(0, count)
        .mapToObj(i -> leases.lease(LeaseSettings.of(ttl + "-" + i, "a", ttl)))
        .map(lease -> lease.acquire(maxWait).toCompletableFuture())
        .toList();
  }

  private static long usedHeap() {
    System.gc();
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
  }
}
