package io.leasehold.harness.shards;

/**
 * A coordinator's assignment of a shard to a region.
 *
 * @param region the incarnation that hosts the shard until it loses its lease
 * @param fencingToken the token of the coordinator that made the assignment
 */
record Allocation(String shard, RegionId region, long fencingToken) {}
