package io.leasehold.store.member.port.clients;

import io.leasehold.store.protocol.ClientProtocol;
import io.leasehold.store.protocol.NameIndex;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.ObjIntConsumer;

/**
 * The watches of a member's remote clients, within their limits. Not thread-safe.
 *
 * <p>A watch beyond {@link #TOTAL_MAX} is counted but not indexed, and its client receives all
 * events that it may see. Rejecting it would let other clients' watches cost this client its
 * connection.
 *
 * @param <C> a client
 */
final class WatchIndex<C> {

  static final int TOTAL_MAX = 50_000;

  private final NameIndex<C> names = new NameIndex<>();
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
    Set<Key> own = byClient.computeIfAbsent(client, _ -> new HashSet<>());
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
    names.add(client, name, prefix);
    return true;
  }

  void remove(C client, String name, boolean prefix) {
    Set<Key> own = byClient.get(client);
    Key key = new Key(name, prefix);
    if (own != null && own.remove(key)) {
      unlink(client, key);
    } else if (unindexed.containsKey(client)) {
      counted.accept(client, -1);
      unindexed.computeIfPresent(client, (_, count) -> count == 1 ? null : count - 1);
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
    names.remove(client, key.name(), key.prefix());
  }

  /** Adds the watchers of a lease to a set. */
  void collect(String name, Set<C> into) {
    into.addAll(unindexed.keySet());
    names.collect(name, into);
  }
}
