package io.leasehold.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.memory.InMemoryCluster;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;

/** Waiting for a lock, including interrupts and timeouts. */
@Timeout(value = 30, threadMode = ThreadMode.SEPARATE_THREAD)
@SuppressWarnings("LockNotBeforeTry") // No try/finally, because unlock() is under test.
final class LeaseLockWaitTest {

  private final SharedPrinter printer = new SharedPrinter();
  private final InMemoryCluster cluster = printer.cluster();
  private final LeaseLock lock = printer.lockOf("n1");
  private final LeaseLock other = printer.lockOf("n2");

  @Test
  void waitersOfSeveralProcessesAreServedInFifoOrder() {
    lock.lock();
    Attempt second = Attempt.of(other::lock);
    printer.awaitWaiters(1);
    LeaseLock last = printer.lockOf("n3");
    Attempt third = Attempt.of(last::lockInterruptibly);
    printer.awaitWaiters(2);

    lock.unlock();
    second.await();
    assertThat(last.checkAlive()).isFalse();
    other.unlock();
    third.await();

    assertThat(last.checkAlive()).isTrue();
  }

  @Test
  void alreadyInterruptedThreadThrowsWithoutAcquiring() {
    Thread.currentThread().interrupt();
    assertThatThrownBy(lock::lockInterruptibly).isInstanceOf(InterruptedException.class);
    Thread.currentThread().interrupt();
    assertThatThrownBy(() -> lock.tryLock(0, TimeUnit.SECONDS))
        .isInstanceOf(InterruptedException.class);

    assertThat(Thread.interrupted()).as("the interrupt flag is cleared").isFalse();
    assertThat(printer.stored()).isEmpty();
    assertThat(lock.tryLock()).isTrue();
  }

  @Test
  void interruptEndsTheWaitForALocalHolder() {
    lock.lock();
    Attempt attempt = Attempt.of(lock::lockInterruptibly);
    attempt.awaitBlocked();

    attempt.thread().interrupt();

    assertThat(attempt.failure()).isInstanceOf(InterruptedException.class);
    lock.unlock();
    assertThat(lock.tryLock()).isTrue();
  }

  /**
   * See cases.md, 41, 59: in another system, an interrupted caller's grant was renewed
   * indefinitely.
   */
  @Test
  void interruptedWaiterLeavesTheQueue() {
    other.lock();
    Attempt attempt = Attempt.of(lock::lockInterruptibly);
    printer.awaitWaiters(1);

    attempt.thread().interrupt();

    assertThat(attempt.failure()).isInstanceOf(InterruptedException.class);
    printer.awaitWaiters(0);
    other.unlock();
    assertThat(printer.stored()).as("no grant to the interrupted waiter").isEmpty();
    assertThat(lock.tryLock()).isTrue();
  }

  /**
   * See cases.md, 41, 57: in another system, an interrupted caller's grant was renewed
   * indefinitely.
   */
  @Test
  void grantAfterAnInterruptIsReleased() {
    cluster.disconnect("n1");
    Attempt attempt = Attempt.of(lock::lockInterruptibly);
    attempt.awaitBlocked();

    attempt.thread().interrupt();
    assertThat(attempt.failure()).isInstanceOf(InterruptedException.class);
    cluster.reconnect("n1");

    assertThat(printer.stored()).isEmpty();
    assertThat(lock.tryLock()).isTrue();
  }

  /**
   * See cases.md, 41, 59: in another system, an interrupted caller's grant was renewed
   * indefinitely.
   */
  @Test
  void grantThatRacesWithAnInterruptIsReleased() {
    LeaseLock racing = new LeaseLock(new InterruptedLease(printer.lease("n1")));

    assertThatThrownBy(racing::lockInterruptibly).isInstanceOf(InterruptedException.class);
    assertThat(printer.stored()).isEmpty();
    assertThatThrownBy(() -> racing.tryLock(1, TimeUnit.MINUTES))
        .isInstanceOf(InterruptedException.class);

    assertThat(printer.stored()).isEmpty();
    assertThat(racing.tryLock()).isTrue();
  }

  @Test
  void timedOutWaiterLeavesTheQueue() throws InterruptedException {
    other.lock();

    assertThat(lock.tryLock(20, TimeUnit.MILLISECONDS)).isFalse();

    printer.awaitWaiters(0);
    other.unlock();
    assertThat(printer.stored()).isEmpty();
    assertThat(lock.tryLock(1, TimeUnit.MINUTES)).isTrue();
  }

  /**
   * See cases.md, 57: in another system, the client gave up and unlocked before the grant, blocking
   * the lock permanently.
   */
  @Test
  void grantAfterATimeoutIsReleased() throws InterruptedException {
    cluster.disconnect("n1");

    assertThat(lock.tryLock(20, TimeUnit.MILLISECONDS)).isFalse();
    cluster.reconnect("n1");

    assertThat(printer.stored()).isEmpty();
    assertThat(lock.tryLock(0, TimeUnit.SECONDS)).isTrue();
  }

  @Test
  void interruptedLockCallKeepsWaitingAndPreservesTheFlag() {
    other.lock();
    AtomicBoolean kept = new AtomicBoolean();
    Attempt attempt =
        Attempt.of(() -> {
          lock.lock();
          kept.set(Thread.currentThread().isInterrupted());
        });
    printer.awaitWaiters(1);

    attempt.thread().interrupt();
    other.unlock();

    attempt.await();
    assertThat(kept).isTrue();
    assertThat(lock.checkAlive()).isTrue();
  }

  @Test
  void releaseThroughAnotherHandleDoesNotEndAWait() {
    other.lock();
    Attempt attempt = Attempt.of(lock::lock);
    printer.awaitWaiters(1);

    CompletableFuture<Void> released = printer.lease("n1").release().toCompletableFuture();
    assertThat(released).succeedsWithin(Duration.ofSeconds(10));
    printer.awaitWaiters(1);
    other.unlock();

    attempt.await();
    assertThat(lock.checkAlive()).isTrue();
  }
}
