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
import io.leasehold.raft.meters.NodeMeters;
import io.leasehold.store.core.Limits;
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
import org.junit.jupiter.api.Test;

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

  private final class Provider implements LeaseProvider {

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
