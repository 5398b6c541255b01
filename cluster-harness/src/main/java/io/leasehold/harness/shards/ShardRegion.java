package io.leasehold.harness.shards;

import io.leasehold.singleton.SingletonContext;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * An incarnation of a region. Hosts shards while it holds its lease, and accepts messages only from
 * the newest coordinator that it has seen. Confined to its node's strand.
 */
final class ShardRegion {

  private final RegionId id;
  private final SingletonContext incarnation;
  private final ShardLog log;
  private final Map<String, Allocation> allocations = new LinkedHashMap<>();
  private long newestCoordinator;

  /**
   * @param incarnation the hold of the region's lease
   */
  ShardRegion(String node, SingletonContext incarnation, ShardLog log) {
    this.id = new RegionId(node, incarnation.fencingToken());
    this.incarnation = incarnation;
    this.log = log;
  }

  /**
   * Reports this region's shards to a coordinator, and rejects older coordinators from now on.
   *
   * @param token the coordinator's fencing token
   */
  RegionReport takeOver(long token) {
    Verdict verdict = verdictOn(id, token, log.now());
    return new RegionReport(
        verdict, id, verdict == Verdict.ACCEPTED ? List.copyOf(allocations.values()) : List.of());
  }

  /** Accepts a shard, unless the coordinator is stale or addresses another incarnation. */
  Verdict accept(Allocation allocation) {
    long at = log.now();
    Verdict verdict = verdictOn(allocation.region(), allocation.fencingToken(), at);
    if (verdict == Verdict.ACCEPTED) {
      allocations.put(allocation.shard(), allocation);
      log.accepted(at, id, allocation);
    } else {
      log.refused(at, id, allocation);
    }
    return verdict;
  }

  /** Logs that this region hosts its shards, if its lease is still valid. */
  void logRoles() {
    long at = log.now();
    if (incarnation.checkAlive()) {
      log.hosts(at, id);
    }
  }

  private Verdict verdictOn(RegionId target, long token, long at) {
    if (!target.equals(id) || !incarnation.checkAlive()) {
      return Verdict.GONE;
    }
    if (token < newestCoordinator) {
      return Verdict.STALE;
    }
    if (token > newestCoordinator) {
      newestCoordinator = token;
      log.obeys(at, id, token);
    }
    return Verdict.ACCEPTED;
  }
}
