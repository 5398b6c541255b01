package io.leasehold.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.Lease;
import io.leasehold.LeaseSettings;
import io.leasehold.TimedLease;
import io.leasehold.raft.internal.lease.ClientDriver;
import io.leasehold.raft.internal.meters.NodeMeters;
import io.leasehold.store.core.Limits;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** A node's metrics for lease calls, renewals, losses and store events. */
final class ClientMetricsTest {

  private final MeterRegistry registry = new SimpleMeterRegistry();
  private final List<NodeMeters> opened = new ArrayList<>();
  private final ClientFixture fixture = fixture(Limits.DEFAULT, false);

  private ClientFixture fixture(Limits limits, boolean byLease) {
    return new ClientFixture(
        limits,
        store -> {
          NodeMeters meters = NodeMeters.open(registry, "shop", store, () -> 0, byLease);
          opened.add(meters);
          return meters.holder();
        });
  }

  private long acquires(String outcome, boolean queued) {
    return timer("leasehold.acquires", "outcome", outcome, "queued", "" + queued).count();
  }

  private Timer timer(String name, String... tags) {
    return registry.get(name).tags(tags).timer();
  }

  private double count(String name, String... tags) {
    return registry.get(name).tags(tags).counter().count();
  }

  private double gauge(String name) {
    return registry.get(name).gauge().value();
  }

  @Test
  void acquireTimerIsTaggedWithTheOutcome() {
    fixture.store.holdProposals();
    CompletableFuture<Boolean> slow = fixture.lease("a").acquire().toCompletableFuture();
    fixture.advance(Duration.ofMillis(300));
    fixture.store.resumeProposals();
    assertThat(fixture.result(slow)).isTrue();
    assertThat(fixture.result(fixture.lease("b").acquire())).isFalse();
    CompletableFuture<Boolean> cancelled =
        fixture.lease("b").acquire(Duration.ofSeconds(9)).toCompletableFuture();
    fixture.settle();
    cancelled.cancel(false);

    assertThat(acquires("acquired", false)).isOne();
    assertThat(
            timer("leasehold.acquires", "outcome", "acquired", "queued", "false")
                .totalTime(TimeUnit.MILLISECONDS))
        .isBetween(300.0, 310.0);
    assertThat(acquires("refused", false)).isOne();
    assertThat(acquires("cancelled", true)).isOne();
    assertThat(acquires("acquired", true)).isZero();
  }

  @Test
  void failedAcquiresAreTaggedIndeterminateOrUnavailable() {
    fixture.store.holdProposals();
    CompletableFuture<Boolean> unknown = fixture.lease("a").acquire().toCompletableFuture();
    fixture.advance(Duration.ofSeconds(10));
    assertThat(unknown).isCompletedExceptionally();
    fixture.store.stop("the disk is full");
    CompletableFuture<Boolean> refused = fixture.lease("b").acquire().toCompletableFuture();
    fixture.settle();
    assertThat(refused).isCompletedExceptionally();

    assertThat(acquires("indeterminate", false)).isOne();
    assertThat(acquires("unavailable", false)).isOne();
    assertThat(count("leasehold.attempts.failed", "cause", "unanswered")).isPositive();
  }

  /** Makes the same calls as a ShedLock job that ends before its lockAtLeastFor. */
  @Test
  void timedLeaseCallsAreCountedAndAnExpiryChangeIsNotCountedAsATakeover() {
    TimedLease lock = fixture.holder.node().timedLease("report", "a");
    TimedLease other = fixture.holder.node().timedLease("report", "b");

    assertThat(fixture.result(lock.acquire(Duration.ofSeconds(30)))).isTrue();
    assertThat(fixture.result(other.acquire(Duration.ofSeconds(30)))).isFalse();
    assertThat(fixture.result(lock.expireAfter(Duration.ofSeconds(4)))).isTrue();
    fixture.result(lock.release());
    fixture.result(other.release());

    assertThat(events("taken-over")).isZero();
    assertThat(events("rescheduled")).isOne();
    assertThat(acquires("acquired", false)).isOne();
    assertThat(acquires("refused", false)).isOne();
    assertThat(timer("leasehold.releases", "outcome", "released").count()).isOne();
    assertThat(timer("leasehold.releases", "outcome", "not-held").count()).isOne();
  }

  @Test
  void failedAndCancelledTimedAcquiresAreCounted() {
    fixture.store.holdProposals();
    Duration duration = Duration.ofSeconds(30);
    var failed = fixture.holder.node().timedLease("report", "a").acquire(duration);
    fixture
        .holder
        .node()
        .timedLease("report", "b")
        .acquire(duration)
        .toCompletableFuture()
        .cancel(false);
    fixture.advance(Duration.ofSeconds(10));

    assertThat(failed).isCompletedExceptionally();
    assertThat(acquires("unavailable", false)).isOne();
    assertThat(acquires("cancelled", false)).isOne();
  }

  @Test
  void releaseTimerDistinguishesReleasedFromNotHeld() {
    Lease held = fixture.held();
    fixture.result(held.release());
    fixture.result(held.release());

    assertThat(timer("leasehold.releases", "outcome", "released").count()).isOne();
    assertThat(timer("leasehold.releases", "outcome", "not-held").count()).isOne();
    assertThat(gauge("leasehold.held")).isZero();
  }

  @Test
  void renewalsRecordTheTimeLeftUntilTheDeadline() {
    fixture.held();
    assertThat(gauge("leasehold.held")).isOne();
    fixture.advance(Duration.ofSeconds(10));

    var used = registry.get("leasehold.deadline.used").summary();
    assertThat(used.count()).isBetween(9L, 11L);
    double usual = (double) ClientFixture.INTERVAL.toMillis() / ClientFixture.VALIDITY.toMillis();
    assertThat(used.max()).isBetween(usual, usual + 0.01);
    assertThat(timer("leasehold.deadline.left").mean(TimeUnit.SECONDS)).isBetween(1.3, 1.5);
    assertThat(timer("leasehold.renewals", "outcome", "acknowledged").count())
        .isGreaterThanOrEqualTo(used.count());
    assertThat(timer("leasehold.renewals", "outcome", "unconfirmed").count()).isZero();
  }

  @Test
  void lossesAreCountedByTheirReasons() {
    fixture.held();
    fixture.otherRevokes();
    fixture.settle();
    fixture.held();
    fixture.pauseProcess(ClientFixture.TTL);
    fixture.advance(ClientFixture.TTL);

    assertThat(count("leasehold.losses", "reason", "revoked")).isOne();
    assertThat(count("leasehold.losses", "reason", "unreachable")).isOne();
    assertThat(count("leasehold.losses", "reason", "closed")).isZero();
    assertThat(gauge("leasehold.held")).isZero();
  }

  @Test
  void waitingGaugeCountsAWaiterUntilTheHandOver() {
    fixture.otherAcquires();
    CompletableFuture<Boolean> waiter =
        fixture.lease("a").acquire(Duration.ofSeconds(30)).toCompletableFuture();
    fixture.advance(ClientFixture.PAST_LINGER);
    assertThat(gauge("leasehold.waiting")).isOne();
    assertThat(count("leasehold.handovers")).isZero();

    fixture.otherReleases();
    fixture.settle();

    fixture.advance(ClientFixture.INTERVAL);
    assertThat(fixture.result(waiter)).isTrue();
    assertThat(count("leasehold.handovers")).isOne();
    assertThat(gauge("leasehold.waiting")).isZero();
    assertThat(acquires("acquired", true)).isOne();
  }

  @Test
  void batchSizesAndUnsentCommandsAreMeasured() {
    fixture.advance(Duration.ofSeconds(1));
    fixture.store.holdProposals();
    var unusedFirst = fixture.lease("a").acquire();
    fixture.advance(ClientFixture.PAST_LINGER);
    var unusedSecond = fixture.lease("b").acquire();
    var unusedThird = fixture.lease("c").acquire();
    assertThat(gauge("leasehold.unsent")).isEqualTo(2);
    fixture.store.resumeProposals();
    fixture.advance(ClientFixture.PAST_LINGER);

    assertThat(gauge("leasehold.unsent")).isZero();
    assertThat(registry.get("leasehold.batches").summary().max()).isEqualTo(2);
  }

  @Test
  void rejectionsByNodeAndStoreLimitsAreCounted() {
    ClientFixture small = fixture(new Limits(2_000, 0, 1, 50_000, 100, 100), false);
    small.held();
    Lease other =
        small.holder.lease(
            LeaseSettings.of("scanner", "a", ClientFixture.TTL).withAcquireRetries(1));
    small.failure(other.acquire());
    assertThat(count("leasehold.limited", "limit", "store")).isOne();

    small.store.holdProposals();
    for (int i = 0; i <= ClientDriver.CALLS_MAX + 1; i++) {
      var _ = small.holder.inspector().list();
    }
    assertThat(count("leasehold.limited", "limit", "node")).isPositive();
  }

  @Test
  void watcherThatHasMissedEventsIsCounted() {
    var _ = fixture.holder.inspector().watchAll(_ -> {});
    fixture.settle();
    fixture.store.replace();
    fixture.settle();

    assertThat(count("leasehold.rereads", "cause", "replaced")).isOne();
    assertThat(count("leasehold.rereads", "cause", "behind")).isZero();
  }

  @Test
  void storeEventsAndLeaderChangesAreCounted() {
    fixture.held();
    fixture.otherRevokes();
    fixture.store.lead(Optional.of("n2"));
    fixture.store.lead(Optional.empty());
    fixture.store.lead(Optional.of("n2"));
    fixture.store.lead(Optional.of("n3"));

    assertThat(events("granted")).isOne();
    assertThat(events("revoked")).isOne();
    assertThat(events("expired")).isZero();
    assertThat(registry.get("leasehold.leader.changes").functionCounter().count()).isEqualTo(3);
  }

  private double events(String kind) {
    return registry.get("leasehold.events").tag("kind", kind).functionCounter().count();
  }

  @Test
  void leaseTagIsAddedOnlyWhenEnabled() {
    assertThat(registry.getMeters())
        .noneSatisfy(meter -> assertThat(meter.getId().getTag("lease")).isNotNull());
    MeterRegistry own = new SimpleMeterRegistry();
    ClientFixture named =
        new ClientFixture(
            Limits.DEFAULT, store -> NodeMeters.open(own, "shop", store, () -> 0, true).holder());
    named.held();

    assertThat(
            own.get("leasehold.acquires")
                .tags("lease", ClientFixture.PRINTER, "outcome", "acquired")
                .timers())
        .extracting(Timer::count)
        .containsExactlyInAnyOrder(1L, 0L);
    assertThat(own.get("leasehold.held").gauge().getId().getTag("lease")).isNull();
  }

  @Test
  void closeRemovesOnlyTheNodesOwnMeters() {
    Meter own = registry.counter("jobs.done");
    assertThat(registry.getMeters()).hasSizeGreaterThan(50);

    opened.forEach(NodeMeters::close);

    assertThat(registry.getMeters()).containsExactly(own);
  }
}
