package io.leasehold.store.member.port.admin;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits the concurrent runs of an expensive check. Further callers share the next run, so no
 * result is older than its request. Thread-safe.
 */
final class SharedCheck<T> {

  /** More than one, so that an operator does not wait for a monitor's check to time out. */
  static final int RUNNING_MAX = 2;

  private final Supplier<CompletionStage<T>> check;
  private final Object lock = new Object();

  @GuardedBy("lock")
  private int running;

  @GuardedBy("lock")
  private @Nullable Next<T> next;

  private record Next<T>(CompletableFuture<Void> turn, CompletableFuture<T> result) {}

  SharedCheck(Supplier<CompletionStage<T>> check) {
    this.check = check;
  }

  CompletableFuture<T> run() {
    synchronized (lock) {
      if (running == RUNNING_MAX) {
        if (next == null) {
          CompletableFuture<Void> turn = new CompletableFuture<>();
          next = new Next<>(turn, runAfter(turn));
        }
        return next.result().copy();
      }
      running++;
    }
    return runAfter(CompletableFuture.completedFuture(null)).copy();
  }

  private CompletableFuture<T> runAfter(CompletableFuture<Void> turn) {
    return turn.thenCompose(_ -> check.get()).whenComplete((_, _) -> ended());
  }

  private void ended() {
    Next<T> waiting;
    synchronized (lock) {
      waiting = next;
      next = null;
      running -= waiting == null ? 1 : 0;
    }
    if (waiting != null) {
      waiting.turn().complete(null);
    }
  }
}
