package io.leasehold.harness.shards;

import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;

/**
 * A coordinator's view of the live regions and their shards. Confined to the coordinator's strand.
 */
final class Placements {

  private final Map<String, Hosting> hostings = new TreeMap<>();
  private final Map<String, Placement> placements = new HashMap<>();

  /** A live region and its shards. */
  private static final class Hosting {
    final RegionId region;
    final Set<String> shards = new HashSet<>();
    boolean unresponsive;

    Hosting(RegionId region) {
      this.region = region;
    }

    int load() {
      return shards.size();
    }

    String node() {
      return region.node();
    }
  }

  /**
   * Merges a region's report. A shard that the report omits stays allocated, because its allocation
   * may still be in flight.
   */
  void reported(RegionReport report) {
    String node = report.region().node();
    retainIncarnation(node, OptionalLong.of(report.region().token()));
    Hosting hosting = hostings.computeIfAbsent(node, unknown -> new Hosting(report.region()));
    hosting.unresponsive = false;
    for (Allocation allocation : report.allocations()) {
      placements.computeIfAbsent(allocation.shard(), shard -> new Placement(allocation)).confirm();
      hosting.shards.add(allocation.shard());
    }
  }

  /**
   * Frees the shards of a node's region unless its incarnation has this token. An empty token means
   * that the node has no live region.
   */
  void retainIncarnation(String node, OptionalLong token) {
    Hosting hosting = hostings.get(node);
    if (hosting != null && !token.equals(OptionalLong.of(hosting.region.token()))) {
      hostings.remove(node);
      placements.keySet().removeAll(hosting.shards);
    }
  }

  /** Marks a region as unresponsive. It keeps its shards but receives no new ones. */
  void unresponsive(String node) {
    Hosting hosting = hostings.get(node);
    if (hosting != null) {
      hosting.unresponsive = true;
    }
  }

  Optional<Placement> find(String shard) {
    return Optional.ofNullable(placements.get(shard));
  }

  /** Returns whether the placement's region is still live. */
  boolean isCurrent(Placement placement) {
    return placements.get(placement.allocation().shard()) == placement;
  }

  /**
   * Allocates a free shard to the responsive region with the fewest shards; empty if there is none.
   */
  Optional<Placement> place(String shard, long fencingToken) {
    return hostings.values().stream()
        .filter(hosting -> !hosting.unresponsive)
        .min(Comparator.comparingInt(Hosting::load).thenComparing(Hosting::node))
        .map(hosting -> {
          Placement placement = new Placement(new Allocation(shard, hosting.region, fencingToken));
          hosting.shards.add(shard);
          placements.put(shard, placement);
          return placement;
        });
  }
}
