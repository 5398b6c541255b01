package io.leasehold.raft.internal.lease;

import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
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
    Entry entry = entries.get(new Lookup(name, owner));
    return entry == null ? null : entry.get();
  }

  void forEach(Consumer<LeaseState> action) {
    for (Entry entry : entries.values()) {
      LeaseState state = entry.get();
      if (state != null) {
        action.accept(state);
      }
    }
  }

  boolean anyMatch(Predicate<LeaseState> test) {
    return entries.values().stream()
        .map(Entry::get)
        .anyMatch(state -> state != null && test.test(state));
  }

  private void removeForgotten() {
    for (Reference<?> reference = forgotten.poll();
        reference != null;
        reference = forgotten.poll()) {
      entries.remove((Entry) reference);
    }
  }

  /** A name and owner. */
  private sealed interface Key {

    boolean matches(String name, String owner);

    static int hash(String name, String owner) {
      return 31 * name.hashCode() + owner.hashCode();
    }
  }

  private record Lookup(String name, String owner) implements Key {

    @Override
    public boolean matches(String otherName, String otherOwner) {
      return name.equals(otherName) && owner.equals(otherOwner);
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Key key && key.matches(name, owner);
    }

    @Override
    public int hashCode() {
      return Key.hash(name, owner);
    }
  }

  /** Serves as its own key, which saves an object per lease. Once cleared, it equals no other. */
  private static final class Entry extends WeakReference<LeaseState> implements Key {
    private final int hash;

    Entry(LeaseState state, ReferenceQueue<LeaseState> queue) {
      super(state, queue);
      this.hash = Key.hash(state.name(), state.owner());
    }

    @Override
    public boolean matches(String name, String owner) {
      LeaseState state = get();
      return state != null && state.name().equals(name) && state.owner().equals(owner);
    }

    @Override
    public boolean equals(@Nullable Object other) {
      LeaseState state = get();
      return this == other
          || (state != null
              && other instanceof Key key
              && key.matches(state.name(), state.owner()));
    }

    @Override
    public int hashCode() {
      return hash;
    }
  }
}
