package io.leasehold.singleton;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.LeaseSettings;
import io.leasehold.internal.concurrent.Threads;
import io.leasehold.partition.PartitionContext;
import io.leasehold.partition.Partitions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** A loss cancels the task while the singleton's own thread is blocked. */
final class BlockedSingletonTest extends JobTestBase {

  private final List<Integer> cancellationsWhileBlocked = new ArrayList<>();
  private boolean clockBlocks;

  private void revoke() {
    assertThat(
            cluster
                .node("operator")
                .inspector()
                .revoke(name, job.last().context.fencingToken(), "by the test"))
        .isCompletedWithValue(true);
  }

  private void blockDuringLoss() {
    CompletableFuture.runAsync(this::revoke, task -> Threads.daemon("loss", task).start()).join();
    cancellationsWhileBlocked.add(job.last().cancellations);
  }

  private CompletionStage<?> startAndBlock(SingletonContext context) {
    CompletionStage<?> ended = job.start(context);
    blockDuringLoss();
    return ended;
  }

  private void assertCancelledOnceWhileBlocked() {
    assertThat(cancellationsWhileBlocked).containsExactly(1);
    assertThat(job.last().cancellations).isOne();
    assertThat(job.last().context.isCancelled()).isTrue();
  }

  @Test
  void taskIsCancelledWhileItsStartBlocks() {
    builder("a").startAsync(this::startAndBlock);

    assertCancelledOnceWhileBlocked();
  }

  @Test
  void tickIsCancelledWhileItsStartBlocks() {
    everyMinute("a").startAsync(this::startAndBlock);
    time.runDue();

    assertCancelledOnceWhileBlocked();
  }

  @Test
  void partitionIsCancelledBeforeItsWorkerCanBlockInTheTimer() {
    List<PartitionContext> tasks = new ArrayList<>();
    List<Boolean> cancelled = new ArrayList<>();
    Partitions.builder(cluster.node("a"), LeaseSettings.of(name, "a", ttl), 1)
        .timer((delay, task) -> {
          if (!tasks.isEmpty() && !tasks.getFirst().isHeld()) {
            cancelled.add(tasks.getFirst().isCancelled());
          }
          return time.schedule(delay, task);
        })
        .startAsync(context -> {
          tasks.add(context);
          return job.start(context);
        });
    time.advance(ttl.plusMillis(100));

    PartitionContext task = tasks.getFirst();
    assertThat(
            cluster
                .node("operator")
                .inspector()
                .revoke(task.leaseName(), task.fencingToken(), "by the test"))
        .isCompletedWithValue(true);

    assertThat(cancelled).containsOnly(true);
  }

  @Test
  void tickIsCancelledWhileTheClockBlocksAndIsLoggedOnce() {
    start(
        everyMinute("a")
            .clock(() -> {
              if (clockBlocks) {
                clockBlocks = false;
                blockDuringLoss();
              }
              return origin.plusNanos(time.nanos());
            }));
    job.last().context.onCancel(job.last()::end);
    clockBlocks = true;

    time.advance(ttl);

    assertCancelledOnceWhileBlocked();
    assertThat(log.onlyMessage()).contains("by the test");
  }

  @Test
  void taskIsCancelledWhileTheHandlerOfAnEarlierLossIsBlocked() {
    builder("a")
        .startAsync(context -> job.started() == 0 ? job.start(context) : startAndBlock(context));
    job.last().context.onCancel(job.last()::end);

    revoke();

    assertThat(job.started()).isEqualTo(2);
    assertCancelledOnceWhileBlocked();
  }

  @Test
  void allCancellationActionsRunBeforeTheSingletonContinues() {
    Singleton singleton = start(builder("a"));
    List<Object> seen = new ArrayList<>();
    job.last().context.onCancel(job.last()::end);
    job.last().context.onCancel(() -> seen.addAll(List.of(singleton.state(), job.started())));

    revoke();

    assertThat(seen).containsExactly(Singleton.State.STOPPING, 1);
    assertThat(job.started()).isEqualTo(2);
  }
}
