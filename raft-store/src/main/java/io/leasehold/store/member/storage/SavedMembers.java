package io.leasehold.store.member.storage;

import io.leasehold.store.member.patches.RatisInternals;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;

/** The last known members and their addresses, each list sorted by id. */
record SavedMembers(List<RaftPeer> voters, List<RaftPeer> listeners) {

  static final SavedMembers NONE = new SavedMembers(List.of(), List.of());

  /**
   * The log index given to the saved membership. It is below every real index, and distinct from
   * Ratis' invalid index.
   */
  private static final long NOT_LOGGED = Long.MIN_VALUE;

  /**
   * Returns the given members.
   *
   * @param list addresses by name, which override the members' own
   */
  static SavedMembers asListed(
      Map<String, String> list, Collection<RaftPeer> voters, Collection<RaftPeer> listeners) {
    return of(
        voters,
        listeners,
        each -> list.getOrDefault(PeerIdentity.nameOf(each.getId()), each.getAddress()));
  }

  /** Returns the given members. Saved addresses take precedence over those in the log. */
  SavedMembers replacedBy(Collection<RaftPeer> newVoters, Collection<RaftPeer> newListeners) {
    return of(newVoters, newListeners, this::addressOf);
  }

  private static SavedMembers of(
      Collection<RaftPeer> voters,
      Collection<RaftPeer> listeners,
      Function<RaftPeer, String> address) {
    return new SavedMembers(
        sorted(voters, RaftPeerRole.FOLLOWER, address),
        sorted(listeners, RaftPeerRole.LISTENER, address));
  }

  private static List<RaftPeer> sorted(
      Collection<RaftPeer> members, RaftPeerRole role, Function<RaftPeer, String> address) {
    return Peers.sorted(
        members.stream().map(each -> Peers.peer(each.getId(), address.apply(each), role)));
  }

  SavedMembers moved(RaftPeerId member, String address) {
    return new SavedMembers(
        Peers.moved(voters, member, address), Peers.moved(listeners, member, address));
  }

  /** Returns a new list. */
  List<RaftPeer> all() {
    return Peers.all(voters, listeners);
  }

  Optional<RaftPeer> find(RaftPeerId id) {
    return Stream.concat(voters.stream(), listeners.stream())
        .filter(each -> each.getId().equals(id))
        .findFirst();
  }

  /** Returns a member's saved address, or else the peer's own. */
  String addressOf(RaftPeer member) {
    return find(member.getId()).orElse(member).getAddress();
  }

  /** Also compares the addresses, which {@link RaftPeer#equals} ignores. */
  boolean isSameAs(SavedMembers other) {
    return Peers.text(voters).equals(Peers.text(other.voters))
        && Peers.text(listeners).equals(Peers.text(other.listeners));
  }

  RaftConfiguration configuration() {
    return RatisInternals.configuration(voters, listeners, NOT_LOGGED);
  }
}
