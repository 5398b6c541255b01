package io.leasehold.singleton;

import static io.leasehold.testing.Proxies.proxy;
import static java.time.Duration.ofDays;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static java.time.temporal.ChronoUnit.FOREVER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.Lease;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.internal.concurrent.RunningWork;
import io.leasehold.memory.InMemoryLeases;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The default grace: the work that it saves, and the stops that it must not delay. */
final class GracefulStopTest extends JobTestBase {

  @AutoClose private final Step step = new Step();
  private final CompletableFuture<SingletonContext> started = new CompletableFuture<>();

  private Singleton startStep(Singleton.Builder builder) {
    Singleton singleton = builder.threadFactory(step).start(step);
    time.runDue();
    step.awaitStart();
    return singleton;
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void closeOfTheSingletonOrItsProviderWaitsForABatchThatOutlastsTheTtl(boolean ofProvider) {
    AtomicInteger handled = new AtomicInteger();
    Semaphore itemsDone = new Semaphore(5);
    try (LeaseProvider leases = InMemoryLeases.create()) {
      Singleton singleton =
          Singleton.builder(leases, LeaseSettings.of(name, "a", ofSeconds(3)))
              .start(context -> {
                while (context.checkAlive()) {
                  started.complete(context);
                  for (int item = 0; item < 40; item++) {
                    itemsDone.acquire();
                    handled.incrementAndGet();
                  }
                }
              });
      SingletonContext context = started.join();

      var closed = CompletableFuture.runAsync(ofProvider ? leases::close : singleton::close);
      await().until(context::isCancelled);
      await().during(ofSeconds(4)).until(() -> context.isHeld() && !closed.isDone());
      itemsDone.release(35);

      assertThat(closed).succeedsWithin(ofMinutes(1));
      assertThat(handled).hasValue(40);
      assertThat(log.messages()).isEmpty();
    }
  }

  @Test
  void taskIsInterruptedWithAWarningWhenTheGraceEndsAndIsStuckATtlLater() {
    Singleton singleton = startStep(builder("a"));
    start(builder("b"));
    var _ = singleton.stop();
    assertThat(singleton.state()).isEqualTo(Singleton.State.STOPPING);
    assertThat(step.awaitStart().checkAlive()).isFalse();
    assertThat(step.cancellations()).isOne();

    time.advance(ofMillis(19_999));
    assertThat(step.wasInterrupted()).isFalse();
    assertThat(step.awaitStart().isHeld()).isTrue();
    assertThat(log.messages()).isEmpty();

    time.advance(ofMillis(1));
    assertThat(step.wasInterrupted()).isTrue();
    assertThat(log.onlyMessage())
        .contains("is interrupted", "shutdownGrace of 20 s", "sleep(Duration)");
    assertThat(singleton.statistics().stuck()).isFalse();

    time.advance(ttl);
    assertThat(singleton.statistics().stuck()).isTrue();
    assertThat(step.cancellations()).isOne();
    assertThat(job.started()).isZero();
  }

  @Test
  void tickIsLeftAloneUntilTheGraceEnds() {
    var _ = startStep(everyMinute("a")).stop();
    time.advance(ofMillis(19_999));
    assertThat(step.awaitStart().checkAlive()).isTrue();

    time.advance(ofMillis(1));
    assertThat(step.wasInterrupted()).isTrue();
    assertThat(log.onlyMessage()).contains("shutdownGrace of 20 s");
  }

  @Test
  void taskThatNeverChecksItsContextFinishesItsBatch() {
    AtomicInteger handled = new AtomicInteger();
    Semaphore itemsDone = new Semaphore(5);
    Singleton singleton =
        builder("a")
            .start(context -> {
              started.complete(context);
              for (int item = 0; item < 40; item++) {
                itemsDone.acquire();
                handled.incrementAndGet();
              }
            });
    started.join();

    CompletionStage<Void> stopped = singleton.stop();
    time.advance(ofSeconds(19));
    itemsDone.release(35);

    assertThat(stopped).succeedsWithin(ofMinutes(1));
    assertThat(handled).hasValue(40);
    assertThat(log.messages()).isEmpty();
  }

  @Test
  void leaderThatSleepsOnItsContextHandsOverWithoutAnyTimePassing() {
    Singleton leader = builder("a").start(context -> context.sleep(FOREVER.getDuration()));
    Singleton next = builder("b").start(context -> context.sleep(FOREVER.getDuration()));

    assertThat(leader.shutdown()).succeedsWithin(ofMinutes(1));

    await().until(() -> next.fencingToken().isPresent());
    assertThat(time.nanos()).isZero();
    assertThat(log.messages()).isEmpty();
    next.close();
  }

  @Test
  void idleJobStopsWithoutAnyTimePassing() {
    Singleton singleton = start(everyMinute("a"));
    job.last().end();

    assertThat(singleton.stop()).isCompleted();
  }

  @ParameterizedTest
  @CsvSource({"false, false", "false, true", "true, false", "true, true"})
  void closeOnVirtualTimeDoesNotWaitForTheDefaultGrace(boolean scheduled, boolean ofProvider) {
    Singleton singleton =
        (scheduled ? everyMinute("a") : builder("a"))
            .timer(cluster.timer("a"))
            .start(context -> {
              while (context.checkAlive()) {
                started.complete(context);
                new CountDownLatch(1).await();
              }
            });
    time.runDue();
    started.join();

    (ofProvider ? (Runnable) cluster.node("a")::close : (Runnable) singleton::close).run();

    assertThat(cluster.node("b").inspector().find(name).toCompletableFuture().join()).isEmpty();
    assertThat(log.messages()).hasSize(scheduled ? 1 : 0);
  }

  @Test
  void providerOnVirtualTimeWaitsOnlyATtlForATaskThatDoesNotStop() {
    ttl = ofSeconds(1);
    start(builder("a"));

    assertThat(CompletableFuture.runAsync(cluster.node("a")::close)).succeedsWithin(ofSeconds(19));
  }

  /** A provider that closes before the release leaves the lease to expire. */
  @Test
  void concurrentShutdownDoesNotLetTheProviderCloseBeforeTheRelease() {
    RunningWork work = new RunningWork();
    CompletableFuture<Singleton> singleton = new CompletableFuture<>();
    List<Boolean> stoppedAtRelease = new ArrayList<>();
    Lease real = cluster.node("a").lease(LeaseSettings.of(name, "a", ttl));
    Lease lease =
        proxy(
            Lease.class,
            (_, method, values) -> {
              if (method.getName().equals("release")) {
                CompletableFuture.runAsync(singleton.join()::shutdown).join();
                stoppedAtRelease.add(work.hasStopped());
              }
              return method.invoke(real, values);
            });
    LeaseProvider provider =
        proxy(
            LeaseProvider.class,
            (_, method, values) ->
                method.getName().equals("beforeClose")
                    ? work.add(() -> (CompletionStage<?>) ((Supplier<?>) values[0]).get())
                    : lease);
    singleton.complete(start(Singleton.builder(provider, real.settings()).timer(time)));

    CompletableFuture<Void> stopped = work.begin();
    job.last().end();

    assertThat(stoppedAtRelease).containsExactly(false);
    assertThat(stopped).isCompleted();
  }

  @ParameterizedTest
  @CsvSource({"false, false", "false, true", "true, false", "true, true"})
  void revocationInterruptsImmediately(boolean scheduled, boolean duringTheGrace) {
    Singleton singleton = startStep(scheduled ? everyMinute("a") : builder("a"));
    if (duringTheGrace) {
      var _ = singleton.stop();
    }

    var _ = cluster.node("b").inspector().revoke(name, step.awaitStart().fencingToken(), "x");
    time.runDue();

    assertThat(step.wasInterrupted()).isTrue();
    assertThat(step.cancellations()).isOne();
  }

  @Test
  void expiryDuringTheGraceInterruptsBeforeTheSuccessorStarts() {
    var _ = startStep(builder("a")).stop();
    CompletableFuture<Boolean> interruptedFirst = new CompletableFuture<>();
    builder("b")
        .startAsync(_ -> {
          interruptedFirst.complete(step.wasInterrupted());
          return new CompletableFuture<>();
        });
    cluster.disconnect("a");
    time.advance(ofSeconds(15));

    assertThat(interruptedFirst).isCompletedWithValue(true);
    assertThat(log.messages()).anyMatch(line -> line.contains("a grace needs a quorum"));
  }

  @Test
  void zeroGraceInterruptsImmediatelyWithoutAWarning() {
    var _ = startStep(builder("a").shutdownGrace(Duration.ZERO)).stop();

    assertThat(step.wasInterrupted()).isTrue();
    assertThat(log.messages()).isEmpty();
  }

  @Test
  void asynchronousTaskIsCancelledImmediatelyAndIsNotStuckDuringItsGrace() {
    Singleton singleton = start(builder("a"));
    CompletionStage<Void> stopped = singleton.stop();
    assertThat(job.last().cancellations).isOne();
    time.advance(ofSeconds(19));
    job.last().end();

    assertThat(stopped).isCompleted();
    assertThat(log.messages()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void taskThatClosesItsOwnSingletonFinishesItsStep(boolean scheduled) {
    CompletableFuture<Singleton> self = new CompletableFuture<>();
    CompletableFuture<Boolean> interrupted = new CompletableFuture<>();
    try (LeaseProvider leases = InMemoryLeases.create()) {
      Singleton.Builder builder =
          Singleton.builder(leases, LeaseSettings.of(name, "a", ofMinutes(5)));
      self.complete(
          (scheduled ? builder.every(ofMinutes(1)).clock(() -> Instant.EPOCH) : builder)
              .start(context -> {
                if (context.checkAlive()) {
                  self.join().close();
                  interrupted.complete(Thread.interrupted());
                }
              }));

      assertThat(interrupted).succeedsWithin(ofMinutes(1)).isEqualTo(false);
      await().until(() -> self.join().state() == Singleton.State.CLOSED);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void longestTtlStaysValid(boolean scheduled) {
    ttl = ofDays(1);

    assertThat(start(scheduled ? everyMinute("a") : builder("a")).fencingToken()).isPresent();
  }
}
