package io.leasehold.store.member.port.clients;

import io.leasehold.internal.queue.QueueLayout;
import io.leasehold.internal.queue.QueueView;
import io.leasehold.store.core.Event;
import io.leasehold.store.protocol.LeaseStore;
import io.leasehold.store.protocol.NameIndex;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * The queues of semaphores and read-write leases in which this member's clients wait. Each is read
 * once, and followed until it has no tickets. If every waiter did that itself, the work would grow
 * with the square of their number. Confined to the port's thread.
 *
 * <p>The table bounds the memory, because a lease is a ticket of at most one queue.
 */
final class FollowedQueues {

  /** A queue with this many leases is left to its clients, unless it is already followed. */
  static final int ROWS_MAX = 2 * QueueView.AHEAD_MAX;

  private final PortContext port;
  private final Map<String, FollowedQueue> byPrefix = new HashMap<>();
  private final NameIndex<FollowedQueue> byWatched = new NameIndex<>();

  FollowedQueues(PortContext port) {
    this.port = port;
  }

  boolean contains(QueueLayout layout) {
    return byPrefix.containsKey(layout.prefix());
  }

  /** Returns a queue once it has been read. It is then as current as the routed events. */
  CompletableFuture<FollowedQueue> open(QueueLayout layout, LeaseStore.Reading table) {
    FollowedQueue known = byPrefix.get(layout.prefix());
    if (known != null) {
      return known.read;
    }
    CompletableFuture<LeaseStore.Moment> page =
        CompletableFuture.supplyAsync(
            () -> table.page(layout.watched(), "", ROWS_MAX), port.reader());
    FollowedQueue queue = new FollowedQueue(layout);
    byPrefix.put(layout.prefix(), queue);
    byWatched.add(queue, layout.watched(), true);
    var _ =
        page.whenCompleteAsync(
            (state, failure) -> {
              try {
                if (failure == null && state.leases().size() < ROWS_MAX) {
                  queue.start(state);
                }
              } finally {
                if (!queue.hasTickets()) {
                  remove(queue);
                }
                var _ =
                    failure == null
                        ? queue.read.complete(queue)
                        : queue.read.completeExceptionally(failure);
              }
            },
            port.loop());
    return queue.read;
  }

  void applied(long index, List<Event> events) {
    if (byPrefix.isEmpty()) {
      return;
    }
    Map<FollowedQueue, List<Event>> selected = new LinkedHashMap<>();
    Set<FollowedQueue> queues = new HashSet<>();
    for (Event event : events) {
      byWatched.collect(event.name(), queues);
      queues.forEach(queue -> selected.computeIfAbsent(queue, _ -> new ArrayList<>()).add(event));
      queues.clear();
    }
    selected.forEach((queue, own) -> {
      queue.apply(index, own);
      if (queue.read.isDone() && !queue.hasTickets()) {
        remove(queue);
      }
    });
  }

  /** Forgets all queues, because events have been skipped. Their clients must ask again. */
  void clear() {
    List.copyOf(byPrefix.values()).forEach(this::remove);
  }

  private void remove(FollowedQueue queue) {
    if (byPrefix.remove(queue.layout.prefix(), queue)) {
      byWatched.remove(queue, queue.layout.watched(), true);
    }
  }
}
