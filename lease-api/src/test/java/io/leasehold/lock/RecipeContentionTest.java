package io.leasehold.lock;

import static io.leasehold.lock.RecipeFixture.FOREVER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.memory.InMemoryCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Real threads share one instance of each recipe, so that steps race with their withdrawal. */
final class RecipeContentionTest {

  private static final int THREADS = 4;
  private static final int ROUNDS = 100;

  @AutoClose private final InMemoryCluster cluster = InMemoryCluster.inRealTime();
  private final LeaseProvider leases = cluster.node("n1");
  private final LeaseSettings settings = LeaseSettings.of("shared", "pod", Duration.ofHours(1));
  private final AtomicInteger load = new AtomicInteger();

  private interface Acquire {
    HeldLease within(Duration maxWait) throws Exception;
  }

  /**
   * Acquires twice, with a wait short enough to race with the grant and then with an unlimited one.
   * Asserts that the holders' total weight stays within {@code loadMax}.
   */
  private void hold(Acquire acquire, int round, int weight, int loadMax) throws Exception {
    for (Duration maxWait : List.of(Duration.ofNanos(round * 5_000L), FOREVER)) {
      try (HeldLease held = acquire.within(maxWait)) {
        assertThat(load.addAndGet(weight)).isLessThanOrEqualTo(loadMax);
        assertThat(leases.inspector().list().toCompletableFuture().join()).isNotEmpty();
        assertThat(held.checkAlive()).isTrue();
        load.addAndGet(-weight);
      } catch (TimeoutException _) {
        assertThat(maxWait).isNotEqualTo(FOREVER);
      }
    }
  }

  private interface Round {
    void run(int round) throws Exception;
  }

  private void contend(Round work) {
    Attempt.Work rounds =
        () -> {
          for (int round = 0; round < ROUNDS; round++) {
            work.run(round);
          }
        };
    for (Attempt thread : Stream.generate(() -> Attempt.of(rounds)).limit(THREADS).toList()) {
      assertThat(thread.end()).succeedsWithin(Duration.ofMinutes(2));
    }
    await().until(() -> leases.inspector().list().toCompletableFuture().join().isEmpty());
  }

  @Test
  void permitsStayWithinTheCount() {
    LeaseSemaphore semaphore = LeaseSemaphore.of(leases, settings, 2);

    contend(round -> hold(semaphore::acquire, round, 1, 2));
  }

  @Test
  void writerExcludesReadersAndOtherWriters() {
    ReadWriteLease lease = ReadWriteLease.of(leases, settings);

    contend(round -> {
      hold(lease::acquireRead, round, 1, THREADS);
      hold(lease::acquireWrite, round, THREADS, THREADS);
    });
  }

  @Test
  void overlappingScopesExcludeEachOther() {
    List<List<String>> pairs = List.of(List.of("a", "b"), List.of("b", "c"), List.of("c", "a"));

    contend(round ->
        hold(
            maxWait -> LeaseScope.acquireAll(leases, pairs.get(round % 3), settings.ttl(), maxWait),
            round,
            1,
            1));
  }

  @Test
  void blockedActionOfOneWaiterDoesNotDelayTheOthers() throws Exception {
    LeaseSemaphore semaphore = LeaseSemaphore.of(leases, settings, 1);
    Permit held = semaphore.acquire(FOREVER);
    CompletableFuture<Void> unblocked = new CompletableFuture<>();
    for (int i = 0; i < ROUNDS; i++) {
      var _ =
          semaphore
              .acquireAsync(FOREVER)
              .thenAccept(permit -> {
                permit.close();
                load.incrementAndGet();
                unblocked.join();
              });
    }

    try {
      var _ = held.release();
      await().until(() -> load.get() == ROUNDS);
    } finally {
      unblocked.complete(null);
    }
  }
}
