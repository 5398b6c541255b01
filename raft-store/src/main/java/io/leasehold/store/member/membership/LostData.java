package io.leasehold.store.member.membership;

import static java.util.stream.Collectors.toSet;

import io.leasehold.store.member.peers.ConfiguredMember;
import io.leasehold.store.member.peers.PeerInfo;
import io.leasehold.store.member.storage.PeerIdentity;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;

/**
 * Detects that so many members run with new data directories that none of them can be added again,
 * as after a rollout of containers without volumes. This affects only messages. Thread-safe.
 */
public final class LostData {

  /** The latest description of each other member that responds, by name. */
  private final Map<String, PeerInfo> responses = new ConcurrentHashMap<>();

  public void answered(PeerInfo response) {
    responses.put(PeerIdentity.nameOf(response.peer()), response);
  }

  public void unanswered(String member) {
    responses.remove(member);
  }

  /** Forgets former members. */
  public void retain(Collection<String> members) {
    responses.keySet().retainAll(members);
  }

  /**
   * Returns the cause and remedy if the voters that may still have their data are no majority. A
   * member that does not respond may have its data.
   *
   * @param members the membership as this node knows it
   * @param self this node's name
   * @param isNew whether this node's data directory has never been a member's
   */
  Optional<String> advice(
      List<ConfiguredMember> members, String self, boolean isNew, RaftGroupId group) {
    if (!isNew && responses.values().stream().noneMatch(PeerInfo::newcomer)) {
      return Optional.empty();
    }
    List<PeerInfo> peers =
        responses.values().stream()
            .filter(peer -> peer.groupId().equals(Optional.of(group)))
            .toList();
    Set<String> names = members.stream().map(each -> each.member().id()).collect(toSet());
    // A waiting node does not learn of changes, and must not advise the recovery of a live cluster.
    if (peers.stream().flatMap(peer -> peer.group().stream()).anyMatch(differsFrom(names))
        || peers.stream().anyMatch(LostData::serves)) {
      return Optional.empty();
    }
    List<ConfiguredMember> lost =
        members.stream()
            .filter(member ->
                member.member().id().equals(self)
                    ? isNew
                    : peers.stream().anyMatch(peer -> isLost(member, peer)))
            .toList();
    long voters = members.stream().filter(ConfiguredMember::votes).count();
    long lostVoters = lost.stream().filter(ConfiguredMember::votes).count();
    if (lostVoters == 0 || voters - lostVoters > voters / 2) {
      return Optional.empty();
    }
    if (lost.size() == members.size()) {
      return Optional.of(
          "no member has the cluster's data, because all of them run with new data directories: reattach the original ones unless their replacement has begun, recover from a damaged one or a copy, restore a backup, or bootstrap a new cluster, and keep the directories on persistent volumes (docs/operations.md, Lost or damaged data)");
    }
    return Optional.of(
        "no majority of the voters has the cluster's data, because the data directories of %s are new, so no member can be added: keep the directories of %s, and reattach the original ones unless their replacement has begun, or recover (docs/operations.md, Recovering from a lost majority)"
            .formatted(
                namesOf(lost),
                namesOf(members.stream().filter(member -> !lost.contains(member)).toList())));
  }

  /** A member serves only with a leader, so a majority has its data. */
  private static boolean serves(PeerInfo peer) {
    return peer.condition().problem().isEmpty();
  }

  private static Predicate<RaftGroup> differsFrom(Set<String> names) {
    return group ->
        !names.equals(
            group.getPeers().stream()
                .map(peer -> PeerIdentity.nameOf(peer.getId()))
                .collect(toSet()));
  }

  private static boolean isLost(ConfiguredMember member, PeerInfo node) {
    return node.newcomer()
        && PeerIdentity.nameOf(node.peer()).equals(member.member().id())
        && !node.peer().equals(member.peer());
  }

  private static List<String> namesOf(List<ConfiguredMember> members) {
    return members.stream().map(each -> each.member().id()).toList();
  }
}
