package io.leasehold.store.rocks;

import io.leasehold.store.core.Change;
import io.leasehold.store.core.HeldLease;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * A bounded LRU cache of lease rows. It also caches absence, because a lease is often acquired soon
 * after its release. Confined to the apply thread.
 */
final class LeaseCache {

  static final int LEASES_MAX = 4_096;

  /**
   * Leases with longer queues are not cached: they are large and mostly written. Values count as
   * waiters of the same size.
   */
  static final int WAITERS_MAX = 16;

  private final Map<String, Optional<HeldLease>> leases =
      new LinkedHashMap<>(16, 0.75f, true) {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Optional<HeldLease>> eldest) {
          return size() > LEASES_MAX;
        }
      };

  /** Returns a lease, loading it on a miss. */
  Optional<HeldLease> lease(String name, Function<String, Optional<HeldLease>> reading) {
    Optional<HeldLease> known = leases.get(name);
    if (known == null) {
      known = reading.apply(name);
      keep(name, known);
    }
    return known;
  }

  boolean isKnownFree(String name) {
    Optional<HeldLease> known = leases.get(name);
    return known != null && known.isEmpty();
  }

  void written(List<Change> changes) {
    for (Change change : changes) {
      if (change instanceof Change.PutLease put) {
        keep(put.lease().name(), Optional.of(put.lease()));
      } else if (change instanceof Change.RemoveLease remove) {
        keep(remove.name(), Optional.empty());
      }
    }
  }

  private void keep(String name, Optional<HeldLease> lease) {
    if (lease.isPresent() && WriteBuffer.extraWeight(lease.get()) > WAITERS_MAX) {
      leases.remove(name);
    } else {
      leases.put(name, lease);
    }
  }

  int size() {
    return leases.size();
  }
}
