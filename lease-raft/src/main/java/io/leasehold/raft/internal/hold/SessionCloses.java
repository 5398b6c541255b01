package io.leasehold.raft.internal.hold;

import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.store.core.SessionId;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Limits the closes in flight, because each takes a log entry of its own until the gate is open,
 * ahead of later renewals. New sessions wait behind the queued closes, so that they cannot open
 * faster than they close. Confined to the strand.
 */
final class SessionCloses {

  private static final int IN_FLIGHT_MAX = 32;

  private final ClientRuntime runtime;
  private final Map<SessionId, CompletableFuture<Boolean>> pending = new HashMap<>();
  private final Queue<Step> queue = new ArrayDeque<>();
  private int inFlight;
  private boolean flushing;

  private record Step(BooleanSupplier wanted, Runnable run) {}

  SessionCloses(ClientRuntime runtime) {
    this.runtime = runtime;
  }

  /** Sends a close in its turn, or joins the session's pending one. */
  CompletableFuture<Boolean> close(SessionId session, Supplier<CompletableFuture<Boolean>> send) {
    CompletableFuture<Boolean> closed = new CompletableFuture<>();
    CompletableFuture<Boolean> earlier = pending.putIfAbsent(session, closed);
    if (earlier != null) {
      return earlier;
    }
    Runnable start =
        () -> {
          inFlight++;
          runtime.continueWith(
              send.get(),
              (confirmed, _) -> {
                inFlight--;
                pending.remove(session);
                closed.complete(Boolean.TRUE.equals(confirmed));
                runtime.run(this::proceed); // Expired closes end inline, and would recurse.
              });
        };
    queue.add(new Step(() -> true, start));
    proceed();
    return closed;
  }

  /** Whether new sessions must wait for the closes in flight, or the member is stopping. */
  boolean areUrgent() {
    return flushing || inFlight >= IN_FLIGHT_MAX;
  }

  /** Opens a session once the earlier closes have been sent, unless it is no longer wanted. */
  void open(BooleanSupplier wanted, Runnable send) {
    queue.removeIf(step -> !step.wanted().getAsBoolean());
    queue.add(new Step(wanted, send));
    proceed();
  }

  /**
   * Sends all closes, because a stopping member has little time. Completes once they have ended.
   */
  CompletableFuture<Void> flush() {
    flushing = true;
    proceed();
    return CompletableFuture.allOf(pending.values().toArray(CompletableFuture<?>[]::new));
  }

  private void proceed() {
    while ((flushing || inFlight < IN_FLIGHT_MAX) && !queue.isEmpty()) {
      queue.remove().run().run();
    }
  }
}
