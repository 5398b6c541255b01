package io.leasehold.internal.concurrent;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.Lease;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.lock.LeaseSemaphore;
import io.leasehold.lock.ReadWriteLease;
import io.leasehold.memory.InMemoryLeases;
import io.leasehold.partition.Partitions;
import io.leasehold.singleton.Singleton;
import io.leasehold.testing.CallbackContexts;
import io.leasehold.testing.CallerContext;
import io.leasehold.time.ExecutorTimer;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The context of application code on the threads of the in-memory provider and of the recipes. */
final class UserCodeContextTest {

  private static final LeaseSettings SETTINGS =
      LeaseSettings.of("context", "a", Duration.ofMinutes(1));

  private final CallerContext application = CallerContext.of("application");
  private final CallerContext recipe = CallerContext.of("recipe");
  private final CallerContext request = CallerContext.of("request");
  private final BlockingQueue<CallerContext> seen = new LinkedBlockingQueue<>();
  @AutoClose private LeaseProvider leases;

  @BeforeEach
  void start() throws Exception {
    leases = application.call(InMemoryLeases::create);
  }

  @Test
  void dependentStagesHaveTheProvidersContext() throws Exception {
    assertThat(CallbackContexts.of(leases)).containsOnly(application.loaderOnly());
  }

  @Test
  void observerHasTheProvidersContext() throws Exception {
    var _ = request.call(() -> leases.inspector().watch("context", _ -> record()));

    assertNextRunsHave(1, application.loaderOnly());
  }

  @Test
  void lossHandlerHasTheProvidersContext() throws Exception {
    Lease lease = leases.lease(SETTINGS);
    var unusedHandler = lease.onLost(_ -> record());
    var _ =
        request.call(() -> {
          lease.acquire().toCompletableFuture().join();
          return leases.inspector().revoke("context", lease.fencingToken().orElseThrow(), "test");
        });

    assertNextRunsHave(1, application.loaderOnly());
  }

  @Test
  void ticksHaveTheBuildersContextAlthoughEarlierOnesChangedTheirs() throws Exception {
    try (Singleton job =
        recipe.call(() ->
            Singleton.builder(leases, SETTINGS)
                .every(Duration.ofSeconds(1))
                .build(_ -> recordAndChange()))) {
      request.run(job::start);

      assertNextRunsHave(2, recipe.loaderOnly());
    }
  }

  @Test
  void asynchronousTicksDoNotHaveTheStartersContext() throws Exception {
    try (Singleton job =
        application.call(() ->
            Singleton.builder(leases, SETTINGS)
                .every(Duration.ofSeconds(1))
                .buildAsync(_ -> {
                  record();
                  return CompletableFuture.completedFuture(null);
                }))) {
      // Keeps the first tick from running within start().
      Lease other = leases.lease(SETTINGS.withOwner("b"));
      var unusedGrant = request.call(() -> other.acquire().toCompletableFuture().join());
      request.run(job::start);
      var unusedRelease = request.call(other::release);

      assertNextRunsHave(2, application.loaderOnly());
    }
  }

  @Test
  void partitionTasksHaveTheBuildersContext() throws Exception {
    try (Partitions worker =
        recipe.call(() -> Partitions.builder(leases, SETTINGS, 40).build(_ -> recordAndChange()))) {
      request.run(worker::start);

      assertNextRunsHave(40, recipe.loaderOnly());
    }
  }

  @Test
  void threadsOfTheUsersFactoryKeepTheirContext() throws Exception {
    CallerContext own = CallerContext.of("factory");
    ThreadFactory factory =
        task ->
            new Thread(() -> {
              own.enter();
              task.run();
            });
    try (Singleton job =
            Singleton.builder(leases, SETTINGS.withName("job"))
                .threadFactory(factory)
                .build(_ -> record());
        Partitions worker =
            Partitions.builder(leases, SETTINGS, 1).threadFactory(factory).build(_ -> record())) {
      job.start();
      worker.start();

      assertNextRunsHave(2, own);
    }
  }

  @Test
  void timeoutOfALockHasItsCallersContext() throws Exception {
    LeaseSemaphore semaphore = recipe.call(() -> LeaseSemaphore.of(leases, SETTINGS, 1));
    var unusedPermit = semaphore.acquire(Duration.ofMinutes(1));

    // Repeats if the timeout expired before the callback was attached.
    await()
        .atMost(1, MINUTES)
        .until(() ->
            request.call(() -> {
              Thread caller = Thread.currentThread();
              return semaphore
                  .acquireAsync(Duration.ofMillis(100))
                  .handle((_, _) ->
                      Thread.currentThread() != caller && seen.add(CallerContext.current()))
                  .toCompletableFuture()
                  .join();
            }));

    assertNextRunsHave(1, request.loaderOnly());
  }

  @Test
  void cachedLocksDoNotRetainARequestsContext() throws Exception {
    // The JDK's one scheduler thread keeps the context of its first user.
    var _ = new CompletableFuture<Boolean>().completeOnTimeout(true, 0, MINUTES);
    List<Object> cache = new ArrayList<>();
    WeakReference<ClassLoader> loader =
        CallerContext.of("user")
            .call(() -> {
              LeaseSemaphore semaphore = LeaseSemaphore.of(leases, SETTINGS, 1);
              semaphore.acquire(Duration.ofMinutes(1)).close();
              cache.add(semaphore);
              cache.add(ReadWriteLease.of(leases, SETTINGS));
              return new WeakReference<>(Thread.currentThread().getContextClassLoader());
            });

    await()
        .until(() -> {
          System.gc();
          return loader.refersTo(null);
        });
    assertThat(cache).hasSize(2);
  }

  @Test
  void timerHasItsCreatorsContext() throws Exception {
    try (ExecutorTimer timer = application.call(() -> new ExecutorTimer("context"))) {
      var _ = request.call(() -> timer.schedule(Duration.ZERO, this::record));

      assertNextRunsHave(1, application.loaderOnly());
    }
  }

  private void record() {
    seen.add(CallerContext.current());
  }

  private void recordAndChange() {
    record();
    request.enter();
  }

  private void assertNextRunsHave(int runs, CallerContext expected) throws InterruptedException {
    for (int i = 0; i < runs; i++) {
      assertThat(seen.poll(1, MINUTES)).isEqualTo(expected);
    }
  }
}
