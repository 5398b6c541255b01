package io.leasehold.store.protocol;

import io.leasehold.Subscription;
import io.leasehold.internal.provider.NameFilter;
import io.leasehold.store.core.Event;
import io.leasehold.store.protocol.LeaseStore.Watcher;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The watchers of one source of events. Those of other names add nothing to the cost of an entry.
 * Results are copies, in the order of subscription. Thread-safe.
 */
public final class Watchers {

  private final Set<Entry> all = new LinkedHashSet<>();
  private final NavigableSet<Entry> unfiltered =
      new TreeSet<>(Comparator.comparingLong(entry -> entry.order));
  private final NameIndex<Entry> filtered = new NameIndex<>();
  private long added;

  /** The watchers in {@link #unfiltered}, or null after a change. */
  private @Nullable List<Watcher> ofEveryEntry;

  /** Compared by identity, because a watcher's hash code may change. */
  private static final class Entry {

    final long order;
    final Watcher watcher;

    Entry(long order, Watcher watcher) {
      this.order = order;
      this.watcher = watcher;
    }
  }

  /**
   * Adds a watcher until the result is closed.
   *
   * @param filter the leases that concern the watcher, or null if every entry does
   */
  public synchronized Subscription add(Watcher watcher, @Nullable NameFilter filter) {
    Entry entry = new Entry(added++, watcher);
    all.add(entry);
    if (filter == null) {
      unfiltered.add(entry);
      ofEveryEntry = null;
    } else {
      filtered.add(entry, filter.text(), !filter.exact());
    }
    return () -> remove(entry, filter);
  }

  private synchronized void remove(Entry entry, @Nullable NameFilter filter) {
    if (!all.remove(entry)) {
      return;
    }
    if (filter == null) {
      unfiltered.remove(entry);
      ofEveryEntry = null;
    } else {
      filtered.remove(entry, filter.text(), !filter.exact());
    }
  }

  public synchronized List<Watcher> all() {
    return watchersIn(all);
  }

  /** Returns each watcher that at least one of an entry's events concerns. */
  public synchronized List<Watcher> of(List<Event> events) {
    Set<Entry> concerned = new TreeSet<>(unfiltered.comparator());
    events.forEach(event -> filtered.collect(event.name(), concerned));
    if (!concerned.isEmpty()) {
      concerned.addAll(unfiltered);
      return watchersIn(concerned);
    }
    if (ofEveryEntry == null) {
      ofEveryEntry = watchersIn(unfiltered);
    }
    return ofEveryEntry;
  }

  private static List<Watcher> watchersIn(Set<Entry> entries) {
    return entries.stream().map(entry -> entry.watcher).toList();
  }
}
