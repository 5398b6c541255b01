package io.leasehold.store.member.ratis;

import io.leasehold.store.StoreStatus.Role;
import io.leasehold.store.member.peers.LeaderView;
import java.time.Duration;
import java.util.Optional;

/**
 * The role, leader and term that a member reports to users.
 *
 * <p>Ratis calls a member the leader from the moment it wins a vote until it learns of a later
 * term. Another member may be elected before its first heartbeat arrives, or while it is paused or
 * partitioned. A member therefore names itself only while it is <em>confirmed</em>: it has applied
 * an entry of its own term, and a majority has responded recently. Otherwise it is a candidate.
 */
public record ReportedRole(Role role, Optional<String> leader, long term) {

  /** The local Raft server, whose state may change between any two calls. */
  interface Server {

    long term();

    Role role();

    Optional<String> leader();

    /** Whether this node is the leader, and has applied an entry of its term and the gate's. */
    boolean acceptsBatches();

    /** Empty unless this node is the leader. */
    Optional<LeaderView> lead();
  }

  /**
   * Reads the server's role, as users should see it.
   *
   * @param silenceMax how long a majority may be unresponsive
   */
  public static ReportedRole of(String node, Server server, Duration silenceMax) {
    long term = server.term();
    Role role = server.role();
    Optional<String> leader = server.leader();
    if (role != Role.LEADER) {
      return new ReportedRole(role, leader.filter(id -> !id.equals(node)), server.term());
    }
    boolean confirmed =
        server.acceptsBatches()
            && server
                .lead()
                .filter(lead -> lead.silenceOfMajority().compareTo(silenceMax) <= 0)
                .isPresent()
            && server.term() == term;
    return confirmed
        ? new ReportedRole(Role.LEADER, Optional.of(node), term)
        : new ReportedRole(Role.CANDIDATE, Optional.empty(), server.term());
  }
}
