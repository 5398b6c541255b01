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
  private final ConcurrentHashMap<Entry, Entry> entries = new ConcurrentHashMap<>();
  private final ReferenceQueue<LeaseState> forgotten = new ReferenceQueue<>();

  LeaseRegistry(ClientContext client) {
    this.client = client;
  }

  LeaseState get(String name, String owner) {
    removeForgotten();
    while (true) {
      LeaseState present = find(name, owner);
      if (present != null) {
        return present;
      }
      LeaseState created = new LeaseState(client, name, owner);
      Entry entry = new Entry(name, owner, created, forgotten);
      Entry raced = entries.putIfAbsent(entry, entry);
      if (raced == null) {
        return created;
      }
      if (raced.get() == null) {
        remove(raced);
      }
    }
  }

  /** Returns the state if it is in use. */
  @Nullable LeaseState find(String name, String owner) {
    Entry entry = entries.get(new Entry(name, owner, null, forgotten));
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
      remove((Entry) reference);
    }
  }

  /** Removes a cleared entry, but not an equal one that has replaced it. */
  private void remove(Entry cleared) {
    entries.computeIfPresent(cleared, (key, entry) -> entry.refersTo(null) ? null : entry);
  }

  /** Serves as its own key, which saves an object per lease. */
  private static final class Entry extends WeakReference<LeaseState> {
    private final String name;
    private final String owner;

    Entry(String name, String owner, @Nullable LeaseState state, ReferenceQueue<LeaseState> queue) {
      super(state, queue);
      this.name = name;
      this.owner = owner;
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Entry entry && name.equals(entry.name) && owner.equals(entry.owner);
    }

    @Override
    public int hashCode() {
      return 31 * name.hashCode() + owner.hashCode();
    }
  }
}
