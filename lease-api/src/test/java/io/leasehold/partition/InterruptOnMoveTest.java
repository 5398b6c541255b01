package io.leasehold.partition;

import static java.time.Duration.ofMinutes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.memory.InMemoryLeases;
import io.leasehold.servers.Warnings;
import io.leasehold.singleton.SingletonContext;
import io.leasehold.singleton.Step;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The cancellation of a partition's task, with and without the interrupt. */
final class InterruptOnMoveTest {

  private final Group group = new Group();
  @AutoClose private final Step step = new Step();

  private Partitions.Builder builder() {
    return Partitions.builder(group.cluster.node("a"), Group.settings("a"), 1).timer(group.time);
  }

  private Partitions start(Partitions worker) {
    worker.start();
    group.settle();
    assertThat(step.awaitStart().checkAlive()).isTrue();
    return worker;
  }

  private Partitions start(boolean interrupt) {
    return start(builder().interruptOnCancel(interrupt).threadFactory(step).build(step::run));
  }

  private void assertCancelled(boolean interrupted) {
    assertThat(step.awaitStart().checkAlive()).isFalse();
    assertThat(step.cancellations()).isOne();
    assertThat(step.wasInterrupted()).isEqualTo(interrupted);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void partitionMovesOnlyAfterTheStep(boolean interrupt) throws InterruptedException {
    Partitions first = start(interrupt);
    Partitions preferred = group.join("b", 1, builder -> builder.priority(1));
    group.advance(5);
    assertCancelled(false);
    assertThat(step.awaitStart().isHeld()).isTrue();
    assertThat(first.statistics().stuck()).isEmpty();

    group.advance(60);
    assertThat(first.statistics().stuck()).containsExactly(0);
    assertThat(preferred.owned()).isEmpty();

    step.finish();
    group.settle();
    assertThat(preferred.owned()).containsExactly(0);
    assertThat(first.statistics().taskFailures()).isZero();
    assertCancelled(interrupt);
  }

  @ParameterizedTest
  @ValueSource(strings = {"orders/partitions/", "orders/workers/"})
  void lossOfThePartitionOrTheRegistrationDoesNotInterrupt(String prefix) {
    start(false);

    group.revoke(group.leases(prefix).getFirst());

    assertCancelled(false);
  }

  @Test
  void zeroGraceInterruptsAMoveImmediately() {
    start(builder().shutdownGrace(Duration.ZERO).threadFactory(step).build(step::run));
    group.join("b", 1, builder -> builder.priority(1));

    assertCancelled(true);
  }

  @Test
  void lossOfThePartitionInterruptsImmediately() {
    start(true);
    group.revoke(group.leases("orders/partitions/").getFirst());

    assertCancelled(true);
  }

  @Test
  void allTasksOfAWorkerGetTheirGraceConcurrently() {
    Partitions worker = group.join("a", 8);
    group.stuck = _ -> true;
    Partitions successor = group.join("b", 8, builder -> builder.maxPerWorker(0));
    var _ = worker.shutdown();
    assertThat(worker.statistics().stopping()).isEqualTo(8);
    group.advance(29);
    assertThat(worker.statistics().stuck()).isEmpty();
    assertThat(successor.statistics().unowned()).isEmpty();

    group.advance(1);
    assertThat(worker.statistics().stuck()).hasSize(8);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void closeOnVirtualTimeOmitsTheDefaultGraceWithoutAWarning(boolean ofProvider) {
    String name = UUID.randomUUID().toString(); // Concurrent tests share the log.
    CompletableFuture<Void> started = new CompletableFuture<>();
    Partitions worker =
        Partitions.builder(group.cluster.node("a"), Group.settings("a").withName(name), 1)
            .timer(group.time)
            .start(context -> {
              while (context.checkAlive()) {
                started.complete(null);
                new CountDownLatch(1).await();
              }
            });
    group.settle();
    started.join();

    try (Warnings log = Warnings.about(name)) {
      (ofProvider ? (Runnable) group.cluster.node("a")::close : (Runnable) worker::close).run();

      assertThat(log.messages()).isEmpty();
    }
    assertThat(group.cluster.node("b").inspector().list()).isCompletedWithValue(List.of());
  }

  @Test
  void stopDoesNotInterruptEvenIfTheBuilderChangedBeforeTheStart() throws InterruptedException {
    Partitions.Builder builder = builder().threadFactory(step).interruptOnCancel(false);
    Partitions worker = builder.build(step::run);
    builder.interruptOnCancel(true);

    CompletionStage<Void> stopped = start(worker).stop();
    group.settle();
    assertCancelled(false);
    assertThat(stopped).isNotDone();

    step.finish();
    group.settle();
    assertThat(stopped).isCompleted();
    assertThat(group.leases("orders/")).isEmpty();
  }

  @Test
  void closeOfTheProviderWaitsForTheStep() throws InterruptedException {
    try (LeaseProvider leases = InMemoryLeases.create()) {
      Partitions.builder(leases, LeaseSettings.of("orders", "a", ofMinutes(1)), 1)
          .interruptOnCancel(false)
          .threadFactory(step)
          .start(step::run);
      SingletonContext context = step.awaitStart();

      CompletableFuture<Void> closed = CompletableFuture.runAsync(leases::close);
      await().until(() -> step.cancellations() == 1);
      assertThat(context.isHeld()).isTrue();
      assertThat(closed).isNotDone();

      step.finish();
      assertThat(closed).succeedsWithin(ofMinutes(1));
      assertCancelled(false);
    }
  }
}
