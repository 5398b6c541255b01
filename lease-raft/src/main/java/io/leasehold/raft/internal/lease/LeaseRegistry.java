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
    LeaseState created = new LeaseState(client, name, owner);
    Entry entry = new Entry(created, forgotten);
    while (true) {
      Entry present = entries.putIfAbsent(entry, entry);
      LeaseState state = present == null ? created : present.get();
      if (state != null) {
        return state;
      }
    }
  }

  /** Returns the state if it is in use. */
  @Nullable LeaseState find(String name, String owner) {
    LeaseState probe = new LeaseState(client, name, owner);
    try {
      Entry entry = entries.get(new Entry(probe, null));
      return entry == null ? null : entry.get();
    } finally {
      Reference.reachabilityFence(probe);
    }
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
      entries.remove((Entry) reference);
    }
  }

  /** Serves as its own key, which saves an object per lease. Once cleared, it equals no other. */
  private static final class Entry extends WeakReference<LeaseState> {
    private final int hash;

    Entry(LeaseState state, @Nullable ReferenceQueue<LeaseState> queue) {
      super(state, queue);
      this.hash = 31 * state.name().hashCode() + state.owner().hashCode();
    }

    @Override
    public boolean equals(@Nullable Object other) {
      if (!(other instanceof Entry entry)) {
        return false;
      }
      LeaseState mine = get();
      LeaseState theirs = entry.get();
      if (mine == null || theirs == null) {
        return this == entry;
      }
      return mine.name().equals(theirs.name()) && mine.owner().equals(theirs.owner());
    }

    @Override
    public int hashCode() {
      return hash;
    }
  }
}
