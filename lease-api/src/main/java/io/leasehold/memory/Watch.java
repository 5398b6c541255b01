package io.leasehold.memory;

import io.leasehold.LeaseEvent;
import io.leasehold.Subscription;
import io.leasehold.internal.concurrent.Strand;
import io.leasehold.internal.provider.NameFilter;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * One observer's subscription. After a partition, the current state replaces the missed events.
 * Guarded by the store's lock, except for {@link #close()}.
 */
final class Watch implements Subscription {

  private final LeaseClient client;
  private final NameFilter filter;
  private final Consumer<LeaseEvent> observer;
  private final Strand strand = new Strand();

  /** The leases reported to the observer as held. */
  private final Set<String> held = new TreeSet<>();

  private boolean behind;
  private volatile boolean open = true;

  Watch(LeaseClient client, NameFilter filter, Consumer<LeaseEvent> observer) {
    this.client = client;
    this.filter = filter;
    this.observer = observer;
  }

  /** Records that the observer missed an event. */
  void miss() {
    behind = true;
  }

  /** Sends the current state if the observer has missed events. */
  void catchUp(StoreRules rules) {
    if (!behind) {
      return;
    }
    behind = false;
    List<StoredLease> current =
        filter.exact()
            ? rules.find(filter.text()).stream().toList()
            : rules.page(filter.text(), "", Integer.MAX_VALUE);
    Set<String> free = new TreeSet<>(held);
    if (filter.exact()) {
      free.add(filter.text());
    }
    current.forEach(lease -> free.remove(lease.name()));
    held.clear();
    free.forEach(it -> deliver(new LeaseEvent(LeaseEvent.Kind.FREE, it, null, null, 0, "")));
    for (StoredLease lease : current) {
      held.add(lease.name());
      deliver(
          new LeaseEvent(
              LeaseEvent.Kind.CURRENT,
              lease.name(),
              lease.claim().owner(),
              lease.claim().session().client().name(),
              lease.token(),
              lease.claim().value()));
    }
  }

  void deliver(StoreEvent event) {
    if (event.kind() == StoreEvent.Kind.SKIPPED || !filter.matches(event.name())) {
      return;
    }
    if (event.kind() == StoreEvent.Kind.GRANTED) {
      held.add(event.name());
    } else if (event.kind() != StoreEvent.Kind.REVOKED) { // a revoked lease may still be held
      held.remove(event.name());
    }
    deliver(event.forObservers());
  }

  private void deliver(LeaseEvent event) {
    strand.add(() -> {
      if (open) {
        observer.accept(event);
      }
    });
    client.later(strand::runOne);
  }

  @Override
  public void close() {
    open = false;
    client.store().run(() -> client.remove(this));
  }
}
