package io.leasehold.harness.shards;

import io.leasehold.LeaseSettings;
import java.time.Duration;
import java.util.List;

/**
 * The settings that all nodes share.
 *
 * @param nodes all nodes that may run a region
 * @param ttl the TTL of the coordinator's and the regions' leases, which determines the failover
 *     time
 */
record ShardSettings(List<String> nodes, Duration ttl) {

  ShardSettings {
    nodes = List.copyOf(nodes);
  }

  LeaseSettings coordinatorLease(String owner) {
    return LeaseSettings.of("shards/coordinator", owner, ttl);
  }

  LeaseSettings regionLease(String node) {
    return LeaseSettings.of("shards/region/" + node, node, ttl);
  }

  /** Returns the interval for polling the regions, and for retrying a failed acquire. */
  Duration interval() {
    return ttl.dividedBy(4);
  }
}
