package io.leasehold.shedlock;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.leasehold.LeaseIndeterminateException;
import io.leasehold.LeaseLimits;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseStatus;
import io.leasehold.memory.InMemoryCluster;
import io.leasehold.memory.InMemoryLeases;
import io.leasehold.testing.ForwardingProvider;
import io.leasehold.testing.WithdrawnRights;
import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.DefaultLockingTaskExecutor;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockExtender;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;
import org.junit.jupiter.api.Test;

/** Cases that ShedLock's kit does not cover: several processes, crashes and exact timing. */
final class LeaseLockProviderTest {

  private static final Duration TTL = Duration.ofSeconds(10);
  private static final Duration AT_LEAST = Duration.ofSeconds(4);
  private static final Duration AT_MOST = Duration.ofMinutes(1);
  private static final Duration NANO = Duration.ofNanos(1);

  private final VirtualTime time = new VirtualTime();
  private final InMemoryCluster cluster = InMemoryCluster.onVirtualTime(time);
  private final LeaseLockProvider locks = locksOf("n1");
  private final LeaseLockProvider other = locksOf("n2");

  private LeaseLockProvider locksOf(String node) {
    return new LeaseLockProvider(
        cluster.node(node), LeaseSettings.of("shedlock", "app", TTL), time, time, () -> {});
  }

  private static LockConfiguration report(Duration atMost, Duration atLeast) {
    return new LockConfiguration(Instant.EPOCH, "report", atMost, atLeast);
  }

  private static SimpleLock lock(LeaseLockProvider locks, Duration atMost, Duration atLeast) {
    return locks.lock(report(atMost, atLeast)).orElseThrow();
  }

  private Optional<LeaseStatus> stored() {
    return cluster.node("observer").inspector().find("report").toCompletableFuture().join();
  }

  /** Follows the example in the package documentation. */
  @Test
  void taskRunsInRealTime() {
    List<String> sent = new ArrayList<>();
    Runnable report = () -> sent.add("report");
    try (LeaseProvider leases = InMemoryLeases.create();
        LeaseLockProvider provider = new LeaseLockProvider(leases, "pod-7")) {
      new DefaultLockingTaskExecutor(provider)
          .executeWithLock(
              report,
              new LockConfiguration(
                  ClockProvider.now(), "report", Duration.ofMinutes(30), Duration.ofSeconds(30)));

      assertThat(leases.inspector().find("report").toCompletableFuture().join())
          .as("until lockAtLeastFor")
          .isPresent();
    }
    assertThat(sent).containsExactly("report");
  }

  @Test
  void taskRunsOnOneProcessAtATime() {
    LockConfiguration report = report(AT_MOST, Duration.ZERO);
    List<String> ran = new ArrayList<>();

    new DefaultLockingTaskExecutor(locks)
        .executeWithLock(
            (Runnable)
                () -> {
                  ran.add("here");
                  assertThat(other.lock(report)).isEmpty();
                },
            report);
    new DefaultLockingTaskExecutor(other)
        .executeWithLock((Runnable) () -> ran.add("there"), report);

    assertThat(ran).containsExactly("here", "there");
    assertThat(stored()).isEmpty();
  }

  @Test
  void twoProvidersOfOneProcessExcludeEachOther() {
    LeaseLockProvider twin = locksOf("n1");
    SimpleLock lock = lock(locks, AT_MOST, Duration.ZERO);
    assertThat(twin.lock(report(AT_MOST, Duration.ZERO))).isEmpty();

    lock.unlock();

    assertThat(twin.lock(report(AT_MOST, Duration.ZERO))).isPresent();
  }

  @Test
  void revokedLockIsNotReleasedWhileItsTaskRuns() {
    SimpleLock lock = lock(locks, AT_MOST, Duration.ZERO);
    long token = stored().orElseThrow().fencingToken();
    assertThat(cluster.node("observer").inspector().revoke("report", token, "maintenance"))
        .isCompletedWithValue(true);

    time.advance(TTL.minus(NANO));
    assertThat(stored()).isPresent();

    lock.unlock();
    assertThat(stored()).isEmpty();
  }

  @Test
  void revokedLockIsUnlockedAfterAFailedExtension() {
    Runnable task =
        () -> {
          long token = stored().orElseThrow().fencingToken();
          assertThat(cluster.node("observer").inspector().revoke("report", token, "maintenance"))
              .isCompletedWithValue(true);
          assertThatThrownBy(() -> LockExtender.extendActiveLock(AT_MOST, Duration.ZERO))
              .isInstanceOf(LockExtender.LockCanNotBeExtendedException.class);
          assertThat(stored()).isPresent();
        };

    new DefaultLockingTaskExecutor(locks)
        .executeWithLock(
            task, new LockConfiguration(Instant.EPOCH, "report", AT_MOST, Duration.ZERO));

    assertThat(stored()).isEmpty();
  }

  @Test
  void storedOwnerStartsWithTheConfiguredOwner() {
    var _ = lock(locks, AT_MOST, Duration.ZERO);

    assertThat(stored())
        .hasValueSatisfying(held -> assertThat(held.owner()).startsWith("app/shedlock-"));
  }

  @Test
  void lockIsHeldForAsLongAsTheTaskRuns() {
    SimpleLock lock = lock(locks, AT_MOST, Duration.ZERO);

    time.advance(AT_MOST.minus(NANO));
    assertThat(stored()).isPresent();
    time.advance(NANO);

    assertThat(stored()).as("after lockAtMostFor").isEmpty();
    lock.unlock();
  }

  @Test
  void unlockAfterLockAtMostForDoesNotAffectTheNextHolder() {
    SimpleLock lock = lock(locks, AT_MOST, Duration.ZERO);
    time.advance(AT_MOST);
    SimpleLock next = lock(other, AT_MOST, Duration.ZERO);

    lock.unlock();

    assertThat(stored()).hasValueSatisfying(held -> assertThat(held.node()).isEqualTo("n2"));
    next.unlock();
  }

  @Test
  void earlyUnlockIsDeferredUntilLockAtLeastFor() {
    SimpleLock lock = lock(locks, AT_MOST, AT_LEAST);
    time.advance(Duration.ofSeconds(1));

    lock.unlock();
    time.advance(AT_LEAST.minusSeconds(1).minus(NANO));
    assertThat(stored()).isPresent();
    time.advance(NANO);

    assertThat(stored()).isEmpty();
  }

  @Test
  void lockAtLeastForIsKeptThoughTheProcessDies() {
    Duration atLeast = TTL.multipliedBy(3);
    lock(locks, AT_MOST, atLeast).unlock();
    cluster.crash("n1");

    time.advance(atLeast.minus(NANO));
    assertThat(other.lock(report(AT_MOST, Duration.ZERO))).isEmpty();
    time.advance(NANO);

    assertThat(other.lock(report(AT_MOST, Duration.ZERO))).isPresent();
  }

  @Test
  void lockAtLeastForMayBeLongerThanAnyTtl() {
    var _ = lock(locks, Duration.ofDays(3), Duration.ofDays(2));

    assertThat(stored())
        .hasValueSatisfying(held -> assertThat(held.ttl()).isEqualTo(Duration.ofHours(24)));
  }

  @Test
  void deadProcessIsReplacedAfterTheTtlHoweverLongLockAtMostForIs() {
    SimpleLock unusedLock = lock(locks, Duration.ofHours(5), Duration.ZERO);
    cluster.crash("n1");

    time.advance(TTL);

    assertThat(other.lock(report(AT_MOST, Duration.ZERO))).isPresent();
  }

  private void assertFreeAfter(Duration duration) {
    time.advance(duration.minus(NANO));
    assertThat(stored()).as("just before %s", duration).isPresent();
    time.advance(NANO);
    assertThat(stored()).as("after %s", duration).isEmpty();
  }

  @Test
  void closeInsideLockAtLeastForKeepsTheLockUntilThen() {
    lock(locks, AT_MOST, AT_LEAST).unlock();
    time.advance(ofSeconds(1));

    locks.close();
    cluster.node("n1").close();

    assertFreeAfter(AT_LEAST.minusSeconds(1));
  }

  @Test
  void closeDuringTheTaskKeepsTheLockUntilLockAtMostFor() {
    SimpleLock lock = lock(locks, AT_MOST, Duration.ZERO);
    time.advance(ofSeconds(15));

    locks.close();
    cluster.node("n1").close();
    lock.unlock();

    assertFreeAfter(AT_MOST.minusSeconds(15));
  }

  @Test
  void crashNeverKeepsTheLockBeyondLockAtMostFor() {
    lock(locks, ofSeconds(7), ofSeconds(7));
    time.advance(ofSeconds(6));

    cluster.crash("n1");

    assertFreeAfter(ofSeconds(1));
  }

  @Test
  void extendedLockAtLeastForSurvivesACrash() {
    assertThat(lock(locks, AT_MOST, Duration.ZERO).extend(AT_MOST, ofSeconds(30))).isPresent();

    cluster.crash("n1");

    assertFreeAfter(ofSeconds(30));
  }

  @Test
  void standardProviderKeepsAPartitionedNodesLockUntilLockAtMostFor() {
    try (LeaseLockProvider standard = new LeaseLockProvider(cluster.node("n1"), "app")) {
      SimpleLock lock = lock(standard, Duration.ofHours(5), Duration.ZERO);
      cluster.disconnect("n1");

      time.advance(Duration.ofMinutes(299));
      assertThat(stored()).isPresent();
      time.advance(Duration.ofMinutes(1));
      assertThat(stored()).isEmpty();
      cluster.reconnect("n1");
      lock.unlock();
    }
  }

  @Test
  void lockLongerThanTheMaximumTtlIsExtended() {
    lock(locks, Duration.ofDays(3), Duration.ofDays(2)).unlock();

    assertFreeAfter(Duration.ofDays(2));
  }

  @Test
  void unlockAfterTheLockProviderClosedTakesEffect() {
    AtomicBoolean timerClosed = new AtomicBoolean();
    LeaseLockProvider closing =
        new LeaseLockProvider(
            cluster.node("n1"),
            LeaseSettings.of("shedlock", "app", TTL),
            time,
            (delay, task) -> timerClosed.get() ? () -> {} : time.schedule(delay, task),
            () -> timerClosed.set(true));
    SimpleLock lock = lock(closing, AT_MOST, AT_LEAST);

    closing.close();
    lock.unlock();

    assertFreeAfter(AT_LEAST);
    assertThat(timerClosed).isTrue();
    assertThatThrownBy(() -> closing.lock(report(AT_MOST, AT_LEAST)))
        .isInstanceOf(LockException.class);
  }

  @Test
  void storeWithoutTimedLeasesKeepsBothDurationsWhileTheNodeRuns() {
    LeaseLockProvider plain = withoutTimedLeases(TTL);

    lock(plain, AT_MOST, AT_LEAST).unlock();
    assertFreeAfter(AT_LEAST);
    lock(plain, AT_MOST, AT_LEAST);
    assertFreeAfter(AT_MOST);
  }

  @Test
  void storeWithoutTimedLeasesLeavesTheLockToExpireOnClose() {
    lock(withoutTimedLeases(LeaseLimits.TTL_MAX), AT_MOST, AT_LEAST);

    cluster.node("n1").close();

    assertFreeAfter(AT_MOST);
  }

  private LeaseLockProvider withoutTimedLeases(Duration ttl) {
    LeaseProvider plain = new ForwardingProvider(cluster.node("n1"));
    return new LeaseLockProvider(
        plain, LeaseSettings.of("shedlock", "app", ttl), time, time, () -> {});
  }

  @Test
  void extensionCountsFromItsCall() {
    SimpleLock lock = lock(locks, AT_MOST, Duration.ZERO);
    time.advance(Duration.ofSeconds(50));

    SimpleLock extended = lock.extend(AT_MOST, AT_LEAST).orElseThrow();
    time.advance(AT_MOST.minus(NANO));
    assertThat(stored()).isPresent();
    time.advance(NANO);

    assertThat(stored()).isEmpty();
    extended.unlock();
  }

  @Test
  void extensionAfterLockAtMostForIsRejectedEvenIfTheTimerIsLate() {
    LeaseLockProvider late =
        new LeaseLockProvider(
            cluster.node("n1"),
            LeaseSettings.of("shedlock", "app", TTL),
            time,
            (_, _) -> () -> {},
            () -> {});
    SimpleLock lock = lock(late, AT_MOST, Duration.ZERO);
    time.advance(AT_MOST);

    assertThat(lock.extend(AT_MOST, Duration.ZERO)).isEmpty();

    assertThat(stored()).isEmpty();
  }

  @Test
  void lostLockCannotBeExtendedAndDoesNotAffectTheNextHolder() {
    SimpleLock lock = lock(locks, AT_MOST, Duration.ZERO);
    cluster.pause("n1");
    time.advance(TTL.multipliedBy(2));
    SimpleLock next = lock(other, AT_MOST, Duration.ZERO);
    cluster.resume("n1");

    assertThat(lock.extend(AT_MOST, Duration.ZERO)).isEmpty();

    time.advance(AT_MOST.minusSeconds(30));
    assertThat(stored()).hasValueSatisfying(held -> assertThat(held.node()).isEqualTo("n2"));
    next.unlock();
  }

  @Test
  void unresponsiveStoreCausesALockException() {
    cluster.disconnect("n1");

    CompletableFuture<Optional<SimpleLock>> result =
        CompletableFuture.supplyAsync(() -> locks.lock(report(AT_MOST, Duration.ZERO)));
    await("the request times out")
        .until(() -> {
          time.advance(Duration.ofSeconds(1));
          return result.isDone();
        });

    assertThat(result)
        .isCompletedExceptionally()
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .havingCause()
        .isInstanceOf(LockException.class)
        .havingCause()
        .isInstanceOf(LeaseIndeterminateException.class);
  }

  @Test
  void unconfirmedUnlockReturnsAndIsRetried() {
    SimpleLock lock = lock(locks, AT_MOST, Duration.ZERO);
    cluster.disconnect("n1");

    CompletableFuture<Void> unlocked = CompletableFuture.runAsync(lock::unlock);
    await("the request times out")
        .until(() -> {
          time.advance(Duration.ofSeconds(1));
          return unlocked.isDone();
        });

    assertThat(unlocked).isCompleted();
    cluster.reconnect("n1");
    assertThat(stored()).isEmpty();
  }

  @Test
  void deniedExtensionIsRetriedOnlyOncePerRenewalInterval() {
    WithdrawnRights rights = new WithdrawnRights();
    LeaseSettings template = LeaseSettings.of("shedlock", "app", TTL);
    lock(
        new LeaseLockProvider(rights.on(cluster.node("n3")), template, time, time, () -> {}),
        AT_MOST,
        AT_LEAST);
    rights.denying = true;

    time.advance(template.renewalInterval().multipliedBy(2));

    assertThat(rights.denials).isEqualTo(2);
  }
}
