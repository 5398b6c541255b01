package io.leasehold.internal.provider;

import io.leasehold.LeaseSettings;
import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The gates of leases that cannot be identified, by name and owner. Such a lease does not show its
 * provider, so one table serves all providers. Thread-safe.
 */
final class NamedGates {

  /** A gate refers to its key, so an entry lasts as long as its gate. */
  private static final Map<Key, WeakReference<LockGate>> GATES = new WeakHashMap<>();

  /** Keeps a gate whose lock is held but unreachable, because its work may still run. */
  private static final Set<LockGate> HELD = ConcurrentHashMap.newKeySet();

  private record Key(String name, String owner) {}

  private NamedGates() {}

  static synchronized LockGate of(LeaseSettings settings) {
    LockGate gate = find(settings);
    if (gate == null) {
      Key key = new Key(settings.name(), settings.owner());
      gate = new LockGate(key, HELD);
      GATES.remove(key); // put() would keep an equal key that is about to be collected
      GATES.put(key, new WeakReference<>(gate));
    }
    return gate;
  }

  static synchronized @Nullable LockGate find(LeaseSettings settings) {
    WeakReference<LockGate> known = GATES.get(new Key(settings.name(), settings.owner()));
    return known == null ? null : known.get();
  }
}
