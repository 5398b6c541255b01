package io.leasehold.spring;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import io.leasehold.InvalidLeaseArgumentException;
import io.leasehold.LeaseIndeterminateException;
import io.leasehold.LeaseInspector;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseStatus;
import io.leasehold.memory.InMemoryCluster;
import io.leasehold.memory.InMemoryLeases;
import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.util.ConcurrentModificationException;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.dao.CannotAcquireLockException;
import org.springframework.integration.support.locks.DistributedLock;
import org.springframework.integration.support.locks.LockRegistry;

// The timeout needs a separate thread, because lock() ignores interrupts.
@Timeout(value = 10, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@SuppressWarnings("LockNotBeforeTry") // No try/finally, because unlock() is under test.
final class LeaseLockRegistryTest {

  private static final Duration TTL = Duration.ofSeconds(10);
  private static final LeaseSettings SETTINGS = LeaseSettings.of("locks/", "a", TTL);
  private static final String LEASE = "locks/printer";

  private final VirtualTime time = new VirtualTime();
  private final InMemoryCluster cluster = InMemoryCluster.onVirtualTime(time);
  private final LeaseInspector inspector = cluster.node("observer").inspector();

  private final LeaseLockRegistry registry = registry("n1");
  private final FencedLock lock = registry.obtain("printer");
  private final FencedLock other = registry("n2").obtain("printer");

  private LeaseLockRegistry registry(String node) {
    return new LeaseLockRegistry(cluster.node(node), SETTINGS);
  }

  private Optional<LeaseStatus> stored() {
    return inspector.find(LEASE).toCompletableFuture().join();
  }

  private void awaitWaiter() {
    await("a waiter in the lease's queue").until(() -> stored().orElseThrow().waiters() == 1);
  }

  private static <T> AnotherThread<T> onAnotherThread(Callable<T> call) {
    AnotherThread<T> another = new AnotherThread<>(call);
    another.thread.start();
    return another;
  }

  /** Runs a possibly blocking call on its own thread. */
  private static final class AnotherThread<T> extends FutureTask<T> {

    private final Thread thread = new Thread(this, "another");

    AnotherThread(Callable<T> call) {
      super(call);
      thread.setDaemon(true);
    }

    void awaitState(Thread.State state) {
      await("the thread blocks").until(() -> thread.getState() == state);
    }

    void interrupt() {
      thread.interrupt();
    }
  }

  @Test
  void lockHeldWhenItsProviderClosesIsLeftToExpire() {
    var closing = cluster.node("closing");
    FencedLock held = new LeaseLockRegistry(closing, SETTINGS).obtain("printer");
    held.lock();

    closing.close();

    assertThat(held.checkAlive()).isFalse();
    time.advance(TTL.minusSeconds(1));
    assertThat(other.tryLock()).isFalse();
    time.advance(Duration.ofSeconds(2));
    assertThat(other.tryLock()).isTrue();
  }

  @Test
  void registriesOfOneProviderAndOwnerExcludeEachOther() throws Exception {
    FencedLock twin = registry("n1").obtain("printer");
    lock.lock();
    registry.renewLock("printer");

    assertThat(twin.tryLock()).isFalse();
    AnotherThread<Boolean> waiter = onAnotherThread(() -> twin.tryLock(60, SECONDS));
    waiter.awaitState(Thread.State.TIMED_WAITING);
    lock.unlock();

    assertThat(waiter.get()).isTrue();
    assertThat(lock.tryLock()).isFalse();
  }

  @Test
  void lostLockNeitherBlocksNorFreesAnotherRegistrysLock() {
    FencedLock twin = registry("n1").obtain("printer");
    lock.lock();
    registry.renewLock("printer");
    cluster.disconnect("n1");
    time.advance(TTL);
    cluster.reconnect("n1");

    assertThat(twin.tryLock()).isTrue();
    assertThatIllegalStateException().isThrownBy(() -> registry.renewLock("printer"));
    assertThatExceptionOfType(ConcurrentModificationException.class).isThrownBy(lock::unlock);

    assertThat(lock.tryLock()).isFalse();
    twin.unlock();
  }

  @Test
  void excludesOtherProcesses() {
    lock.lock();

    assertThat(other.tryLock()).isFalse();
    lock.unlock();
    assertThat(other.tryLock()).isTrue();
  }

  @Test
  void excludesOtherThreadsOfTheProcess() throws Exception {
    lock.lock();

    assertThat(onAnotherThread(lock::tryLock).get()).isFalse();
    assertThat(onAnotherThread(registry.obtain("printer")::tryLock).get()).isFalse();
    assertThat(onAnotherThread(registry.obtain("scanner")::tryLock).get()).isTrue();
  }

  @Test
  void reentrantLockIsReleasedByTheLastUnlock() throws InterruptedException {
    lock.lock();
    assertThat(lock.tryLock()).isTrue();
    registry.obtain("printer").lockInterruptibly();

    lock.unlock();
    lock.unlock();
    assertThat(other.tryLock()).isFalse();
    lock.unlock();
    assertThat(other.tryLock()).isTrue();
  }

  @Test
  void unlockByAnotherThreadThrows() throws Exception {
    lock.lock();

    AnotherThread<String> unlocking =
        onAnotherThread(() -> {
          try {
            lock.unlock();
            return "unlocked";
          } catch (IllegalMonitorStateException e) {
            return String.valueOf(e.getMessage());
          }
        });

    assertThat(unlocking.get()).isEqualTo("Lock 'locks/printer' is not held by this thread");
    assertThat(lock.checkAlive()).isTrue();
  }

  @Test
  void waiterInAnotherProcessIsServedByTheUnlock() throws Exception {
    lock.lock();
    AnotherThread<Boolean> waiting = onAnotherThread(() -> other.tryLock(1, SECONDS));
    awaitWaiter();

    lock.unlock();

    assertThat(waiting.get()).isTrue();
    assertThat(other.checkAlive()).isTrue();
  }

  @Test
  void waiterInTheProcessIsServedByTheUnlock() throws Exception {
    lock.lock();
    AnotherThread<Boolean> waiting = onAnotherThread(() -> lock.tryLock(10, SECONDS));
    waiting.awaitState(Thread.State.TIMED_WAITING);

    lock.unlock();

    assertThat(waiting.get()).isTrue();
    assertThat(lock.checkAlive()).isTrue();
  }

  @Test
  void timedOutWaitReturnsFalse() throws Exception {
    lock.lock();
    AnotherThread<Boolean> waiting =
        onAnotherThread(() -> other.tryLock(Duration.ofSeconds(30), Duration.ofMinutes(1)));
    awaitWaiter();

    time.advance(Duration.ofSeconds(30));

    assertThat(waiting.get()).isFalse();
    assertThat(stored().orElseThrow().waiters()).isZero();
  }

  @Test
  void lockIsRenewedBeyondItsTtl() {
    lock.lock();

    time.advance(TTL.multipliedBy(10));

    assertThat(lock.checkAlive()).isTrue();
    registry.renewLock("printer");
    registry.renewLock("printer", Duration.ofHours(1));
    lock.unlock();
  }

  @Test
  void eachHoldHasAGreaterToken() {
    lock.lock();
    long first = lock.fencingToken().orElseThrow();
    lock.unlock();
    assertThat(lock.fencingToken()).isEmpty();

    other.lock();

    assertThat(other.fencingToken().orElseThrow()).isGreaterThan(first);
  }

  @Test
  void lockMayHaveATtlOfItsOwn() {
    lock.lock(Duration.ofHours(1));
    assertThat(stored().orElseThrow().ttl()).isEqualTo(Duration.ofHours(1));
    lock.unlock();

    lock.lock();
    assertThat(stored().orElseThrow().ttl()).isEqualTo(TTL);
  }

  @Test
  void unlockAfterALossThrowsAndFreesOnlyTheLocalLock() {
    lock.lock();
    cluster.disconnect("n1");
    time.advance(TTL);
    other.lock();
    assertThat(lock.checkAlive()).isFalse();

    assertThatExceptionOfType(ConcurrentModificationException.class)
        .isThrownBy(lock::unlock)
        .withMessageContaining("locks/printer");

    cluster.reconnect("n1");
    assertThat(other.checkAlive()).isTrue();
    other.unlock();
    assertThat(lock.tryLock()).isTrue();
  }

  @Test
  void unlockReturnsIfTheStoreDoesNotConfirmTheRelease() throws Exception {
    AnotherThread<Boolean> working =
        onAnotherThread(() -> {
          lock.lock();
          cluster.disconnect("n1");
          lock.unlock();
          return true;
        });
    working.awaitState(Thread.State.WAITING);

    time.advance(TTL);

    assertThat(working.get()).isTrue();
    assertThat(other.tryLock()).isTrue();
  }

  @Test
  void lostLockCannotBeReentered() {
    lock.lock();
    revoke();
    assertThat(stored()).isEmpty();

    assertThatExceptionOfType(CannotAcquireLockException.class).isThrownBy(lock::tryLock);
    assertThatIllegalStateException().isThrownBy(() -> registry.renewLock("printer"));

    assertThat(stored()).isEmpty();
    assertThatExceptionOfType(ConcurrentModificationException.class).isThrownBy(lock::unlock);
    assertThat(lock.tryLock()).isTrue();
  }

  private void revoke() {
    assertThat(
            inspector
                .revoke(LEASE, lock.fencingToken().orElseThrow(), "test")
                .toCompletableFuture()
                .join())
        .isTrue();
  }

  @Test
  void renewingALockThatIsNotHeldThrows() {
    other.lock();

    assertThatExceptionOfType(IllegalMonitorStateException.class)
        .isThrownBy(() -> registry.renewLock("printer"));
  }

  /**
   * See cases.md, 41: in another system, an interrupted caller's grant was renewed indefinitely.
   */
  @Test
  void grantAfterAnInterruptIsReleased() throws Exception {
    cluster.disconnect("n1");
    AnotherThread<Boolean> taking = onAnotherThread(() -> isInterrupted(lock));
    taking.awaitState(Thread.State.WAITING);

    taking.interrupt();

    assertThat(taking.get()).isTrue();
    cluster.reconnect("n1");
    assertThat(lock.checkAlive()).isFalse();
    assertThat(other.tryLock()).isTrue();
    assertThat(registry.table.locals).isEmpty();
  }

  /**
   * See cases.md, 41: in another system, an interrupted caller's grant was renewed indefinitely.
   */
  @Test
  void interruptLeavesTheQueue() throws Exception {
    lock.lock();
    AnotherThread<Boolean> taking = onAnotherThread(() -> isInterrupted(other));
    awaitWaiter();

    taking.interrupt();

    assertThat(taking.get()).isTrue();
    assertThat(stored().orElseThrow().waiters()).isZero();
  }

  private static boolean isInterrupted(FencedLock lock) {
    try {
      lock.lockInterruptibly();
      return false;
    } catch (InterruptedException _) {
      return true;
    }
  }

  @Test
  void interruptedLockCallKeepsWaitingAndPreservesTheFlag() throws Exception {
    lock.lock();
    AnotherThread<Boolean> taking =
        onAnotherThread(() -> {
          other.lock();
          other.unlock();
          return Thread.interrupted();
        });
    awaitWaiter();

    taking.interrupt();
    await("the waiter has consumed the interrupt").until(() -> !taking.thread.isInterrupted());
    awaitWaiter();
    lock.unlock();

    assertThat(taking.get()).isTrue();
    assertThat(stored()).isEmpty();
  }

  @Test
  void releaseThroughAnotherHandleDoesNotEndAWait() throws Exception {
    other.lock();
    AnotherThread<Boolean> taking =
        onAnotherThread(() -> {
          lock.lock();
          return lock.checkAlive();
        });
    awaitWaiter();

    assertThat(cluster.node("n1").lease(SETTINGS.withName(LEASE)).release()).succeedsWithin(TTL);
    other.unlock();

    assertThat(taking.get()).as("lock() returned with the lease").isTrue();
  }

  @Test
  void lockTimesOutOnAnUnresponsiveStore() throws Exception {
    cluster.disconnect("n1");
    AnotherThread<Exception> taking =
        onAnotherThread(() -> {
          try {
            lock.lock();
            return new IllegalStateException("taken");
          } catch (CannotAcquireLockException e) {
            return e;
          }
        });
    taking.awaitState(Thread.State.WAITING);

    time.advance(TTL);

    assertThat(taking.get())
        .isInstanceOf(CannotAcquireLockException.class)
        .hasCauseInstanceOf(LeaseIndeterminateException.class)
        .hasMessage(
            "Lock 'locks/printer' could not be acquired: lease locks/printer: timed out waiting for the store");
  }

  @Test
  void tryLockAndUnlockThrowAfterTheProviderCloses() {
    InMemoryLeases leases = cluster.node("n1");
    lock.lock();
    leases.close();

    assertThat(lock.checkAlive()).isFalse();
    assertThatExceptionOfType(ConcurrentModificationException.class).isThrownBy(lock::unlock);
    assertThatIllegalStateException().isThrownBy(lock::tryLock).withMessageContaining("closed");
  }

  @Test
  void nonStringOrOversizedKeyIsRejected() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> registry.obtain(7))
        .withMessage("lockKey must be a string: 7");
    assertThatExceptionOfType(InvalidLeaseArgumentException.class)
        .isThrownBy(() -> registry.obtain("x".repeat(512)))
        .withMessageStartingWith("name must have at most 512 bytes");
  }

  @Test
  void unusedLocksAreRemovedFromTheRegistry() {
    for (int i = 0; i < 100; i++) {
      FencedLock one = registry.obtain("printer" + i);
      one.lock();
      one.lock();
      one.unlock();
      one.unlock();
    }
    other.lock();
    assertThat(lock.tryLock()).isFalse();

    assertThat(registry.table.locals).isEmpty();
  }

  @Test
  void executeLockedWorksThroughTheLockRegistryInterface() throws Exception {
    LockRegistry<DistributedLock> locks = registry;

    long token = locks.executeLocked("printer", () -> lock.fencingToken().orElseThrow());

    assertThat(token).isPositive();
    assertThat(stored()).isEmpty();
  }

  /** Renewal confirms a hold by acquiring, which obtains a new grant if the lease was lost. */
  @Test
  void renewalThatDetectsALossDoesNotReacquireTheLock() {
    RegrantedLease lease = new RegrantedLease(SETTINGS);
    LeaseLockRegistry lossy = new LeaseLockRegistry(lease.provider(), SETTINGS);
    FencedLock lost = lossy.obtain("printer");
    lost.lock();

    assertThatIllegalStateException()
        .isThrownBy(() -> lossy.renewLock("printer"))
        .withMessage("Lock 'locks/printer' was lost");

    assertThat(lease.checkAlive()).isFalse();
    assertThatExceptionOfType(ConcurrentModificationException.class).isThrownBy(lost::unlock);
  }
}
