package io.leasehold.lock;

import static io.leasehold.lock.SharedPrinter.TTL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.Lease;
import io.leasehold.LeaseIndeterminateException;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.fencing.FencedFile;
import io.leasehold.memory.InMemoryCluster;
import io.leasehold.time.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;
import org.junit.jupiter.api.io.TempDir;

/** Locking, unlocking and failures. Leases use virtual time; threads wait in real time. */
@Timeout(value = 30, threadMode = ThreadMode.SEPARATE_THREAD)
@SuppressWarnings("LockNotBeforeTry") // No try/finally, because unlock() is under test.
final class LeaseLockTest {

  private final SharedPrinter printer = new SharedPrinter();
  private final InMemoryCluster cluster = printer.cluster();
  private final VirtualTime time = printer.time();
  private final LeaseLock lock = printer.lockOf("n1");
  private final LeaseLock other = printer.lockOf("n2");

  /** Follows the example in the package documentation. */
  @Test
  void lockTokenIsAcceptedByAFencedFile(@TempDir Path directory) throws IOException {
    FencedFile report = new FencedFile(directory.resolve("report"));

    lock.lock();
    try {
      report.write(lock.fencingToken(), new byte[] {1});
    } finally {
      lock.unlock();
    }

    assertThat(report.read()).hasValue(new byte[] {1});
    assertThat(printer.stored()).isEmpty();
  }

  // --- Exclusion ------------------------------------------------------------------------------

  @Test
  void lockAcquiresTheLeaseAndUnlockReleasesIt() {
    lock.lock();
    assertThat(printer.stored())
        .hasValueSatisfying(held -> assertThat(held.node()).isEqualTo("n1"));
    assertThat(lock.checkAlive()).isTrue();
    assertThat(lock.fencingToken()).isEqualTo(1);

    lock.unlock();

    assertThat(printer.stored()).isEmpty();
    assertThat(lock.checkAlive()).isFalse();
  }

  @Test
  void anotherProcessIsExcludedUntilTheUnlock() {
    lock.lock();
    assertThat(other.tryLock()).isFalse();

    lock.unlock();

    assertThat(other.tryLock()).isTrue();
    assertThat(other.fencingToken()).isEqualTo(2);
  }

  @Test
  void anotherThreadOfTheProcessIsExcludedUntilTheUnlock() throws Exception {
    lock.lock();
    AtomicBoolean inside = new AtomicBoolean();
    Attempt attempt =
        Attempt.of(() -> {
          lock.lock();
          inside.set(true);
        });
    attempt.awaitBlocked();
    assertThat(lock.tryLock()).isFalse();
    assertThat(lock.tryLock(1, TimeUnit.MILLISECONDS)).isFalse();
    assertThat(inside).isFalse();

    lock.unlock();

    attempt.await();
    assertThat(inside).isTrue();
    assertThat(lock.fencingToken()).as("the second thread has a new token").isEqualTo(2);
  }

  @Test
  void lockIsNotReentrant() throws InterruptedException {
    lock.lock();

    assertThat(lock.tryLock()).isFalse();
    assertThat(lock.tryLock(1, TimeUnit.MILLISECONDS)).isFalse();
  }

  @Test
  void anyThreadMayUnlock() {
    lock.lock();

    Attempt.of(lock::unlock).await();

    assertThat(printer.stored()).isEmpty();
  }

  // --- Unlocking ------------------------------------------------------------------------------

  @Test
  void unlockWithoutALockThrows() {
    assertThatThrownBy(lock::unlock)
        .isExactlyInstanceOf(IllegalMonitorStateException.class)
        .hasMessageContaining("printer");
    assertThatThrownBy(lock::fencingToken).isInstanceOf(IllegalMonitorStateException.class);

    lock.lock();
    lock.unlock();
    assertThatThrownBy(lock::unlock).isExactlyInstanceOf(IllegalMonitorStateException.class);
    assertThat(lock.tryLock()).as("no second permit").isTrue();
    assertThat(lock.tryLock()).isFalse();
  }

  @Test
  void unlockAfterALossThrowsAndFreesOnlyTheLocalLock() {
    lock.lock();
    cluster.disconnect("n1");
    time.advance(TTL);
    assertThat(lock.checkAlive()).isFalse();
    assertThat(lock.fencingToken()).as("the stale token stays readable").isEqualTo(1);

    assertThatThrownBy(lock::unlock)
        .isInstanceOf(LockLostException.class)
        .hasMessageContaining("printer")
        .extracting(lost -> ((LockLostException) lost).fencingToken())
        .isEqualTo(1L);

    cluster.reconnect("n1");
    assertThat(lock.tryLock()).isTrue();
    assertThat(lock.fencingToken()).isGreaterThan(1);
    lock.unlock();
  }

  @Test
  void unlockAfterALossLeavesTheNextHolderAlone() {
    lock.lock();
    cluster.pause("n1");
    time.advance(TTL.multipliedBy(2));
    other.lock();
    cluster.resume("n1");

    assertThatThrownBy(lock::unlock).isInstanceOf(LockLostException.class);

    assertThat(other.checkAlive()).isTrue();
    assertThat(printer.stored())
        .hasValueSatisfying(held -> assertThat(held.node()).isEqualTo("n2"));
  }

  @Test
  void lossIsReportedEvenIfTheLeaseWasReacquired() {
    Lease lease = printer.lease("n1");
    LeaseLock leaseLock = new LeaseLock(lease);
    leaseLock.lock();
    cluster.disconnect("n1");
    time.advance(TTL);
    cluster.reconnect("n1");
    assertThat(lease.acquire().toCompletableFuture().join()).as("reacquired directly").isTrue();

    assertThat(leaseLock.checkAlive()).isFalse();
    assertThatThrownBy(leaseLock::unlock).isInstanceOf(LockLostException.class);
    assertThat(lease.checkAlive()).isTrue();
  }

  @Test
  void unlockWithoutAResponseReturnsAndFreesTheLock() {
    lock.lock();
    cluster.disconnect("n1");
    Attempt unlock = Attempt.of(lock::unlock);
    unlock.awaitBlocked();
    assertThat(lock.tryLock()).as("tryLock during the pending release").isFalse();

    time.advance(TTL);

    unlock.await();
    cluster.reconnect("n1");
    assertThat(lock.tryLock()).isTrue();
  }

  // --- Failing --------------------------------------------------------------------------------

  /**
   * See cases.md, 61: in another system, closing during an acquire left the request queued until
   * the session ended.
   */
  @Test
  void lockOnAClosedProviderThrowsAndLocksNothing() {
    other.lock();
    Attempt waiting = Attempt.of(lock::lock);
    printer.awaitWaiters(1);

    cluster.node("n1").close();

    assertThat(waiting.failure()).isInstanceOf(LeaseUnavailableException.class);
    printer.awaitWaiters(0);
    assertThatThrownBy(lock::lock).isInstanceOf(LeaseUnavailableException.class);
    assertThatThrownBy(lock::lockInterruptibly).isInstanceOf(LeaseUnavailableException.class);
    assertThatThrownBy(lock::tryLock).isInstanceOf(LeaseUnavailableException.class);
    assertThatThrownBy(() -> lock.tryLock(1, TimeUnit.SECONDS))
        .isInstanceOf(LeaseUnavailableException.class);
    assertThatThrownBy(lock::unlock).isInstanceOf(IllegalMonitorStateException.class);
  }

  @Test
  void lockWithoutAResponseThrowsAndLocksNothing() {
    cluster.disconnect("n1");
    Attempt attempt = Attempt.of(lock::lock);
    attempt.awaitBlocked();

    time.advance(TTL);

    assertThat(attempt.failure()).isInstanceOf(LeaseIndeterminateException.class);
    cluster.reconnect("n1");
    assertThat(printer.stored()).isEmpty();
    assertThat(lock.tryLock()).isTrue();
  }

  @Test
  void newConditionIsUnsupported() {
    Lock anyLock = lock;

    assertThatThrownBy(anyLock::newCondition).isInstanceOf(UnsupportedOperationException.class);
  }
}
