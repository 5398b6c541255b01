package io.leasehold.etcd;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.Status;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Limits the calls that jetcd keeps during an outage. By default it keeps each call until it has a
 * connection, and offers no way to cancel one. Further calls therefore wait here, where they can be
 * dropped.
 *
 * <p>Only the calls since the last completed one count. A limit on all pending calls would fill up
 * with those to one silent member, and then hold back the renewals for the others. Thread-safe.
 */
@SuppressWarnings("CollectionUndefinedEquality") // Each waiting future equals only itself.
final class CallWindow {

  static final int CALLS_MAX = 512;

  /** No caller waits longer for one request. */
  private static final Duration WAIT_MAX = Duration.ofSeconds(30);

  private final Timer timer;

  @GuardedBy("this")
  private int callsSinceCompletion;

  @GuardedBy("this")
  private final Set<CompletableFuture<Void>> waiting = new LinkedHashSet<>();

  CallWindow(Timer timer) {
    this.timer = timer;
  }

  /**
   * Makes the call as soon as there is room. Fails as {@code UNAVAILABLE} if there is none within
   * the lease's TTL or {@link #WAIT_MAX}.
   *
   * @param call must not throw
   */
  <R> CompletableFuture<R> call(Supplier<CompletableFuture<R>> call, Duration ttl) {
    return turn(ttl.compareTo(WAIT_MAX) < 0 ? ttl : WAIT_MAX)
        .thenCompose(_ -> call.get().whenComplete((_, _) -> completed()));
  }

  private CompletableFuture<Void> turn(Duration maxWait) {
    CompletableFuture<Void> turn = new CompletableFuture<>();
    synchronized (this) {
      if (callsSinceCompletion < CALLS_MAX) {
        callsSinceCompletion++;
        return CompletableFuture.completedFuture(null);
      }
      waiting.add(turn);
    }
    Timer.Cancellable timeout = timer.schedule(maxWait, () -> drop(turn));
    return turn.thenRun(timeout::cancel);
  }

  private void drop(CompletableFuture<Void> turn) {
    synchronized (this) {
      if (!waiting.remove(turn)) {
        return;
      }
    }
    turn.completeExceptionally(
        Status.UNAVAILABLE
            .withDescription("no response to the last " + CALLS_MAX + " requests")
            .asRuntimeException());
  }

  private void completed() {
    List<CompletableFuture<Void>> next;
    synchronized (this) {
      next = waiting.stream().limit(CALLS_MAX).toList();
      next.forEach(waiting::remove);
      callsSinceCompletion = next.size();
    }
    if (!next.isEmpty()) {
      // On the timer, because a call that fails immediately would recurse.
      Timer.Cancellable _ =
          timer.schedule(Duration.ZERO, () -> next.forEach(turn -> turn.complete(null)));
    }
  }
}
