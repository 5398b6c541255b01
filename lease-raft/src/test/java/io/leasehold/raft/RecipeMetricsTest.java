package io.leasehold.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.Lease;
import io.leasehold.LeaseInspector;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.Subscription;
import io.leasehold.lock.LeaseScope;
import io.leasehold.lock.LeaseSemaphore;
import io.leasehold.lock.Permit;
import io.leasehold.lock.ReadWriteLease;
import io.leasehold.partition.Partitions;
import io.leasehold.raft.internal.meters.NodeMeters;
import io.leasehold.store.core.Limits;
import io.leasehold.testing.ForwardingLease;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The waiters of lock recipes count as waiters, although they hold a lease in the store. */
final class RecipeMetricsTest {

  private static final Duration WAIT = Duration.ofMinutes(1);
  private static final LeaseSettings LOCK = LeaseSettings.of("lock", "a", ClientFixture.TTL);

  private final MeterRegistry registry = new SimpleMeterRegistry();
  private final ClientFixture fixture =
      new ClientFixture(
          Limits.DEFAULT,
          store -> NodeMeters.open(registry, "shop", store, () -> 0, true).holder());
  private final LeaseProvider leases = new Provider();
  private final Random random = new Random(1);
  private final LeaseSemaphore semaphore = LeaseSemaphore.of(leases, LOCK, 1, fixture.time, random);
  private final ReadWriteLease lock = ReadWriteLease.of(leases, LOCK, fixture.time, random);

  @Test
  void semaphoreWaitersCountAsWaitingUntilTheyEnterOrGiveUp() {
    List<CompletableFuture<Permit>> calls = new ArrayList<>();
    for (int i = 0; i < 6; i++) {
      calls.add(settled(semaphore.acquireAsync(WAIT)));
    }
    assertGauges(1, 5);

    calls.remove(5).cancel(false);
    assertGauges(1, 4);
    for (int i = 0; i < 4; i++) {
      fixture.result(calls.get(i).join().release());
      assertGauges(1, 3 - i);
    }
    fixture.result(calls.get(4).join().release());
    assertGauges(0, 0);
  }

  @Test
  void semaphoreWaitIsOneQueuedAcquireUnderAFixedName() {
    Permit first = settled(semaphore.acquireAsync(WAIT)).join();
    var served = settled(semaphore.acquireAsync(WAIT));
    var timedOut = settled(semaphore.acquireAsync(Duration.ofSeconds(1)));
    fixture.advance(Duration.ofSeconds(5));
    fixture.result(first.release());
    assertGauges(1, 0);

    assertThat(served).isCompleted();
    assertThat(timedOut).isCompletedExceptionally();
    assertThat(waits("acquired").count()).isOne();
    assertThat(waits("acquired").totalTime(TimeUnit.SECONDS)).isBetween(5.0, 6.0);
    assertThat(waits("refused").count()).isOne();
    assertThat(sum("leasehold.handovers")).isOne();
    assertThat(registry.get("leasehold.releases").tag("outcome", "released").timers())
        .extracting(timer -> timer.getId().getTag("lease") + " " + timer.count())
        .containsExactlyInAnyOrder("lock/permits/0 1", "lock/permits# 0");
  }

  @Test
  void eachWaitingReaderAndWriterCountsOnce() {
    LeaseScope first = settled(lock.acquireWriteAsync(WAIT)).join();
    var reader = settled(lock.acquireReadAsync(WAIT));
    assertGauges(1, 1);
    var second = settled(lock.acquireWriteAsync(WAIT));
    assertGauges(1, 2);
    var third = settled(lock.acquireWriteAsync(WAIT));
    var lastReader = settled(lock.acquireReadAsync(WAIT));
    assertGauges(1, 4);

    third.cancel(false);
    second.cancel(false);
    assertGauges(1, 2);
    fixture.result(first.release());
    assertGauges(2, 0);
    fixture.result(reader.join().release());
    fixture.result(lastReader.join().release());
    assertGauges(0, 0);
  }

  @Test
  void onlyHoldersCountAsLosses() {
    for (int i = 0; i < 3; i++) {
      var unusedPermit = settled(semaphore.acquireAsync(WAIT));
      var unusedAccess =
          settled(i == 1 ? lock.acquireReadAsync(WAIT) : lock.acquireWriteAsync(WAIT));
    }

    fixture.pauseProcess(ClientFixture.TTL);
    fixture.advance(ClientFixture.TTL);

    assertThat(sum("leasehold.losses")).isEqualTo(2);
  }

  @Test
  void readersShareOneTag() {
    for (int i = 0; i < 5; i++) {
      fixture.result(settled(lock.acquireReadAsync(WAIT)).join().release());
    }

    assertThat(leaseTags()).containsExactly("lock/readers/");
    assertThat(registry.get("leasehold.releases").tag("outcome", "released").timer().count())
        .isEqualTo(5);
  }

  /** A provider cannot recognize a ticket whose handle is wrapped, so it measures that too. */
  @Test
  void ticketsBehindADecoratorShareTheirQueuesTag() {
    LeaseProvider decorated =
        new Provider() {
          @Override
          public Lease lease(LeaseSettings settings) {
            return new ForwardingLease(super.lease(settings));
          }
        };
    LeaseSemaphore permits = LeaseSemaphore.of(decorated, LOCK, 1, fixture.time, random);
    ReadWriteLease access = ReadWriteLease.of(decorated, LOCK, fixture.time, random);

    for (int i = 0; i < 6; i++) {
      var unusedPermit = settled(permits.acquireAsync(WAIT));
      var unusedAccess =
          settled(i % 3 == 2 ? access.acquireReadAsync(WAIT) : access.acquireWriteAsync(WAIT));
    }

    assertThat(leaseTags())
        .contains("lock/permits#", "lock/writer#")
        .isSubsetOf(
            "lock/permits/0", "lock/permits#", "lock/writer", "lock/writer#", "lock/readers/");
  }

  @Test
  void workersOfAGroupShareOneTag() {
    for (int i = 0; i < 3; i++) {
      Partitions worker =
          Partitions.builder(leases, LOCK, 1)
              .timer(fixture.time)
              .random(random)
              .startAsync(_ -> CompletableFuture.failedFuture(new IllegalStateException()));
      fixture.advance(Duration.ofMinutes(1));
      var _ = settled(worker.shutdown());
    }

    assertThat(leaseTags())
        .contains("lock/workers/", "lock/failing/", "lock/partitions/0")
        .isSubsetOf("lock/workers/", "lock/failing/", "lock/present/", "lock/partitions/0");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"a/readers/7", "a/workers/b", "a/workers/b#1", "a/writer#x", "a/permits/3"})
  void nameThatNoRecipeGeneratedIsItsOwnTag(String name) {
    fixture.result(leases.lease(LOCK.withName(name)).acquire());

    assertThat(leaseTags()).containsExactly(name);
  }

  private List<String> leaseTags() {
    return registry.getMeters().stream()
        .flatMap(meter -> Stream.ofNullable(meter.getId().getTag("lease")))
        .distinct()
        .toList();
  }

  private <T> CompletableFuture<T> settled(CompletionStage<T> call) {
    fixture.advance(Duration.ofMillis(200));
    return call.toCompletableFuture();
  }

  private void assertGauges(int held, int waiting) {
    fixture.advance(Duration.ofMillis(200));
    assertThat(registry.get("leasehold.held").gauge().value()).as("held").isEqualTo(held);
    assertThat(registry.get("leasehold.waiting").gauge().value()).as("waiting").isEqualTo(waiting);
  }

  private Timer waits(String outcome) {
    return registry
        .get("leasehold.acquires")
        .tags("lease", "lock/permits#", "queued", "true", "outcome", outcome)
        .timer();
  }

  private double sum(String name) {
    return registry.get(name).counters().stream().mapToDouble(Counter::count).sum();
  }

  private class Provider implements LeaseProvider {

    @Override
    public Lease lease(LeaseSettings settings) {
      return fixture.holder.node().lease(settings);
    }

    @Override
    public LeaseInspector inspector() {
      return fixture.holder.node().inspector();
    }

    @Override
    public Subscription beforeClose(Supplier<? extends CompletionStage<?>> stop) {
      return () -> {};
    }

    @Override
    public void close() {}
  }
}
