package io.leasehold.raft.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.leasehold.testing.RecordedLog;
import io.leasehold.time.Timer;
import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Test;

/** Every callback runs, even if earlier ones fail or block, or threads are scarce. */
final class CallbackExecutorTest {

  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private final VirtualTime time = new VirtualTime();

  @Test
  void queuedCallbackRunsWhenAThreadBecomesFree() {
    CompletableFuture<Void> gate = new CompletableFuture<>();
    CompletableFuture<Void> second = new CompletableFuture<>();
    try (CallbackExecutor callbacks = callbacks(Thread::new)) {
      callbacks.execute(gate::join);
      callbacks.execute(() -> second.complete(null));
      assertThat(second).isNotDone();

      gate.complete(null);

      assertThat(second).succeedsWithin(TIMEOUT);
    }
  }

  @Test
  void errorInACallbackDoesNotStopTheNextOne() {
    CompletableFuture<Void> gate = new CompletableFuture<>();
    CompletableFuture<Void> second = new CompletableFuture<>();
    try (CallbackExecutor callbacks = callbacks(Thread::new)) {
      callbacks.execute(() -> {
        gate.join();
        throw new AssertionError("injected");
      });
      callbacks.execute(() -> second.complete(null));

      gate.complete(null);

      assertThat(second).succeedsWithin(TIMEOUT);
    }
  }

  @Test
  void callbackRunsOnceThreadCreationSucceedsAgain() {
    AtomicBoolean exhausted = new AtomicBoolean(true);
    CompletableFuture<Void> done = new CompletableFuture<>();
    ThreadFactory threads =
        work -> {
          if (exhausted.get()) {
            throw new OutOfMemoryError("unable to create native thread");
          }
          return new Thread(work);
        };
    try (CallbackExecutor callbacks = callbacks(threads)) {
      callbacks.execute(() -> done.complete(null));
      time.advance(Duration.ofSeconds(1));
      assertThat(done).isNotDone();

      exhausted.set(false);
      time.advance(Duration.ofSeconds(1));

      assertThat(done).succeedsWithin(TIMEOUT);
    }
  }

  @Test
  void blockedCallbackDoesNotDelayOthers() {
    CompletableFuture<Void> gate = new CompletableFuture<>();
    List<CompletableFuture<Void>> others = new ArrayList<>();
    try (CallbackExecutor callbacks = new CallbackExecutor("n1", time, new WorkerThreads())) {
      for (int i = 0; i < 100; i++) {
        CompletableFuture<Void> other = new CompletableFuture<>();
        others.add(other);
        callbacks.execute(gate::join);
        callbacks.execute(() -> other.complete(null));
      }

      others.forEach(other -> assertThat(other).succeedsWithin(TIMEOUT));

      gate.complete(null);
    }
  }

  @Test
  void manyCallbacksShareFewThreads() {
    AtomicInteger threads = new AtomicInteger();
    ThreadFactory counting =
        work -> {
          threads.incrementAndGet();
          return new Thread(work);
        };
    CountDownLatch all = new CountDownLatch(10_000);
    try (CallbackExecutor callbacks = callbacks(256, counting)) {
      for (int i = 0; i < 10_000; i++) {
        callbacks.execute(all::countDown);
      }

      assertThat(all).satisfies(done -> assertThat(done.await(1, TimeUnit.MINUTES)).isTrue());
      assertThat(threads).hasValueLessThan(64);
    }
  }

  @Test
  void executorsReuseEachOthersThreadsUntilTheLastOneCloses() {
    // An idle thread also ends by itself, but only a shutdown of the pool interrupts it.
    AtomicBoolean interrupted = new AtomicBoolean();
    WorkerThreads threads =
        new WorkerThreads(work ->
            new Thread(work) {
              @Override
              public void interrupt() {
                interrupted.set(true);
                super.interrupt();
              }
            });
    CallbackExecutor first = new CallbackExecutor("a", time, threads);
    CallbackExecutor second = CallbackExecutor.forLosses("b", time, threads);
    Thread thread = threadOf(first);
    assertThat(thread.getName()).isEqualTo("lease-callbacks-a-1");
    first.close();
    awaitSoon().until(() -> thread.getState() == Thread.State.TIMED_WAITING);

    assertThat(threadOf(second)).isSameAs(thread);
    assertThat(thread.getName()).isEqualTo("lease-losses-b-1");
    awaitSoon().until(() -> thread.getState() == Thread.State.TIMED_WAITING);
    assertThat(interrupted).isFalse();

    second.close();

    awaitSoon().until(() -> !thread.isAlive());
    assertThat(interrupted).isTrue();
  }

  private static Thread threadOf(CallbackExecutor executor) {
    return CompletableFuture.supplyAsync(Thread::currentThread, executor).join();
  }

  @Test
  void fullPoolIsLoggedAndGrowsUntilItsCallbacksCanFinish() {
    RecordedLog log = RecordedLog.of(CallbackExecutor.class);
    Queue<Runnable> ticks = new ConcurrentLinkedQueue<>();
    Timer timer =
        (_, tick) -> {
          ticks.add(tick);
          return () -> {};
        };
    CompletableFuture<Void> last = new CompletableFuture<>();
    try (CallbackExecutor callbacks =
        new CallbackExecutor("full", timer, new WorkerThreads(), 2, 1)) {
      for (int i = 0; i < 10; i++) {
        callbacks.execute(last::join);
      }
      callbacks.execute(() -> last.complete(null));

      awaitSoon()
          .until(() -> {
            Optional.ofNullable(ticks.poll()).ifPresent(Runnable::run);
            return last.isDone();
          });
    } finally {
      log.close();
    }
    assertThat(log.warningsWith("threads of full are busy")).hasSize(1);
  }

  @Test
  void callbackBehindABlockedOneRunsAfterTheTimerHasStopped() {
    CompletableFuture<Void> second = new CompletableFuture<>();
    try (CallbackExecutor callbacks = callbacks(Thread::new)) {
      callbacks.execute(second::join);
      callbacks.execute(() -> second.complete(null));
    }

    assertThat(second).succeedsWithin(TIMEOUT);
  }

  @Test
  void closedExecutorRejectsCallbacks() {
    CallbackExecutor callbacks = callbacks(Thread::new);
    callbacks.close();

    assertThatThrownBy(() -> callbacks.execute(() -> {}))
        .isInstanceOf(RejectedExecutionException.class);
  }

  @Test
  void everyAcceptedCallbackRunsDespiteAConcurrentClose() throws Exception {
    for (int round = 0; round < 200; round++) {
      CallbackExecutor callbacks = callbacks(4, Thread::new);
      AtomicInteger accepted = new AtomicInteger();
      AtomicInteger ran = new AtomicInteger();
      List<Thread> callers = new ArrayList<>();
      for (int i = 0; i < 3; i++) {
        Thread caller =
            new Thread(() -> {
              try {
                while (true) {
                  callbacks.execute(ran::incrementAndGet);
                  accepted.incrementAndGet();
                }
              } catch (RejectedExecutionException closed) {
                return;
              }
            });
        callers.add(caller);
        caller.start();
      }
      awaitSoon().until(() -> accepted.get() > 0);
      callbacks.close();
      for (Thread caller : callers) {
        caller.join();
      }

      awaitSoon().until(() -> ran.get() == accepted.get());
    }
  }

  /** Polls at a short interval, because the tests run many brief rounds. */
  private static ConditionFactory awaitSoon() {
    return await().atMost(TIMEOUT).pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(1));
  }

  private CallbackExecutor callbacks(ThreadFactory threads) {
    return callbacks(1, threads);
  }

  private CallbackExecutor callbacks(int threadsMax, ThreadFactory threads) {
    return new CallbackExecutor("test", time, new WorkerThreads(threads), threadsMax, 1);
  }
}
