package io.leasehold.store.member.ratis.patches;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import org.apache.ratis.util.DataBlockingQueue;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class LogWorkerStopTest {

  private final ExecutorService worker = Executors.newSingleThreadExecutor();
  private final DataBlockingQueue<String> tasks =
      new DataBlockingQueue<>("tasks", SizeInBytes.ONE_KB, 1, String::length);

  @AfterEach
  void endWorker() {
    worker.shutdownNow();
  }

  @Test
  void idleWorkerOfAClosedLogEnds() throws Exception {
    var unused = blockIn(() -> tasks.poll(TimeDuration.ONE_DAY));
    worker.shutdown();

    LogWorkerStop.ifIdle(worker, tasks);

    assertThat(worker.awaitTermination(30, TimeUnit.SECONDS)).isTrue();
  }

  @Test
  void idleWorkerOfAnOpenLogContinues() throws Exception {
    Future<String> polled = blockIn(() -> tasks.poll(TimeDuration.ONE_DAY));

    LogWorkerStop.ifIdle(worker, tasks);

    tasks.offer("write");
    assertThat(polled.get()).isEqualTo("write");
    assertThat(worker.isShutdown()).isFalse();
  }

  @Test
  void writeInProgressIsNotInterrupted() throws Exception {
    CountDownLatch disk = new CountDownLatch(1);
    Future<Boolean> written = blockIn(() -> disk.await(1, TimeUnit.DAYS) && !Thread.interrupted());
    worker.shutdown();

    LogWorkerStop.ifIdle(worker, tasks);

    disk.countDown();
    assertThat(written.get()).isTrue();
  }

  @Test
  void lockThatWasNeverReleasedDoesNotBlockTheClose() throws Exception {
    Lock lock = (Lock) RatisNames.QUEUE_LOCK.get(tasks);
    worker.submit(lock::lock).get();
    worker.shutdown();

    assertTimeoutPreemptively(Duration.ofSeconds(30), () -> LogWorkerStop.ifIdle(worker, tasks));
  }

  private <T> Future<T> blockIn(Callable<T> task) {
    Thread thread = CompletableFuture.supplyAsync(Thread::currentThread, worker).join();
    Future<T> result = worker.submit(task);
    await()
        .pollInterval(Duration.ofMillis(1))
        .until(() -> thread.getState() == Thread.State.TIMED_WAITING);
    return result;
  }
}
