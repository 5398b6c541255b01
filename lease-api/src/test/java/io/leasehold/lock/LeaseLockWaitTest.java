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

/** Waiting for a lock, and giving up: by an interrupt, or because the time has run out. */
@Timeout(value = 30, threadMode = ThreadMode.SEPARATE_THREAD)
@SuppressWarnings("LockNotBeforeTry") // The lock is what is tested, not what protects the test.
final class LeaseLockWaitTest {

  private final SharedPrinter printer = new SharedPrinter();
  private final InMemoryCluster cluster = printer.cluster();
  private final LeaseLock lock = printer.lockOf("n1");
  private final LeaseLock other = printer.lockOf("n2");

  @Test
  void waitersOfSeveralProcessesAreServedFirstComeFirstServed() {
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
  void interruptBeforehandKeepsItFromAsking() {
    Thread.currentThread().interrupt();
    assertThatThrownBy(lock::lockInterruptibly).isInstanceOf(InterruptedException.class);
    Thread.currentThread().interrupt();
    assertThatThrownBy(() -> lock.tryLock(0, TimeUnit.SECONDS))
        .isInstanceOf(InterruptedException.class);

    assertThat(Thread.interrupted()).as("was consumed").isFalse();
    assertThat(printer.stored()).isEmpty();
    assertThat(lock.tryLock()).isTrue();
  }

  @Test
  void interruptWhileAnotherThreadHasItEndsTheWait() {
    lock.lock();
    Attempt attempt = Attempt.of(lock::lockInterruptibly);
    attempt.awaitBlocked();

    attempt.thread().interrupt();

    assertThat(attempt.failure()).isInstanceOf(InterruptedException.class);
    lock.unlock();
    assertThat(lock.tryLock()).isTrue();
  }

  /** Cases 41 and 59. */
  @Test
  void interruptInTheQueueLeavesIt() {
    other.lock();
    Attempt attempt = Attempt.of(lock::lockInterruptibly);
    printer.awaitWaiters(1);

    attempt.thread().interrupt();

    assertThat(attempt.failure()).isInstanceOf(InterruptedException.class);
    printer.awaitWaiters(0);
    other.unlock();
    assertThat(printer.stored()).as("nobody is granted what nobody waits for").isEmpty();
    assertThat(lock.tryLock()).isTrue();
  }

  /** Cases 41 and 57. */
  @Test
  void interruptBeforeTheGrantUndoesIt() {
    cluster.disconnect("n1");
    Attempt attempt = Attempt.of(lock::lockInterruptibly);
    attempt.awaitBlocked();

    attempt.thread().interrupt();
    assertThat(attempt.failure()).isInstanceOf(InterruptedException.class);
    cluster.reconnect("n1");

    assertThat(printer.stored()).isEmpty();
    assertThat(lock.tryLock()).isTrue();
  }

  /** Cases 41 and 59. */
  @Test
  void interruptThatCrossesTheGrantUndoesIt() {
    LeaseLock crossed = new LeaseLock(new InterruptedLease(printer.lease("n1")));

    assertThatThrownBy(crossed::lockInterruptibly).isInstanceOf(InterruptedException.class);
    assertThat(printer.stored()).isEmpty();
    assertThatThrownBy(() -> crossed.tryLock(1, TimeUnit.MINUTES))
        .isInstanceOf(InterruptedException.class);

    assertThat(printer.stored()).isEmpty();
    assertThat(crossed.tryLock()).isTrue();
  }

  @Test
  void timeThatRunsOutInTheQueueLeavesIt() throws InterruptedException {
    other.lock();

    assertThat(lock.tryLock(20, TimeUnit.MILLISECONDS)).isFalse();

    printer.awaitWaiters(0);
    other.unlock();
    assertThat(printer.stored()).isEmpty();
    assertThat(lock.tryLock(1, TimeUnit.MINUTES)).isTrue();
  }

  /** Case 57. */
  @Test
  void timeThatRunsOutBeforeTheGrantUndoesIt() throws InterruptedException {
    cluster.disconnect("n1");

    assertThat(lock.tryLock(20, TimeUnit.MILLISECONDS)).isFalse();
    cluster.reconnect("n1");

    assertThat(printer.stored()).isEmpty();
    assertThat(lock.tryLock(0, TimeUnit.SECONDS)).isTrue();
  }

  @Test
  void interruptDoesNotEndALockThatCannotBeInterruptedAndIsKept() {
    other.lock();
    AtomicBoolean kept = new AtomicBoolean();
    Attempt attempt =
        Attempt.of(
            () -> {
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
  void leaseThatIsReleasedBehindItsBackDoesNotEndAWait() {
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
