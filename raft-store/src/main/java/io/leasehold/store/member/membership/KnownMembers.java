package io.leasehold.store.member.membership;

import io.leasehold.store.member.patches.ServerView;
import io.leasehold.store.member.peers.ConfiguredMember;
import io.leasehold.store.member.peers.Roster;
import io.leasehold.store.member.storage.NodeIdentity;
import io.leasehold.store.member.storage.Peers;
import java.util.List;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;

/** The membership as this node knows it, from its log or else its data directory. Thread-safe. */
record KnownMembers(String node, NodeIdentity identity, ServerView local, Roster roster) {

  /** Returns Ratis' configuration, or the saved one if that is empty. */
  RaftConfiguration members() {
    RaftConfiguration inLog = local.division().getRaftConf();
    return inLog.getAllPeers(RaftPeerRole.FOLLOWER).isEmpty() ? identity.members() : inLog;
  }

  /** Omits this node until it is added, so that peers do not mistake it for a member. */
  RaftGroup group(RaftConfiguration known, boolean isMember) {
    List<RaftPeer> peers =
        Peers.all(
            known.getAllPeers(RaftPeerRole.FOLLOWER), known.getAllPeers(RaftPeerRole.LISTENER));
    if (!isMember) {
      peers.removeIf(each -> each.getId().equals(identity.peer()));
    }
    return RaftGroup.valueOf(identity.groupId(), roster.located(peers));
  }

  /**
   * Returns the configured member with this node's name that this node could replace; empty if this
   * node's data directory is or was a member's. The last configuration that a former member
   * received either includes that member or, if it removed itself as the leader, has no peer with
   * its name.
   *
   * <p>While a new node catches up, its log may end before its name was added. The membership that
   * it saved on entering the group then applies.
   */
  Optional<ConfiguredMember> predecessor() {
    RaftPeerId self = identity.peer();
    RaftConfiguration known = members();
    boolean isLogged =
        known.getLogEntryIndex() >= 0
            && known.getPeer(self, RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER) != null;
    return isLogged || identity.isNamed()
        ? Optional.empty()
        : roster
            .configured(node)
            .or(() -> roster.configuredIn(identity.members(), node))
            .filter(member -> !member.peer().equals(self));
  }

  /** Whether neither the log nor the saved membership includes this node. */
  boolean isOutside(RaftConfiguration members) {
    return members.getLogEntryIndex() < 0 && !identity.isNamed();
  }
}
