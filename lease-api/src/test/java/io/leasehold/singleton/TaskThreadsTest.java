package io.leasehold.singleton;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.memory.InMemoryLeases;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Singletons with blocking tasks, on real threads and in real time. */
final class TaskThreadsTest {

  private static final LeaseSettings SETTINGS =
      LeaseSettings.of("poller", "n1", Duration.ofSeconds(30));

  @AutoClose private final LeaseProvider leases = InMemoryLeases.create();
  private final List<String> log = new CopyOnWriteArrayList<>();

  private void blockUntilInterrupted(SingletonContext context) {
    log.add(
        "runs with " + (context.fencingToken() > 0) + " on " + Thread.currentThread().getName());
    try {
      new CountDownLatch(1).await();
    } catch (InterruptedException cancelled) {
      log.add("cancelled " + context.isCancelled());
    }
  }

  @Test
  void closeInterruptsABlockedTaskAndWaitsForIt() {
    Singleton singleton =
        Singleton.builder(leases, SETTINGS)
            .shutdownGrace(Duration.ZERO)
            .start(this::blockUntilInterrupted);
    await().until(() -> log.size() == 1);

    singleton.close();
    singleton.close();

    assertThat(log).containsExactly("runs with true on singleton-poller", "cancelled true");
    assertThat(singleton.state()).isEqualTo(Singleton.State.CLOSED);
  }

  @Test
  void closingTheProviderWaitsForTheTask() {
    var _ =
        Singleton.builder(leases, SETTINGS)
            .shutdownGrace(Duration.ZERO)
            .start(this::blockUntilInterrupted);
    await().until(() -> log.size() == 1);

    leases.close();

    assertThat(log).endsWith("cancelled true");
  }

  @Test
  void taskMayCloseItsOwnSingleton() {
    CompletableFuture<Singleton> self = new CompletableFuture<>();
    Singleton singleton =
        Singleton.builder(leases, SETTINGS)
            .start(_ -> {
              self.get().close();
              log.add("closed from inside");
            });
    self.complete(singleton);

    await().until(() -> singleton.state() == Singleton.State.CLOSED);
    assertThat(log).containsExactly("closed from inside");
  }

  @Test
  void closeStopsTheTaskThread() {
    Singleton singleton =
        Singleton.builder(leases, SETTINGS)
            .shutdownGrace(Duration.ZERO)
            .start(this::blockUntilInterrupted);
    await().until(() -> log.size() == 1);

    singleton.close();

    await()
        .until(() ->
            Thread.getAllStackTraces().keySet().stream()
                .noneMatch(thread -> thread.getName().equals("singleton-poller")));
  }
}
