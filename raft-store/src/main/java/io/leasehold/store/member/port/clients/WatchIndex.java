package io.leasehold.store.member.port.clients;

import io.leasehold.store.protocol.ClientProtocol;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ObjIntConsumer;

/**
 * Finds the watchers of a lease with one lookup for its name and one per distinct prefix length.
 * Not thread-safe.
 *
 * <p>A watch beyond {@link #TOTAL_MAX} is counted but not indexed, and its client receives all
 * events that it may see. Rejecting it would let other clients' watches cost this client its
 * connection.
 *
 * @param <C> a client
 */
final class WatchIndex<C> {

  static final int TOTAL_MAX = 50_000;

  private final Map<String, Set<C>> byName = new HashMap<>();
  private final Map<String, Set<C>> byPrefix = new HashMap<>();
  private final NavigableMap<Integer, Integer> prefixLengths = new TreeMap<>();
  private final Map<C, Set<Key>> byClient = new HashMap<>();
  private final Map<C, Integer> unindexed = new HashMap<>();
  private final ObjIntConsumer<C> counted;
  private int total;

  private record Key(String name, boolean prefix) {}

  /** Reports each change in the number of a client's watches to {@code counted}. */
  WatchIndex(ObjIntConsumer<C> counted) {
    this.counted = counted;
  }

  /** Returns false if the client has reached its limit. */
  boolean add(C client, String name, boolean prefix) {
    Set<Key> own = byClient.computeIfAbsent(client, any -> new HashSet<>());
    Key key = new Key(name, prefix);
    if (own.contains(key)) {
      return true;
    }
    if (own.size() + unindexed.getOrDefault(client, 0) >= ClientProtocol.WATCHES_MAX) {
      return false;
    }
    counted.accept(client, 1);
    if (total >= TOTAL_MAX) {
      unindexed.merge(client, 1, Integer::sum);
      return true;
    }
    own.add(key);
    total++;
    (prefix ? byPrefix : byName).computeIfAbsent(name, any -> new HashSet<>(2)).add(client);
    if (prefix) {
      prefixLengths.merge(name.length(), 1, Integer::sum);
    }
    return true;
  }

  void remove(C client, String name, boolean prefix) {
    Set<Key> own = byClient.get(client);
    Key key = new Key(name, prefix);
    if (own != null && own.remove(key)) {
      unlink(client, key);
    } else if (unindexed.containsKey(client)) {
      counted.accept(client, -1);
      unindexed.computeIfPresent(client, (any, count) -> count == 1 ? null : count - 1);
    }
  }

  void removeAll(C client) {
    Integer excess = unindexed.remove(client);
    if (excess != null) {
      counted.accept(client, -excess);
    }
    Set<Key> own = byClient.remove(client);
    if (own != null) {
      own.forEach(key -> unlink(client, key));
    }
  }

  private void unlink(C client, Key key) {
    total--;
    counted.accept(client, -1);
    (key.prefix() ? byPrefix : byName)
        .computeIfPresent(
            key.name(),
            (name, clients) -> clients.remove(client) && clients.isEmpty() ? null : clients);
    if (key.prefix()) {
      prefixLengths.computeIfPresent(
          key.name().length(), (length, count) -> count == 1 ? null : count - 1);
    }
  }

  /** Adds the watchers of a lease to a set. */
  void collect(String name, Set<C> into) {
    into.addAll(unindexed.keySet());
    if (total == 0) {
      return;
    }
    into.addAll(byName.getOrDefault(name, Set.of()));
    for (int length : prefixLengths.headMap(name.length(), true).keySet()) {
      into.addAll(byPrefix.getOrDefault(name.substring(0, length), Set.of()));
    }
  }
}
