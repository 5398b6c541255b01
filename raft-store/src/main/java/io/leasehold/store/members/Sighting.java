package io.leasehold.store.members;

import java.net.InetAddress;
import java.time.Duration;

/**
 * A member's latest response from the data directory that the cluster expects. It distinguishes a
 * restart of the member from a copy of its directory, which has the same peer id (correctness.md,
 * P21).
 *
 * @param ip the address from which the response came
 * @param askedNanos when the request was sent; the member was running at or after that time
 */
record Sighting(PeerInfo info, InetAddress ip, long askedNanos) {

  /** Whether a response at an address comes from this run of the member, or from a later one. */
  boolean isContinuedBy(PeerInfo next, InetAddress at, long nowNanos) {
    Duration age = Duration.ofNanos(nowNanos - askedNanos);
    long applied = info.condition().map(ReplicaCondition::appliedIndex).orElse(-1L);
    return next.run()
        .filter(run -> run.flushedIndex() >= applied)
        .filter(
            run ->
                next.runId().equals(info.runId()) ? at.equals(ip) : run.uptime().compareTo(age) < 0)
        .isPresent();
  }
}
