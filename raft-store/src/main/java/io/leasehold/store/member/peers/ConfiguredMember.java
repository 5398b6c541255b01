package io.leasehold.store.member.peers;

import io.leasehold.store.Member;
import io.leasehold.store.member.storage.PeerIdentity;
import java.util.Optional;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;

/**
 * A member's entry in the Raft configuration.
 *
 * @param peer the identity of the data directory that the cluster expects
 */
public record ConfiguredMember(Member member, RaftPeerId peer, boolean votes) {

  /** Whether a response from this member's address comes from a node that may take its place. */
  public boolean isReplaceableBy(PeerInfo answer, RaftGroupId group) {
    return answer.newcomer()
        && !answer.peer().equals(peer)
        && PeerIdentity.nameOf(answer.peer()).equals(member.id())
        && answer.groupId().equals(Optional.of(group))
        && answer.listener() != votes;
  }
}
