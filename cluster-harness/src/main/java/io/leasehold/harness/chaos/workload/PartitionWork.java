package io.leasehold.harness.chaos.workload;

import io.leasehold.harness.check.history.Recipe;
import io.leasehold.partition.AsyncPartitionTask;
import io.leasehold.partition.PartitionContext;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The task of every partition. It runs until it is cancelled, and may then stop slowly. Every third
 * task of a process fails early instead, so failures accompany each rebalance and then die out.
 * Confined to the holder's timer, except for {@link #start} and {@link #lasting}.
 */
final class PartitionWork implements AsyncPartitionTask {

  private final RecordedGrant.Holder holder;
  private final Duration ttl;
  private final Mix mix;
  private final AtomicInteger lasting = new AtomicInteger();
  private int started;

  PartitionWork(RecordedGrant.Holder holder, Duration ttl, Mix mix) {
    this.holder = holder;
    this.ttl = ttl;
    this.mix = mix;
  }

  @Override
  public CompletionStage<?> start(PartitionContext context) {
    CompletableFuture<Void> stopped = new CompletableFuture<>();
    later(Duration.ZERO, () -> run(context, stopped));
    return stopped;
  }

  /** Returns the number of recorded tasks that are neither cancelled nor about to fail. */
  int lasting() {
    return lasting.get();
  }

  private void run(PartitionContext context, CompletableFuture<Void> stopped) {
    Map<String, Long> token =
        Map.of(Recipe.PARTITION.lease(context.partition()), context.fencingToken());
    RecordedGrant grant = RecordedGrant.start(holder, token, context::isHeld);
    Duration linger = mix.linger(ttl);
    // Allocate the callback now, because the heap may be full when the task is cancelled.
    Runnable stop = () -> stop(grant, stopped, false);
    context.onCancel(() -> later(linger, stop));
    if (started++ % 3 == 0) {
      later(mix.untilFailure(), () -> stop(grant, stopped, true));
    } else {
      lasting.incrementAndGet();
      context.onCancel(lasting::decrementAndGet);
    }
  }

  private static void stop(RecordedGrant grant, CompletableFuture<Void> stopped, boolean fails) {
    if (stopped.isDone()) {
      return;
    }
    grant.end();
    if (fails) {
      stopped.completeExceptionally(new IllegalStateException("injected partition failure"));
    } else {
      stopped.complete(null);
    }
  }

  private void later(Duration delay, Runnable action) {
    var _ = holder.timer().schedule(delay, action);
  }
}
