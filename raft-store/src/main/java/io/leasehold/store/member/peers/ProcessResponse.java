package io.leasehold.store.member.peers;

import java.net.InetAddress;
import java.time.Duration;

/**
 * A member's latest response from the data directory that the cluster expects. It distinguishes a
 * restart of the member from a copy of its directory, which has the same peer id (correctness.md,
 * P21).
 *
 * @param ip the address from which the response came
 * @param askedNanos when the request was sent; the member was running at or after that time
 * @param applied the highest index that the directory has reported as applied
 */
record ProcessResponse(PeerInfo info, InetAddress ip, long askedNanos, long applied) {

  ProcessResponse(PeerInfo info, InetAddress ip, long askedNanos) {
    this(info, ip, askedNanos, info.condition().appliedIndex());
  }

  /** Keeps the highest index, because a member reports a lower one while it starts. */
  ProcessResponse then(ProcessResponse next) {
    if (next.askedNanos - askedNanos < 0) {
      return this;
    }
    return info.peer().equals(next.info.peer())
        ? new ProcessResponse(next.info, next.ip, next.askedNanos, Math.max(applied, next.applied))
        : next;
  }

  /** Whether a response at an address comes from this run of the member, or from a later one. */
  boolean isContinuedBy(PeerInfo next, InetAddress at, long nowNanos) {
    Duration age = Duration.ofNanos(nowNanos - askedNanos);
    PeerInfo.Run run = next.run();
    return run.flushedIndex() >= applied
        && (run.id() == info.run().id() ? at.equals(ip) : run.uptime().compareTo(age) < 0);
  }
}
