package io.leasehold.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.LeaseSettings;
import io.leasehold.memory.InMemoryCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Contention between the threads of two nodes, in real time. */
@Timeout(value = 30, threadMode = ThreadMode.SEPARATE_THREAD)
@SuppressWarnings("LockNotBeforeTry") // No try/finally, because unlock() is under test.
final class LeaseLockContentionTest {

  private static final LeaseSettings PRINTER =
      LeaseSettings.of("printer", "a", Duration.ofSeconds(30)).withAcquireRetries(1);

  @AutoClose private final InMemoryCluster cluster = InMemoryCluster.inRealTime();
  private final LeaseLock lock = new LeaseLock(cluster.node("n1").lease(PRINTER));
  private final LeaseLock other = new LeaseLock(cluster.node("n2").lease(PRINTER));

  /** Guarded only by the lock under test. */
  private int count;

  private boolean isFree() {
    return cluster.node("n3").inspector().find("printer").toCompletableFuture().join().isEmpty();
  }

  private static void pause(int spins) {
    for (int i = 0; i < spins; i++) {
      Thread.onSpinWait();
    }
  }

  @Test
  void threadsNeverOverlapInTheCriticalSection() {
    int rounds = 100;
    List<Attempt> attempts = new ArrayList<>();
    for (LeaseLock chosenLock : List.of(lock, lock, lock, other, other)) {
      attempts.add(
          Attempt.of(() -> {
            for (int i = 0; i < rounds; i++) {
              chosenLock.lock();
              try {
                int before = count;
                pause(1_000);
                count = before + 1;
              } finally {
                chosenLock.unlock();
              }
            }
          }));
    }

    attempts.forEach(Attempt::await);

    assertThat(count).isEqualTo(5 * rounds);
    assertThat(isFree()).isTrue();
  }

  /** cases.md, 59: the interrupt may arrive at any step. */
  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {1, 2, 3})
  void randomInterruptsDoNotLeakTheLock(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    for (int round = 0; round < 60; round++) {
      LeaseLock chosenLock = random.nextBoolean() ? lock : other;
      Attempt steady =
          Attempt.of(() -> {
            lock.lock();
            lock.unlock();
          });
      Attempt interrupted =
          Attempt.of(() -> {
            try {
              chosenLock.lockInterruptibly();
            } catch (InterruptedException expected) {
              return;
            }
            chosenLock.unlock();
          });

      pause(random.nextInt(20_000));
      interrupted.thread().interrupt();
      steady.await();
      interrupted.await();
    }

    await("grants to interrupted threads are released").until(this::isFree);
    assertThat(lock.tryLock()).isTrue();
    lock.unlock();
    assertThat(other.tryLock()).isTrue();
  }

  /** See cases.md, 100: in another system, lock ownership was tied to a thread. */
  @Test
  void virtualThreadsThatWaitHoldNoCarrierThread() throws Exception {
    int threads = 4 * Runtime.getRuntime().availableProcessors();
    CountDownLatch done = new CountDownLatch(threads);
    lock.lock();
    for (int i = 0; i < threads; i++) {
      Thread.startVirtualThread(() -> {
        lock.lock();
        count++;
        lock.unlock();
        done.countDown();
      });
    }
    CountDownLatch unhindered = new CountDownLatch(1);

    Thread.startVirtualThread(unhindered::countDown);

    assertThat(unhindered.await(10, TimeUnit.SECONDS)).isTrue();
    assertThat(count).isZero();
    lock.unlock();
    assertThat(done.await(10, TimeUnit.SECONDS)).isTrue();
    assertThat(count).isEqualTo(threads);
  }
}
