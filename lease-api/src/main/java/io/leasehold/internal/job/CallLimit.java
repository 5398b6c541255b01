package io.leasehold.internal.job;

import io.leasehold.internal.concurrent.EventQueue;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Limits the pending calls of a provider's jobs. The others wait in order, without a timeout.
 * Thread-safe.
 */
public final class CallLimit {

  /** Sends the waiting calls in a loop. Nested, a long queue would overflow the stack. */
  private final EventQueue events = new EventQueue();

  private final Queue<CompletableFuture<Boolean>> waiting = new ArrayDeque<>();
  private int free;

  CallLimit(int limit) {
    free = limit;
  }

  /** Makes a call now or later, on any thread, and returns its outcome. */
  public <T> CompletionStage<T> submit(Supplier<? extends CompletionStage<T>> call) {
    CompletableFuture<Boolean> turn = new CompletableFuture<>();
    synchronized (this) {
      if (free > 0) {
        free--;
        turn.complete(true);
      } else {
        waiting.add(turn);
      }
    }
    return turn.thenCompose(_ -> call.get()).whenComplete((_, _) -> passOn());
  }

  private void passOn() {
    CompletableFuture<Boolean> next;
    synchronized (this) {
      next = waiting.poll();
      if (next == null) {
        free++;
        return;
      }
    }
    events.execute(() -> next.complete(true));
  }
}
