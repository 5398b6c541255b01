package io.leasehold.store.protocol;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/**
 * Finds the watchers of a lease with one lookup for its name and one per distinct prefix length.
 * Not thread-safe.
 *
 * @param <W> a watcher
 */
public final class NameIndex<W> {

  private final Map<String, Set<W>> byName = new HashMap<>();
  private final Map<String, Set<W>> byPrefix = new HashMap<>();
  private final NavigableMap<Integer, Integer> prefixLengths = new TreeMap<>();

  /** Adds a watch that is not in the index. */
  public void add(W watcher, String name, boolean prefix) {
    (prefix ? byPrefix : byName).merge(name, Set.of(watcher), NameIndex::union);
    if (prefix) {
      prefixLengths.merge(name.length(), 1, Integer::sum);
    }
  }

  /** A single watcher is in an immutable set, which is much smaller. */
  private static <W> Set<W> union(Set<W> watchers, Set<W> added) {
    Set<W> all = watchers.size() == 1 ? new HashSet<>(watchers) : watchers;
    all.addAll(added);
    return all;
  }

  /** Removes a watch that is in the index. */
  public void remove(W watcher, String name, boolean prefix) {
    (prefix ? byPrefix : byName)
        .computeIfPresent(
            name,
            (_, watchers) -> {
              if (watchers.size() == 1) {
                return watchers.contains(watcher) ? null : watchers;
              }
              watchers.remove(watcher);
              return watchers;
            });
    if (prefix) {
      prefixLengths.computeIfPresent(name.length(), (_, count) -> count == 1 ? null : count - 1);
    }
  }

  /** Adds the watchers of a lease to a set. */
  public void collect(String name, Set<W> into) {
    if (byName.isEmpty() && byPrefix.isEmpty()) {
      return;
    }
    into.addAll(byName.getOrDefault(name, Set.of()));
    for (int length : prefixLengths.headMap(name.length(), true).keySet()) {
      into.addAll(byPrefix.getOrDefault(name.substring(0, length), Set.of()));
    }
  }
}
