package io.leasehold.pekko;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.Actor;
import org.apache.pekko.actor.ActorCell;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorRefWithCell;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.cluster.singleton.ClusterSingletonManager;
import org.apache.pekko.coordination.lease.LeaseSettings;
import org.jspecify.annotations.Nullable;

/**
 * Finds the cluster singletons that run under a lease. Pekko does not tell a lease who uses it, and
 * a singleton's lease can have any name, so the search asks each manager for its lease. It reads
 * the actor tree directly, because a busy actor does not respond to an actor selection.
 * Thread-safe.
 */
final class Singletons {

  private static final String MANAGER =
      "org.apache.pekko.cluster.singleton.ClusterSingletonManager";
  private static final String SHARD_REGION = "org.apache.pekko.cluster.sharding.ShardRegion";

  private final ExtendedActorSystem system;
  private final AtomicLong acquires = new AtomicLong();

  /** Saves a search for each of many actors that release their leases together. */
  private volatile Search last = new Search(0, Map.of());

  /**
   * @param acquires the count before the search, which has found the managers of all those acquires
   * @param managers by the name of their lease
   */
  private record Search(long acquires, Map<String, List<ActorRefWithCell>> managers) {}

  Singletons(ExtendedActorSystem system) {
    this.system = system;
  }

  /** Call before each acquire with a callback, which is the kind that a manager sends. */
  void beforeAcquire(LeaseSettings lease) {
    if (hasManagersOwner(lease)) {
      acquires.incrementAndGet();
    }
  }

  /** Returns several actors only if their managers share the lease's name. */
  List<ActorRef> under(LeaseSettings lease) {
    if (!hasManagersOwner(lease)) {
      return List.of();
    }
    long count = acquires.get();
    Search search = last;
    if (search.acquires() != count) {
      search = new Search(count, findManagers());
      last = search;
    }
    // The singleton is its manager's only named child.
    return search.managers().getOrDefault(lease.leaseName(), List.of()).stream()
        .flatMap(manager -> children(manager).stream())
        .filter(child -> !child.path().name().startsWith("$"))
        .toList();
  }

  private boolean hasManagersOwner(LeaseSettings lease) {
    return lease.ownerName().equals(system.provider().getDefaultAddress().hostPort());
  }

  private Map<String, List<ActorRefWithCell>> findManagers() {
    Map<String, List<ActorRefWithCell>> managers = new HashMap<>();
    if (!system.dynamicAccess().classIsOnClasspath(MANAGER)) {
      return managers; // pekko-cluster-tools is optional
    }
    Deque<ActorRef> unvisited = new ArrayDeque<>(List.of(system.provider().rootGuardian()));
    while (!unvisited.isEmpty()) {
      if (unvisited.pop() instanceof ActorRefWithCell ref) {
        Actor actor = ref.underlying() instanceof ActorCell cell ? cell.actor() : null;
        if (actor instanceof ClusterSingletonManager manager && manager.lease().isDefined()) {
          String name = manager.lease().get().settings().leaseName();
          managers.computeIfAbsent(name, _ -> new ArrayList<>()).add(ref);
        }
        if (!isShardRegion(actor)) {
          unvisited.addAll(children(ref));
        }
      }
    }
    return managers;
  }

  /**
   * A region can have millions of entities. No manager is below one, because a manager needs the
   * same path on every node.
   */
  private static boolean isShardRegion(@Nullable Actor actor) {
    return actor != null && actor.getClass().getName().equals(SHARD_REGION);
  }

  private static List<ActorRef> children(ActorRefWithCell parent) {
    List<ActorRef> children = new ArrayList<>();
    for (var each = parent.children().iterator(); each.hasNext(); ) {
      children.add(each.next());
    }
    return children;
  }
}
