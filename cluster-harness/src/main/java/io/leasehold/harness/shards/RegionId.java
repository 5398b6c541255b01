package io.leasehold.harness.shards;

/**
 * Identifies an incarnation of a region, which lasts from the grant of its lease to its loss.
 *
 * @param node the region's node
 * @param token the fencing token of the region's lease
 */
record RegionId(String node, long token) {}
