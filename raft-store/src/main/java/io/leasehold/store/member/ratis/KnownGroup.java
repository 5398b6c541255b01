package io.leasehold.store.member.ratis;

import io.leasehold.store.Member;
import io.leasehold.store.member.connections.CallerGuard;
import io.leasehold.store.member.peers.Callers;
import io.leasehold.store.member.peers.Roster;
import io.leasehold.store.member.storage.NodeIdentity;
import io.leasehold.store.member.storage.PeerIdentity;
import io.leasehold.store.tls.AddressBook;
import java.util.List;
import java.util.Optional;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;

/** This replica's view of its Raft group, with which {@link CallerGuard} authorizes requests. */
public record KnownGroup(
    NodeIdentity identity,
    LocalServer local,
    LeaseStateMachine stateMachine,
    Roster roster,
    AddressBook addresses,
    Callers callers)
    implements CallerGuard.Group {

  @Override
  public Optional<RaftGroupId> id() {
    return identity.hasGroup() ? Optional.of(identity.groupId()) : Optional.empty();
  }

  @Override
  public boolean has(String name) {
    List<Member> members =
        local.isBound() ? roster.membersOf(local.division().getRaftConf()) : roster.members();
    return members.stream().anyMatch(member -> member.id().equals(name));
  }

  @Override
  public boolean serves(RaftPeerId peer) {
    return !local.isBound() || !local.info().isLeader() || local.hasInGroup(peer);
  }

  @Override
  public void expect(Member member) {
    addresses.add(member);
  }

  @Override
  public void misdirected(PeerIdentity from, PeerIdentity to) {
    callers.misdirected(from, to);
  }

  @Override
  public boolean passGate() {
    return stateMachine.passGate();
  }
}
