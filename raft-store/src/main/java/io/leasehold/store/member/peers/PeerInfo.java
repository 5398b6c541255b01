package io.leasehold.store.member.peers;

import io.leasehold.store.Member;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;

/**
 * A node's description of itself.
 *
 * @param listener whether it was started as a listener
 * @param changedAt the log index of its latest membership; negative if there is none
 * @param group its Raft group and known members; empty during discovery
 * @param clientAddress the advertised address of its client port, if it has one
 * @param mayBootstrap whether it may become an initial member of a new cluster
 * @param newcomer whether its data directory has never been a member's, and its group has another
 *     peer of its name
 * @param replacements its {@code ReplacementLimit.ages()}
 * @param proposal the UUID of the group that it has agreed to bootstrap, or the empty string
 * @param connected its {@link Routes#connected}
 */
public record PeerInfo(
    RaftPeerId peer,
    boolean listener,
    long changedAt,
    Optional<RaftGroup> group,
    Optional<String> clientAddress,
    boolean mayBootstrap,
    boolean newcomer,
    Map<String, Duration> replacements,
    String proposal,
    ReplicaCondition condition,
    Map<Member, InetAddress> connected,
    Run run) {

  /**
   * The time from a node's start to its stop.
   *
   * @param id chosen at random at the start
   * @param flushedIndex the last entry that the node's log has on disk
   */
  public record Run(long id, Duration uptime, long flushedIndex, WorkState work) {}

  public Optional<RaftGroupId> groupId() {
    return group.map(RaftGroup::getGroupId);
  }

  /** Whether this node has a membership newer than {@code after} that excludes a peer. */
  boolean knowsWithout(RaftPeerId other, long after) {
    return changedAt > after && group.filter(known -> known.getPeer(other) == null).isPresent();
  }

  /**
   * Whether this node considers itself a member although {@code other} knows that it was removed.
   */
  public boolean isFormerMemberFor(PeerInfo other) {
    return group.filter(known -> known.getPeer(peer) != null).isPresent()
        && other.knowsWithout(peer, changedAt);
  }
}
