package io.leasehold.raft;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.lock.LeaseLock;
import io.leasehold.lock.LeaseScope;
import io.leasehold.lock.LeaseSemaphore;
import io.leasehold.singleton.Singleton;
import io.leasehold.store.ChildJvm;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The wait of {@code closeOnJvmShutdown()} for scopes, which lasts for up to 20 s. */
final class ScopeAtExitIT {

  private static final Duration TTL = ofHours(1);
  private static final Duration LIMIT = ofMinutes(1);

  @TempDir private Path directory;

  @Test
  void stoppedSingletonReleasesItsLeaseWhileAScopeIsOpen() throws Exception {
    assertThat(new ChildJvm(directory).run(SingletonBesideAScope.class))
        .contains("released under a live scope: true");
  }

  @Test
  void loopsLearnOfTheExitAndFinishTheirStep() throws Exception {
    assertThat(new ChildJvm(directory).run(Loop.class))
        .contains("stopping before the exit: false", "alive after the loop: true");
  }

  @Test
  void exitAwaitsTheHoldsOfOtherThreadsButNotThoseOfItsCaller() throws Exception {
    assertThat(new ChildJvm(directory).run(ExitsInAScope.class))
        .contains("the other scope stayed alive: true", "closed before the limit: true");
  }

  private static LeaseProvider start() {
    return RaftLeases.startSingleNode(Path.of("leases"));
  }

  private static void waitUntil(BooleanSupplier condition) {
    await()
        .dontCatchUncaughtExceptions()
        .pollInSameThread()
        .atMost(LIMIT)
        .until(condition::getAsBoolean);
  }

  private static void exitOnAnotherThread() {
    new Thread(() -> System.exit(0)).start();
  }

  static final class SingletonBesideAScope {
    public static void main(String[] args) throws Exception {
      LeaseProvider leases = start();
      Singleton poller =
          Singleton.builder(leases, LeaseSettings.of("poller", "a", TTL))
              .start(context -> context.sleep(TTL));
      waitUntil(() -> poller.fencingToken().isPresent());
      try (LeaseScope scope = LeaseScope.acquire(leases, "invoices", TTL, LIMIT)) {
        exitOnAnotherThread();
        try (var _ = LeaseScope.acquire(leases, "poller", TTL, LIMIT)) {
          System.out.println("released under a live scope: " + scope.checkAlive());
        }
      }
    }
  }

  static final class Loop {
    public static void main(String[] args) throws Exception {
      LeaseProvider leases = start();
      try (LeaseScope scope = LeaseScope.acquire(leases, "invoices", TTL, LIMIT);
          var permit =
              LeaseSemaphore.of(leases, LeaseSettings.of("api", "a", TTL), 2).acquire(LIMIT)) {
        System.out.println(
            "stopping before the exit: " + (scope.isStopping() || permit.isStopping()));
        exitOnAnotherThread();
        waitUntil(() -> scope.isStopping() && permit.isStopping());
        System.out.println("alive after the loop: " + (scope.checkAlive() && permit.checkAlive()));
      }
    }
  }

  static final class ExitsInAScope {
    public static void main(String[] args) throws Exception {
      LeaseProvider leases = start();
      LeaseScope own = LeaseScope.acquire(leases, "invoices", TTL, LIMIT);
      var _ = LeaseScope.acquireAll(leases, List.of("a", "b"), TTL, LIMIT);
      var _ = LeaseSemaphore.of(leases, LeaseSettings.of("api", "a", TTL), 2).acquire(LIMIT);
      new LeaseLock(leases.lease(LeaseSettings.of("lock", "a", TTL))).lock();
      CompletableFuture<LeaseScope> other =
          LeaseScope.acquireAllAsync(leases, List.of("other"), TTL, LIMIT).toCompletableFuture();
      other.join();
      Runtime.getRuntime().addShutdownHook(new Thread(() -> drain(own, other.join())));
      System.exit(0);
    }

    private static void drain(LeaseScope ofCaller, LeaseScope other) {
      long start = System.nanoTime();
      waitUntil(() -> System.nanoTime() - start > ofSeconds(2).toNanos());
      System.out.println("the other scope stayed alive: " + other.checkAlive());
      other.close();
      waitUntil(() -> !ofCaller.checkAlive());
      System.out.println(
          "closed before the limit: " + (System.nanoTime() - start < ofSeconds(19).toNanos()));
    }
  }
}
