package io.leasehold.store.member.membership;

import io.leasehold.store.member.storage.PeerIdentity;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;

/** A current or proposed membership. */
record Members(List<RaftPeer> voters, List<RaftPeer> listeners) {

  static Members of(RaftConfiguration group) {
    return new Members(
        List.copyOf(group.getCurrentPeers(RaftPeerRole.FOLLOWER)),
        List.copyOf(group.getCurrentPeers(RaftPeerRole.LISTENER)));
  }

  /** Empty during joint consensus, when the old members still count and the change may be lost. */
  static Optional<Members> stable(RaftConfiguration group) {
    boolean isStable =
        group.getPreviousPeers(RaftPeerRole.FOLLOWER).isEmpty()
            && group.getPreviousPeers(RaftPeerRole.LISTENER).isEmpty();
    return isStable ? Optional.of(of(group)) : Optional.empty();
  }

  boolean has(RaftPeerId peer, boolean votes) {
    return (votes ? voters : listeners).stream().anyMatch(each -> each.getId().equals(peer));
  }

  boolean has(String name) {
    return Stream.concat(voters.stream(), listeners.stream()).anyMatch(each -> is(each, name));
  }

  List<String> voterNames() {
    return voters.stream().map(peer -> PeerIdentity.nameOf(peer.getId())).sorted().toList();
  }

  /** Returns the names of the new voters, including one that replaces a voter of its name. */
  Set<String> votersAddedTo(Members before) {
    return voters.stream()
        .map(RaftPeer::getId)
        .filter(peer -> !before.has(peer, true))
        .map(PeerIdentity::nameOf)
        .collect(Collectors.toSet());
  }

  Members without(String name) {
    return new Members(
        voters.stream().filter(each -> !is(each, name)).toList(),
        listeners.stream().filter(each -> !is(each, name)).toList());
  }

  Members with(RaftPeer peer, boolean votes) {
    return votes
        ? new Members(with(voters, peer), listeners)
        : new Members(voters, with(listeners, peer));
  }

  private static List<RaftPeer> with(List<RaftPeer> peers, RaftPeer peer) {
    List<RaftPeer> more = new ArrayList<>(peers);
    more.add(peer);
    return List.copyOf(more);
  }

  private static boolean is(RaftPeer peer, String name) {
    return PeerIdentity.nameOf(peer.getId()).equals(name);
  }
}
