package io.leasehold.store;

import static java.util.Objects.requireNonNull;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A replica's view of itself and the cluster. Messages give a cause and a remedy.
 *
 * @param node this node's id
 * @param role its Raft role
 * @param leader the leader's id; empty if unknown. It is this node only if the role is {@link
 *     Role#LEADER}
 * @param term the Raft term
 * @param appliedIndex the last entry that this replica has applied
 * @param leaseTimeNanos the replicated clock after that entry
 * @param members the current members, or the configured ones until this node has joined
 * @param listeners the ids of the non-voting members
 * @param waitsFor why this replica is not ready yet; empty once it is
 * @param warning the most urgent problem that does not prevent it from serving requests, if any
 * @param memberWarnings the problems observed with other members, by member id
 * @param failure why this replica has stopped; empty while it runs
 * @param dismissed whether it stopped because it was removed from the cluster, which a restart does
 *     not undo
 */
public record StoreStatus(
    String node,
    Role role,
    Optional<String> leader,
    long term,
    long appliedIndex,
    long leaseTimeNanos,
    List<Member> members,
    List<String> listeners,
    Optional<String> waitsFor,
    Optional<String> warning,
    Map<String, String> memberWarnings,
    Optional<String> failure,
    boolean dismissed) {

  public StoreStatus {
    requireNonNull(node, "node");
    requireNonNull(role, "role");
    requireNonNull(leader, "leader");
    members = List.copyOf(members);
    listeners = List.copyOf(listeners);
    requireNonNull(waitsFor, "waitsFor");
    requireNonNull(warning, "warning");
    memberWarnings = Map.copyOf(memberWarnings);
    requireNonNull(failure, "failure");
  }

  /** A replica's Raft role. */
  public enum Role {
    /**
     * Timestamps and replicates the requests of all members. Reported only once a majority has
     * stored an entry of this node's term, and while a majority responds.
     */
    LEADER,
    /** Votes and applies replicated entries. Also reported by a node that has not joined yet. */
    FOLLOWER,
    /** Knows no leader: is campaigning, or was elected but is not confirmed by a majority. */
    CANDIDATE,
    /** Applies replicated entries, but does not vote or count toward a quorum. */
    LISTENER
  }
}
