package io.leasehold.store.admission;

import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * Orders waiting requests. Identities take turns. An identity's turns alternate between its least
 * demanding request, so that an occasional caller passes a flood, and its oldest, so that new
 * connections cannot starve established ones. Not thread-safe.
 */
public final class FairQueue<R extends FairQueue.Request> {

  private static final Comparator<Request> BY_DEMAND = Comparator.comparingLong(Request::demand);

  /** In the order of their turns. */
  private final Map<String, Group> groups = new LinkedHashMap<>();

  private int size;

  public FairQueue() {}

  public interface Request {
    String identity();

    /** How much its connection has recently asked for. */
    long demand();
  }

  private final class Group {
    final Set<R> requests = new LinkedHashSet<>();
    boolean oldestIsNext = true;
  }

  public int size() {
    return size;
  }

  public void add(R request) {
    groups.computeIfAbsent(request.identity(), any -> new Group()).requests.add(request);
    size++;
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
    size--;
    return true;
  }

  /** Removes the request whose turn it is. The queue must not be empty. */
  public R take() {
    Group group = groups.values().iterator().next();
    R next =
        group.oldestIsNext
            ? group.requests.iterator().next()
            : Collections.min(group.requests, BY_DEMAND);
    group.oldestIsNext = !group.oldestIsNext;
    groups.remove(next.identity());
    groups.put(next.identity(), group);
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
