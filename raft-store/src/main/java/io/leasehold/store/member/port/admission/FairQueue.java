package io.leasehold.store.member.port.admission;

import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Orders waiting requests. Identities take turns. An identity's turns alternate between its least
 * demanding request, so that an occasional caller passes a flood, and its oldest, so that new
 * connections cannot starve established ones. Requests with the same ordering key are taken in the
 * order in which they were added, whoever's turn it is. Not thread-safe.
 */
public final class FairQueue<R extends FairQueue.Request> {

  private static final Comparator<Request> BY_DEMAND = Comparator.comparingLong(Request::demand);

  /** In the order of their turns. */
  private final Map<String, Group> groups = new LinkedHashMap<>();

  /** The requests of each ordering key, oldest first. */
  private final Map<Object, Set<R>> ordered = new HashMap<>();

  private int size;

  public FairQueue() {}

  public interface Request {
    String identity();

    /** How much its connection has recently asked for. */
    long demand();

    /** Equal for requests that must not overtake each other. */
    Optional<?> orderingKey();
  }

  private final class Group {
    final Set<R> requests = new LinkedHashSet<>();
    boolean oldestIsNext = true;
  }

  public int size() {
    return size;
  }

  public void add(R request) {
    groups.computeIfAbsent(request.identity(), _ -> new Group()).requests.add(request);
    request
        .orderingKey()
        .ifPresent(key -> ordered.computeIfAbsent(key, _ -> new LinkedHashSet<>()).add(request));
    size++;
  }

  /** Returns a copy of the requests with this ordering key, oldest first. */
  List<R> withKey(Object key) {
    return List.copyOf(ordered.getOrDefault(key, Set.of()));
  }

  /** Returns whether the request was waiting. */
  boolean remove(R request) {
    Group group = groups.get(request.identity());
    if (group == null || !group.requests.remove(request)) {
      return false;
    }
    if (group.requests.isEmpty()) {
      groups.remove(request.identity());
    }
    Object key = request.orderingKey().orElse(null);
    Set<R> sameKey = ordered.get(key);
    if (sameKey != null && sameKey.remove(request) && sameKey.isEmpty()) {
      ordered.remove(key);
    }
    size--;
    return true;
  }

  /**
   * Removes the request whose turn it is, or the oldest with its ordering key. The queue must not
   * be empty.
   */
  public R take() {
    Group group = groups.values().iterator().next();
    R chosen =
        group.oldestIsNext
            ? group.requests.iterator().next()
            : Collections.min(group.requests, BY_DEMAND);
    group.oldestIsNext = !group.oldestIsNext;
    groups.remove(chosen.identity());
    groups.put(chosen.identity(), group);
    R next = chosen.orderingKey().map(ordered::get).orElse(Set.of(chosen)).iterator().next();
    // A request that gives its turn to an earlier one goes last, so that it holds up no others.
    group.requests.remove(chosen);
    group.requests.add(chosen);
    remove(next);
    return next;
  }

  /** Returns the most demanding request of the identity that has the most. */
  R excess() {
    Group largest =
        Collections.max(groups.values(), Comparator.comparingInt(group -> group.requests.size()));
    return Collections.max(largest.requests, BY_DEMAND);
  }
}
