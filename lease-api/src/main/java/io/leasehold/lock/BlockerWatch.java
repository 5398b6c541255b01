package io.leasehold.lock;

import io.leasehold.LeaseEvent;
import io.leasehold.LeaseProvider;
import io.leasehold.Subscription;
import io.leasehold.internal.provider.DenialObserver;
import io.leasehold.internal.queue.Blockers;
import io.leasehold.internal.queue.Ticket;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Watches enough of a sleeping waiter's {@link Blockers} by name, and a spare one. Thread-safe.
 *
 * <p>An event does not say whether a ticket was served or its owner gave up. So when no spare is
 * left, this watches the next earlier blockers. If one of them is held, the queue has not reached
 * the waiter, which sleeps on without reading it. If none is, the search ends.
 */
final class BlockerWatch {

  /** The most watches per provider; well below a remote client's limit. */
  static final int WATCHES_MAX = LeaseSemaphore.PERMITS_MAX;

  private static final Map<LeaseProvider, Semaphore> ROOM =
      Collections.synchronizedMap(new WeakHashMap<>());

  private final TicketQueue queue;
  private final Semaphore room;
  private final int needed;
  private final CompletableFuture<Ticket> woken = new CompletableFuture<>();

  /** Guarded by this, like the next fields. */
  private final Iterator<Ticket> unwatched;

  private final Set<Ticket> unreported = new HashSet<>();
  private final Set<Ticket> held = new HashSet<>();
  private boolean searchFoundOne;
  private @Nullable Ticket lastEnded;

  private BlockerWatch(TicketQueue queue, Blockers blockers) {
    this.queue = queue;
    this.room = ROOM.computeIfAbsent(queue.contender().provider(), _ -> new Semaphore(WATCHES_MAX));
    this.needed = blockers.needed();
    this.unwatched = blockers.tickets().iterator();
  }

  /**
   * Returns a future that completes with an ended blocker once too few are known to be held, or
   * empty if the provider has no room for the watches. The future fails if they are denied, and
   * they close when it completes in any way.
   */
  static Optional<CompletableFuture<Ticket>> tryStart(TicketQueue queue, Blockers blockers) {
    BlockerWatch watch = new BlockerWatch(queue, blockers);
    List<Ticket> first = watch.reserve(blockers.needed() + 1);
    if (first.size() < blockers.needed()) {
      watch.room.release(first.size());
      return Optional.empty();
    }
    first.forEach(watch::watch);
    return Optional.of(watch.woken);
  }

  /** Returns the next blockers, with room for their watches; fewer if either runs out. */
  private synchronized List<Ticket> reserve(int count) {
    List<Ticket> next = new ArrayList<>();
    while (next.size() < count && unwatched.hasNext() && room.tryAcquire()) {
      next.add(unwatched.next());
    }
    unreported.addAll(next);
    searchFoundOne = false;
    return next;
  }

  /**
   * Returns how many spares a search tries. More cost each waiter, and fewer miss more often. A
   * waiter with many blockers searches more often, so it tries more.
   */
  private int spares() {
    return 3 + needed / 8;
  }

  private void watch(Ticket blocker) {
    CompletableFuture<Ticket> over = woken.copy();
    var unusedRoom = over.whenComplete((_, _) -> room.release());
    Consumer<LeaseEvent> check =
        event -> {
          if (event.kind() == LeaseEvent.Kind.CURRENT && event.fencingToken() == blocker.number()) {
            reported(blocker, true);
          } else if (over.complete(blocker)) {
            reported(blocker, false);
          }
        };
    DenialObserver observer =
        new DenialObserver(check, woken::completeExceptionally, state -> state.forEach(check));
    try {
      LeaseProvider provider = queue.contender().provider();
      Subscription watch = provider.inspector().watch(queue.prefix() + blocker.request(), observer);
      var unusedClose = over.whenComplete((_, _) -> watch.close());
    } catch (RuntimeException | Error e) {
      woken.completeExceptionally(e);
    }
  }

  private void reported(Ticket blocker, boolean isHeld) {
    List<Ticket> next;
    Ticket wakes;
    synchronized (this) {
      boolean first = unreported.remove(blocker);
      if (!isHeld) {
        held.remove(blocker);
        lastEnded = blocker;
      } else if (first) {
        held.add(blocker);
        searchFoundOne = true;
      }
      if (!unreported.isEmpty() || held.size() > needed || woken.isDone()) {
        return;
      }
      next = searchFoundOne ? reserve(needed + spares() - held.size()) : List.of();
      wakes = next.isEmpty() && held.size() < needed ? lastEnded : null;
    }
    next.forEach(this::watch);
    if (wakes != null) {
      woken.complete(wakes);
    }
  }
}
