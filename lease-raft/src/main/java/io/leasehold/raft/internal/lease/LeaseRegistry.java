package io.leasehold.raft.internal.lease;

import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Maps each name and owner to one {@link LeaseState}. Entries are weak: a state lives as long as a
 * handle, grant, operation or loss handler needs it. Thread-safe.
 */
final class LeaseRegistry {

  private final ClientContext client;
  private final ConcurrentHashMap<Key, Entry> entries = new ConcurrentHashMap<>();
  private final ReferenceQueue<LeaseState> forgotten = new ReferenceQueue<>();

  LeaseRegistry(ClientContext client) {
    this.client = client;
  }

  LeaseState get(String name, String owner) {
    removeForgotten();
    Key key = new Key(name, owner);
    while (true) {
      LeaseState present = find(key);
      if (present != null) {
        return present;
      }
      LeaseState created = new LeaseState(client, name, owner);
      Entry entry = new Entry(key, created, forgotten);
      Entry raced = entries.putIfAbsent(key, entry);
      if (raced == null) {
        return created;
      }
      if (raced.get() == null) {
        entries.remove(key, raced);
      }
    }
  }

  /** Returns the state if it is in use. */
  @Nullable LeaseState find(String name, String owner) {
    return find(new Key(name, owner));
  }

  private @Nullable LeaseState find(Key key) {
    Entry entry = entries.get(key);
    return entry == null ? null : entry.get();
  }

  void forEach(Consumer<LeaseState> action) {
    for (Entry entry : entries.values()) {
      LeaseState holder = entry.get();
      if (holder != null) {
        action.accept(holder);
      }
    }
  }

  private void removeForgotten() {
    for (Reference<?> reference = forgotten.poll();
        reference != null;
        reference = forgotten.poll()) {
      Entry entry = (Entry) reference;
      entries.remove(entry.key, entry);
    }
  }

  private record Key(String name, String owner) {}

  private static final class Entry extends WeakReference<LeaseState> {
    final Key key;

    Entry(Key key, LeaseState holder, ReferenceQueue<LeaseState> queue) {
      super(holder, queue);
      this.key = key;
    }
  }
}
