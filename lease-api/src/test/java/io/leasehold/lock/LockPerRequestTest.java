package io.leasehold.lock;

import static io.leasehold.lock.SharedPrinter.TTL;
import static io.leasehold.testing.Proxies.proxy;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.leasehold.Lease;
import io.leasehold.LeaseLimits;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseUnavailableException;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;

/** Several instances of {@link LeaseLock} for one name and owner. */
@Timeout(value = 30, threadMode = ThreadMode.SEPARATE_THREAD)
@SuppressWarnings("LockNotBeforeTry") // No try/finally, because unlock() is under test.
final class LockPerRequestTest {

  private final SharedPrinter printer = new SharedPrinter();
  private final LeaseLock first = printer.lockOf("n1");
  private final LeaseLock second = printer.lockOf("n1");

  @Test
  void everyLockingMethodIsExcludedUntilTheUnlock() throws Exception {
    List<Attempt.Work> waits =
        List.of(
            second::lock,
            second::lockInterruptibly,
            () -> assertThat(second.tryLock(1, MINUTES)).isTrue());
    for (Attempt.Work wait : waits) {
      first.lock();
      long token = first.fencingToken();
      assertThat(second.tryLock()).isFalse();
      assertThat(second.tryLock(1, MILLISECONDS)).isFalse();
      assertThatThrownBy(second::unlock).isExactlyInstanceOf(IllegalMonitorStateException.class);
      Attempt waiter = Attempt.of(wait);
      waiter.awaitBlocked();

      first.unlock();

      waiter.await();
      assertThat(second.fencingToken()).isGreaterThan(token);
      second.unlock();
    }
  }

  @Test
  void decoratedLeasesExcludeEachOtherByTheirStoredName() {
    assertThat(new LeaseLock(decorated("x/", () -> {})).tryLock()).isTrue();

    assertThat(new LeaseLock(decorated("x/", () -> {})).tryLock()).isFalse();
    assertThat(new LeaseLock(decorated("y/", () -> {})).tryLock()).isTrue();
    assertThat(first.tryLock()).isTrue();
    assertThat(new LeaseLock(decorated("", () -> {})).tryLock()).isFalse();
  }

  @Test
  void providersWithEqualNamesOwnersAndTokensAreIndependent() {
    LeaseLock unrelated = new SharedPrinter().lockOf("n1");
    first.lock();

    assertThat(unrelated.tryLock()).isTrue();
    assertThat(unrelated.fencingToken()).isEqualTo(first.fencingToken());
  }

  @Test
  void lostLockNeitherBlocksNorFreesItsSuccessor() {
    first.lock();
    loseTheLease();

    assertThat(second.tryLock()).isTrue();
    assertThatThrownBy(first::unlock).isInstanceOf(LockLostException.class);

    assertThat(second.checkAlive()).isTrue();
    assertThat(first.tryLock()).isFalse();
  }

  @Test
  void lossDuringAnUnlockAdmitsNobodyBeforeTheRelease() {
    CompletableFuture<Void> resume = new CompletableFuture<>();
    LeaseLock slow = new LeaseLock(decorated("", resume::join));
    slow.lock();
    Attempt unlock = Attempt.of(slow::unlock);
    unlock.awaitBlocked();
    loseTheLease();

    assertThat(second.tryLock()).isFalse();

    resume.complete(null);
    unlock.await();
    assertThat(second.tryLock()).isTrue();
  }

  @Test
  void waiterFailsWhenTheProviderCloses() {
    first.lock();
    Attempt waiter = Attempt.of(second::lock);
    waiter.awaitBlocked();

    printer.cluster().node("n1").close();

    assertThat(waiter.failure()).isInstanceOf(LeaseUnavailableException.class);
  }

  @Test
  void interruptedWaiterLeavesTheHolderAlone() {
    first.lock();
    Attempt waiter = Attempt.of(second::lockInterruptibly);
    waiter.awaitBlocked();

    waiter.thread().interrupt();

    assertThat(waiter.failure()).isInstanceOf(InterruptedException.class);
    assertThat(second.tryLock()).isFalse();
    first.unlock();
    second.lock();
  }

  @Test
  void nestedLockThrowsInsteadOfDeadlocking() {
    LeaseSettings brief = printer.lease("n1").settings().withTtl(LeaseLimits.TTL_MIN);
    LeaseLock nested = new LeaseLock(printer.cluster().node("n1").lease(brief));
    first.lock();

    assertThatIllegalStateException().isThrownBy(nested::lock).withMessageContaining("printer");

    first.unlock();
    assertThat(nested.tryLock()).isTrue();
  }

  @Test
  void threadWaitsForItsOwnLockThatAnotherThreadUnlocks() {
    Attempt requests =
        Attempt.of(() -> {
          first.lock();
          second.lock();
        });
    requests.awaitBlocked();

    first.unlock();

    requests.await();
    assertThat(second.checkAlive()).isTrue();
  }

  @Test
  void unlockedAndLostLocksLeaveNothingReachable() {
    List<WeakReference<Lease>> leases = List.of(usedOnce("x/", true), usedOnce("y/", false));
    loseTheLease();
    printer.time().advance(TTL);

    await()
        .pollDelay(Duration.ZERO)
        .until(() -> {
          System.gc();
          return leases.stream().allMatch(lease -> lease.refersTo(null));
        });
  }

  private WeakReference<Lease> usedOnce(String prefix, boolean unlocks) {
    Lease lease = decorated(prefix, () -> {});
    LeaseLock lock = new LeaseLock(lease);
    lock.lock();
    if (unlocks) {
      lock.unlock();
    }
    return new WeakReference<>(lease);
  }

  private void loseTheLease() {
    printer.cluster().disconnect("n1");
    printer.time().advance(TTL);
    printer.cluster().reconnect("n1");
  }

  /** Returns a decorator that hides its name's prefix, and forwards no default method. */
  private Lease decorated(String prefix, Runnable beforeRelease) {
    LeaseSettings shown = printer.lease("n1").settings();
    Lease lease = printer.cluster().node("n1").lease(shown.withName(prefix + shown.name()));
    return proxy(
        Lease.class,
        (_, method, arguments) -> {
          if (method.getName().equals("settings")) {
            return shown;
          }
          if (method.getName().equals("release")) {
            beforeRelease.run();
          }
          return method.isDefault() ? null : method.invoke(lease, arguments);
        });
  }
}
