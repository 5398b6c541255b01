package io.leasehold.lock;

import io.leasehold.LeaseEvent;
import io.leasehold.LeaseProvider;
import io.leasehold.Subscription;
import io.leasehold.internal.provider.DenialObserver;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;

/** Watches a sleeping waiter's {@linkplain Turns#blockers blockers} by name. Thread-safe. */
final class BlockerWatch {

  /** The most watches per provider; well below a remote client's limit. */
  static final int WATCHES_MAX = LeaseSemaphore.PERMITS_MAX;

  private static final Map<LeaseProvider, Semaphore> ROOM =
      Collections.synchronizedMap(new WeakHashMap<>());

  private BlockerWatch() {}

  /**
   * Returns a future of the first blocker that ends, or empty if the provider has no room for the
   * watches. The future fails if they are denied, and they close when it completes in any way.
   */
  static Optional<CompletableFuture<Ticket>> tryStart(TicketQueue queue, List<Ticket> blockers) {
    LeaseProvider provider = queue.contender().provider();
    Semaphore room = ROOM.computeIfAbsent(provider, any -> new Semaphore(WATCHES_MAX));
    if (!room.tryAcquire(blockers.size())) {
      return Optional.empty();
    }
    CompletableFuture<Ticket> ended = new CompletableFuture<>();
    var unusedRoom = ended.whenComplete((ticket, failure) -> room.release(blockers.size()));
    try {
      for (Ticket blocker : blockers) {
        Consumer<LeaseEvent> check =
            event -> {
              if (event.kind() != LeaseEvent.Kind.CURRENT
                  || event.fencingToken() != blocker.number()) {
                ended.complete(blocker);
              }
            };
        DenialObserver observer =
            new DenialObserver(check, ended::completeExceptionally, state -> state.forEach(check));
        Subscription watch =
            provider.inspector().watch(queue.prefix() + blocker.request(), observer);
        var unusedClose = ended.whenComplete((ticket, failure) -> watch.close());
      }
    } catch (RuntimeException | Error e) {
      ended.completeExceptionally(e);
    }
    return Optional.of(ended);
  }
}
