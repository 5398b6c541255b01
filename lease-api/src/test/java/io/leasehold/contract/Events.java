package io.leasehold.contract;

import io.leasehold.LeaseEvent;
import io.leasehold.LeaseInspector;
import io.leasehold.Subscription;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Function;

/** Records the events of a watch. Thread-safe. */
public final class Events implements AutoCloseable {

  private final List<LeaseEvent> seen = new CopyOnWriteArrayList<>();
  private final Subscription watch;

  private Events(Function<Consumer<LeaseEvent>, Subscription> subscribe) {
    this.watch = subscribe.apply(seen::add);
  }

  /** Records the events of one lease. */
  public static Events of(LeaseInspector inspector, String name) {
    return new Events(observer -> inspector.watch(name, observer));
  }

  /** Records the events of all leases. */
  public static Events ofAll(LeaseInspector inspector) {
    return new Events(inspector::watchAll);
  }

  /** Records the events of the leases with a name prefix. */
  public static Events ofPrefix(LeaseInspector inspector, String prefix) {
    return new Events(observer -> inspector.watchPrefix(prefix, observer));
  }

  /** Returns the number of recorded events. */
  public int count() {
    return seen.size();
  }

  /** Returns the recorded events, in order. */
  public List<LeaseEvent> seen() {
    return List.copyOf(seen);
  }

  /** Returns the latest event. */
  public LeaseEvent last() {
    return seen.getLast();
  }

  /** Returns whether an event of this kind was recorded for a lease. */
  public boolean has(LeaseEvent.Kind kind, String name) {
    return seen.stream().anyMatch(event -> event.kind() == kind && event.name().equals(name));
  }

  @Override
  public void close() {
    watch.close();
  }
}
