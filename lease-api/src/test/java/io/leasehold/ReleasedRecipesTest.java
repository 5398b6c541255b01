package io.leasehold;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.lock.LeaseSemaphore;
import io.leasehold.lock.ReadWriteLease;
import io.leasehold.memory.InMemoryCluster;
import io.leasehold.partition.Partitions;
import io.leasehold.time.VirtualTime;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/**
 * Recipes of different versions exclude each other only if they use the same leases. Release 3
 * (f9b15d6) wrote its fixture from {@link #transcript}, and release 4 (60ee112) from {@link
 * #tickets}.
 */
final class ReleasedRecipesTest {
  private static final Duration WAIT = Duration.ofMinutes(5);

  private final VirtualTime time = new VirtualTime();
  private final Random random = new Random(1);
  private final List<String> lines = new ArrayList<>();

  @Test
  void namesOwnersValuesAndAssignmentsMatchRelease3() throws IOException {
    try (InputStream fixture = getClass().getResourceAsStream("recipes-f9b15d6.txt")) {
      assertThat(transcript())
          .isEqualTo(withCurrentQueues(new String(fixture.readAllBytes(), UTF_8)).lines().toList());
    }
  }

  @Test
  void ticketsMatchRelease4() throws IOException {
    try (InputStream fixture = getClass().getResourceAsStream("tickets-60ee112.txt")) {
      assertThat(tickets()).isEqualTo(new String(fixture.readAllBytes(), UTF_8).lines().toList());
    }
  }

  /**
   * Updates release 3's transcript with two later changes: the semaphore's tickets and the marker
   * in a writer's owner. Exclusion depends on neither.
   */
  private static String withCurrentQueues(String released) {
    return released
        .replaceAll(
            "(exports/permits/0 .*)\\Rexports/queue (.*)''",
            "exports/permits#" + "x".repeat(18) + " $2''\n$1")
        .replaceAll("(catalog/writer owner=a#x{15})x", "$1t");
  }

  List<String> transcript() {
    try (InMemoryCluster cluster = InMemoryCluster.onVirtualTime(time)) {
      LeaseProvider leases = cluster.node("n1");
      recordLocks(leases);
      recordPartitions(leases);
    }
    for (String key : List.of("", "order-17", "請求")) {
      lines.add("key '%s' is in partition %s".formatted(key, Partitions.partitionOf(key, 1_000)));
    }
    return lines;
  }

  /** Lists the tickets in queue order. Only their random ids, the last 16 digits, are masked. */
  List<String> tickets() {
    try (InMemoryCluster cluster = InMemoryCluster.onVirtualTime(time)) {
      LeaseProvider leases = cluster.node("n1");
      ReadWriteLease catalog = ReadWriteLease.of(leases, settings("catalog", "a"), time, random);
      for (int slot = 0; slot < LeaseSemaphore.PERMITS_MAX; slot++) {
        var _ = leases.lease(settings("exports/permits/" + slot, "other")).acquire();
      }
      for (int permits : List.of(1, 17, LeaseSemaphore.PERMITS_MAX)) {
        var _ =
            LeaseSemaphore.of(leases, settings("exports", "a"), permits, time, random)
                .acquireAsync(WAIT);
        time.advance(Duration.ofSeconds(1));
      }
      for (boolean write : List.of(true, true, false, true)) {
        var _ = write ? catalog.acquireWriteAsync(WAIT) : catalog.acquireReadAsync(WAIT);
        time.advance(Duration.ofSeconds(1));
      }
      return leases.inspector().list().toCompletableFuture().join().stream()
          .filter(lease -> lease.name().contains("#"))
          .sorted(Comparator.comparingLong(LeaseStatus::fencingToken))
          .map(it -> "%s owner=%s value='%s'".formatted(it.name(), it.owner(), it.value()))
          .map(line -> line.replaceAll("[0-9a-f]{16} ", "<id> "))
          .toList();
    }
  }

  private void recordLocks(LeaseProvider leases) {
    for (String owner : List.of("a", "b")) {
      var _ =
          LeaseSemaphore.of(leases, settings("exports", owner), 1, time, random).acquireAsync(WAIT);
      recordLeases(leases, "exports", owner + " requests the only permit");
    }
    ReadWriteLease catalog = ReadWriteLease.of(leases, settings("catalog", "a"), time, random);
    var reader = catalog.acquireReadAsync(WAIT);
    recordLeases(leases, "catalog", "a reader holds");
    var writer = catalog.acquireWriteAsync(WAIT);
    recordLeases(leases, "catalog", "a writer waits");
    reader.toCompletableFuture().join().close();
    recordLeases(leases, "catalog", "the writer holds");
    assertThat(writer).isCompleted();
  }

  private void recordPartitions(LeaseProvider leases) {
    Partitions first = worker(leases, "a", 7, 0);
    recordLeases(leases, "orders", "one worker");
    worker(leases, "b", 7, 0);
    recordLeases(leases, "orders", "a second worker");
    worker(leases, "c", 1, 5);
    recordLeases(leases, "orders", "a third, with a cap and a priority");
    var _ = first.shutdown();
    recordLeases(leases, "orders", "the first has left");
  }

  private Partitions worker(LeaseProvider leases, String owner, int cap, int priority) {
    return Partitions.builder(leases, settings("orders", owner), 7)
        .maxPerWorker(cap)
        .priority(priority)
        .timer(time)
        .random(random)
        .startAsync(context -> {
          CompletableFuture<Void> ended = new CompletableFuture<>();
          context.onCancel(() -> ended.complete(null));
          return ended;
        });
  }

  private static LeaseSettings settings(String name, String owner) {
    return LeaseSettings.of(name, owner, Duration.ofSeconds(10)).withValue(owner + ":80 grüße");
  }

  /** Masks the random ids, of which only the length is part of the format. */
  private void recordLeases(LeaseProvider leases, String prefix, String step) {
    time.advance(Duration.ofSeconds(5));
    lines.add("# " + step);
    for (LeaseStatus lease :
        leases.inspector().listPrefix(prefix, "", 100).toCompletableFuture().join()) {
      lines.add(
          "%s owner=%s value='%s'"
              .formatted(lease.name(), lease.owner(), lease.value())
              .replaceAll("(?<=#|readers/|\\G(?!^))[0-9a-f]", "x"));
    }
  }
}
