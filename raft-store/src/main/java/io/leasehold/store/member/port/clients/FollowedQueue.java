package io.leasehold.store.member.port.clients;

import io.leasehold.LeaseEvent;
import io.leasehold.internal.queue.QueueLayout;
import io.leasehold.internal.queue.QueueView;
import io.leasehold.store.core.Event;
import io.leasehold.store.core.HeldLease;
import io.leasehold.store.core.Holder;
import io.leasehold.store.core.SessionId;
import io.leasehold.store.protocol.LeaseReading;
import io.leasehold.store.protocol.LeaseStore;
import io.leasehold.store.protocol.SessionRange;
import io.leasehold.store.protocol.proto.ClientProtos.Response;
import io.leasehold.store.protocol.proto.ClientProtos.Turn;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One queue of tickets, whose turns the member pushes to their holders. Exclusion does not depend
 * on them. Confined to the port's thread.
 */
final class FollowedQueue {

  final QueueLayout layout;

  /** Completes when the queue has been read, or was too long for that. */
  final CompletableFuture<FollowedQueue> read = new CompletableFuture<>();

  private final QueueView view;
  private final Map<Long, SessionId> holderByTicket = new HashMap<>();

  /** The events by log index, until the queue has been read. */
  private @Nullable Map<Long, List<Event>> early = new LinkedHashMap<>();

  private long readIndex;

  FollowedQueue(QueueLayout layout) {
    this.layout = layout;
    this.view = layout.newView();
  }

  /** Takes all leases under the watched prefix, read after this object was created. */
  void start(LeaseStore.Moment state) {
    Map<Long, List<Event>> meanwhile = early;
    early = null;
    readIndex = state.index();
    List<LeaseEvent> current = new ArrayList<>();
    for (LeaseReading reading : state.leases()) {
      HeldLease lease = reading.lease();
      current.add(granted(lease.name(), lease.holder(), lease.token()));
    }
    view.applyWholeState(current).forEach(Runnable::run);
    if (meanwhile != null) {
      meanwhile.forEach(this::apply);
    }
  }

  /** Takes one entry's events under the watched prefix. */
  void apply(long index, List<Event> events) {
    if (early != null) {
      early.put(index, events);
    } else if (index > readIndex) {
      List<LeaseEvent> changes = new ArrayList<>();
      for (Event event : events) {
        LeaseEvent change = update(event);
        if (change != null) {
          changes.add(change);
        }
      }
      view.applyWholeState(changes).forEach(Runnable::run);
    }
  }

  /** A revoked ticket has lost its place, but a revoked slot is not free before its release. */
  private @Nullable LeaseEvent update(Event event) {
    return switch (event) {
      case Event.Granted it -> granted(it.name(), it.holder(), it.token());
      case Event.Released it -> ended(it, it.token());
      case Event.Expired it -> ended(it, it.token());
      case Event.TakenOver it -> ended(it, it.token());
      case Event.Revoked it when it.freed() || holderByTicket.containsKey(it.token()) ->
          ended(it, it.token());
      default -> null;
    };
  }

  private LeaseEvent granted(String name, Holder holder, long token) {
    if (name.startsWith(layout.prefix())) {
      holderByTicket.put(token, holder.session());
    }
    return new LeaseEvent(LeaseEvent.Kind.GRANTED, name, holder.owner(), holder.node(), token, "");
  }

  private LeaseEvent ended(Event event, long token) {
    holderByTicket.remove(token);
    view.unregister(token);
    Holder holder = event.holder();
    return new LeaseEvent(
        LeaseEvent.Kind.RELEASED, event.name(), holder.owner(), holder.node(), token, "");
  }

  boolean hasTickets() {
    return !holderByTicket.isEmpty();
  }

  /** Pushes a ticket's turns to a stream, and returns false unless its client holds the ticket. */
  boolean follow(long ticket, SessionRange client, Outbound out) {
    SessionId holder = holderByTicket.get(ticket);
    // A closed stream's late request must not replace that of the client's new stream.
    if (holder == null || !client.contains(holder) || out.isClosed()) {
      return false;
    }
    view.register(ticket, new Client(ticket, out)).run();
    return true;
  }

  private final class Client implements QueueView.Waiter {
    private final long ticket;
    private final Outbound out;

    Client(long ticket, Outbound out) {
      this.ticket = ticket;
      this.out = out;
    }

    @Override
    public void proceed(int turn) {
      push(Turn.newBuilder().setSlot(turn));
    }

    @Override
    public void reject() {
      push(Turn.newBuilder().setRejected(true));
    }

    private void push(Turn.Builder turn) {
      turn.setTicket(ticket).setOthersWait(view.hasWaiters());
      out.send(Response.newBuilder().setTurn(turn).build());
    }
  }
}
