package io.leasehold.harness.shards;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/**
 * An entry in a node's event log, which tests check after a run.
 *
 * @param at the machine's monotonic time in nanoseconds. For an event that implies a held lease, it
 *     is read before {@code checkAlive()}, so the lease was held at that time
 * @param coordinator the token of the coordinator that acts or sent the message; otherwise 0
 * @param region the token of the node's region if the region acts; otherwise 0
 * @param allocation the affected allocation, or null
 */
@JsonInclude(JsonInclude.Include.NON_DEFAULT)
record ShardEvent(
    Kind kind,
    long at,
    String node,
    long coordinator,
    long region,
    @Nullable Allocation allocation) {

  enum Kind {
    /** A coordinator acquired its lease. */
    BEGUN,
    /** A coordinator held its lease. */
    COORDINATES,
    /** A coordinator sent an allocation while holding its lease. */
    DECIDED,
    /** A coordinator stopped. */
    ENDED,
    /** A region held its lease and hosted every shard that it had accepted. */
    HOSTS,
    /** A region accepted a newer coordinator while holding its lease. */
    OBEYS,
    /** A region accepted a shard while holding its lease. */
    ACCEPTED,
    /** A region rejected a shard. */
    REFUSED
  }
}
