package io.leasehold.harness.shards;

import java.util.List;

/**
 * A region's response to a coordinator's takeover.
 *
 * @param verdict whether the region accepts that coordinator
 * @param region the current incarnation
 * @param allocations all allocations that this incarnation has accepted; empty unless the verdict
 *     is {@link Verdict#ACCEPTED}
 */
record RegionReport(Verdict verdict, RegionId region, List<Allocation> allocations) {

  RegionReport {
    allocations = List.copyOf(allocations);
  }

  /** Returns the response of a node without a live region. */
  static RegionReport gone(String node) {
    return new RegionReport(Verdict.GONE, new RegionId(node, 0), List.of());
  }
}
