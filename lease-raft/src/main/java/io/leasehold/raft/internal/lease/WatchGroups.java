package io.leasehold.raft.internal.lease;

import io.leasehold.LeaseEvent;
import io.leasehold.Subscription;
import io.leasehold.internal.provider.NameFilter;
import io.leasehold.raft.internal.lease.WatchBacklog.Indexed;
import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.raft.internal.transport.Transport;
import io.leasehold.store.core.Event;
import io.leasehold.store.protocol.LeaseStore;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Passes the store's events to a client's watches. Those with the same filter share a subscription,
 * and each entry's conversion and strand task. Thread-safe: the groups are confined to the strand.
 */
final class WatchGroups {

  private final ClientRuntime runtime;
  private final Transport transport;
  private final Map<NameFilter, Group> groups = new HashMap<>();

  WatchGroups(ClientRuntime runtime, Transport transport) {
    this.runtime = runtime;
    this.transport = transport;
  }

  /** Subscribes a watch, and starts it. */
  Subscription start(NameFilter filter, LeaseWatch watch) {
    runtime.run(() -> {
      groups.computeIfAbsent(filter, this::subscribe).watches.add(watch);
      // In a later task, because the transport may subscribe in a task of its own.
      runtime.run(() -> watch.start(transport));
    });
    return () -> {
      watch.unsubscribe();
      runtime.run(() -> remove(filter, watch));
    };
  }

  private Group subscribe(NameFilter filter) {
    Group group = new Group(filter);
    group.events = transport.watch(filter, group);
    return group;
  }

  private void remove(NameFilter filter, LeaseWatch watch) {
    Group group = groups.get(filter);
    if (group != null && group.watches.remove(watch) && group.watches.isEmpty()) {
      groups.remove(filter);
      group.events.close();
    }
  }

  /** The transport may call this on any thread. */
  private final class Group implements LeaseStore.Watcher {

    private final NameFilter filter;
    private final Set<LeaseWatch> watches = LinkedHashSet.newLinkedHashSet(1);
    private Subscription events = () -> {};

    Group(NameFilter filter) {
      this.filter = filter;
    }

    @Override
    public void applied(long index, List<Event> applied) {
      List<Indexed> relevant = new ArrayList<>();
      for (Event event : applied) {
        LeaseEvent converted = filter.matches(event.name()) ? leaseEvent(event) : null;
        if (converted != null) {
          relevant.add(new Indexed(index, converted));
        }
      }
      if (!relevant.isEmpty()) {
        runtime.run(() -> publish(relevant));
      }
    }

    /**
     * Submits the deliveries only once all are ready. Otherwise a callback thread would outrun this
     * one, and have to be woken for almost each.
     */
    private void publish(List<Indexed> changes) {
      List<Runnable> deliveries = new ArrayList<>(watches.size());
      for (LeaseWatch watch : watches) {
        Runnable delivery = watch.receive(changes);
        if (delivery != null) {
          deliveries.add(delivery);
        }
      }
      deliveries.forEach(runtime.callbacks()::execute);
    }

    @Override
    public void replaced(long index) {
      runtime.run(() -> watches.forEach(LeaseWatch::replaced));
    }
  }

  private static @Nullable LeaseEvent leaseEvent(Event event) {
    return switch (event) {
      case Event.Granted granted ->
          new LeaseEvent(
              LeaseEvent.Kind.GRANTED,
              granted.name(),
              granted.holder().owner(),
              granted.holder().node(),
              granted.token(),
              granted.value());
      case Event.Released released ->
          of(LeaseEvent.Kind.RELEASED, released.name(), event, released.token());
      case Event.Expired expired ->
          of(LeaseEvent.Kind.EXPIRED, expired.name(), event, expired.token());
      case Event.TakenOver takenOver ->
          of(LeaseEvent.Kind.TAKEN_OVER, takenOver.name(), event, takenOver.token());
      case Event.Revoked revoked ->
          of(LeaseEvent.Kind.REVOKED, revoked.name(), event, revoked.token());
      default -> null;
    };
  }

  private static LeaseEvent of(LeaseEvent.Kind kind, String name, Event event, long token) {
    return new LeaseEvent(kind, name, event.holder().owner(), event.holder().node(), token, "");
  }
}
