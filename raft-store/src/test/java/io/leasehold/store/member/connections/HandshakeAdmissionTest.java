package io.leasehold.store.member.connections;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.member.connections.HandshakeAdmission.Hello;
import io.leasehold.store.tls.HandshakeThreads;
import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class HandshakeAdmissionTest {

  private static final Duration LIMIT = Duration.ofSeconds(30);

  private final VirtualTime time = new VirtualTime();
  private final List<Runnable> tasks = new ArrayList<>();
  private final List<String> accepted = new ArrayList<>();
  private final HandshakeAdmission admission =
      new HandshakeAdmission(new HandshakeThreads(this::execute), 1, time);
  private volatile boolean noThreads;

  @ParameterizedTest
  @ValueSource(ints = {1, 5})
  void singleCallerIsServedAfterOthersGaveUpDuringAThreadShortage(int callers) {
    noThreads = true;
    List<Hello> early = new ArrayList<>();
    for (int i = 0; i < callers; i++) {
      early.add(offer("early"));
    }
    early.forEach(admission::withdraw);
    noThreads = false;

    offer("late");
    tasks.forEach(Runnable::run);

    assertThat(accepted).containsExactly("late");
  }

  @Test
  void callersThatGiveUpWhileTheThreadIsBusyAddNoTasks() {
    for (int i = 0; i < 100; i++) {
      admission.withdraw(offer("gone"));
    }

    assertThat(tasks).hasSize(1);
  }

  @Test
  void singleCallerIsServedAfterThePoolCouldNotReplaceItsLastThread() throws Exception {
    List<Thread> started = new ArrayList<>();
    var pool =
        new ThreadPoolExecutor(
            1,
            1,
            1,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            task -> {
              requireThreads();
              Thread thread = new Thread(task);
              thread.setUncaughtExceptionHandler((_, _) -> {});
              started.add(thread);
              return thread;
            });
    var port = new HandshakeAdmission(new HandshakeThreads(pool), 1, time);
    CompletableFuture<Void> end = new CompletableFuture<>();
    CompletableFuture<Void> served = new CompletableFuture<>();
    try {
      pool.execute(end::join);
      Hello early = new Hello(() -> {}, () -> {});
      port.offer(early, null, true);
      noThreads = true;
      end.completeExceptionally(new IllegalStateException("ends the thread"));
      started.getFirst().join();
      port.withdraw(early);
      noThreads = false;

      port.offer(new Hello(() -> served.complete(null), () -> {}), null, true);

      assertThat(served).succeedsWithin(LIMIT);
    } finally {
      pool.shutdown();
    }
  }

  private Hello offer(String name) {
    Hello hello = new Hello(() -> accepted.add(name), () -> {});
    admission.offer(hello, null, true);
    return hello;
  }

  private void execute(Runnable task) {
    requireThreads();
    tasks.add(task);
  }

  private void requireThreads() {
    if (noThreads) {
      OutOfMemoryError shortage = new OutOfMemoryError("unable to create native thread");
      shortage.setStackTrace(
          new StackTraceElement[] {
            new StackTraceElement(Thread.class.getName(), "start0", null, -2)
          });
      throw shortage;
    }
  }
}
