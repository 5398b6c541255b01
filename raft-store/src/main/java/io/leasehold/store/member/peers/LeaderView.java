package io.leasehold.store.member.peers;

import io.leasehold.store.member.storage.PeerIdentity;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.protocol.RaftPeerId;

/**
 * A leader's view of its followers at one instant.
 *
 * @param lasts the time since it became the leader
 */
public record LeaderView(Duration lasts, List<Follower> followers) {

  public LeaderView {
    followers = List.copyOf(followers);
  }

  /**
   * One follower's progress.
   *
   * @param votes whether it is a voter
   * @param silence the time since its last response
   * @param matchIndex the last entry known to be replicated to it
   */
  public record Follower(String id, boolean votes, Duration silence, long matchIndex) {}

  /**
   * Converts Ratis' role info.
   *
   * @param matchIndices in the order of the role's followers
   */
  public static LeaderView of(
      RoleInfoProto role, long[] matchIndices, Predicate<RaftPeerId> voters) {
    List<ServerRpcProto> named = role.getLeaderInfo().getFollowerInfoList();
    List<Follower> followers = new ArrayList<>();
    for (int i = 0; i < named.size(); i++) {
      RaftPeerId peer = RaftPeerId.valueOf(named.get(i).getId().getId());
      followers.add(
          new Follower(
              PeerIdentity.nameOf(peer),
              voters.test(peer),
              Duration.ofMillis(named.get(i).getLastRpcElapsedTimeMs()),
              i < matchIndices.length ? matchIndices[i] : -1));
    }
    return new LeaderView(Duration.ofMillis(role.getRoleElapsedTimeMs()), followers);
  }

  /** Returns the time since the last contact with a quorum. */
  public Duration silenceOfMajority() {
    List<Duration> sorted =
        followers.stream().filter(Follower::votes).map(Follower::silence).sorted().toList();
    // With itself, a leader of n + 1 members needs the (n + 1) / 2 others that answered last.
    int needed = (sorted.size() + 1) / 2;
    return needed == 0 ? Duration.ZERO : sorted.get(needed - 1);
  }

  /** Returns the members unresponsive for this long; none if the leadership is more recent. */
  public List<String> silentFor(Duration atLeast) {
    if (lasts.compareTo(atLeast) < 0) {
      return List.of();
    }
    return followers.stream()
        .filter(follower -> follower.silence().compareTo(atLeast) >= 0)
        .map(Follower::id)
        .toList();
  }

  /** Returns the lowest match index among followers that responded within the given time. */
  public long sharedIndex(Duration heardWithin) {
    return followers.stream()
        .filter(follower -> follower.silence().compareTo(heardWithin) <= 0)
        .mapToLong(Follower::matchIndex)
        .min()
        .orElse(Long.MAX_VALUE);
  }

  /** Returns the voters that responded within the given time. */
  public Set<String> responsiveVoters(Duration heardWithin) {
    return followers.stream()
        .filter(follower -> follower.votes() && follower.silence().compareTo(heardWithin) <= 0)
        .map(Follower::id)
        .collect(Collectors.toSet());
  }

  public Optional<String> mostUpToDate(Set<String> candidates) {
    return followers.stream()
        .filter(follower -> candidates.contains(follower.id()))
        .max(Comparator.comparingLong(Follower::matchIndex))
        .map(Follower::id);
  }

  /** Selects the most up-to-date voter that responded within the given time. */
  public Optional<String> transferee(Duration heardWithin) {
    return transfereeBeyond(-1, heardWithin);
  }

  /** Like {@link #transferee}, but only among voters that have flushed beyond an index. */
  public Optional<String> transfereeBeyond(long index, Duration heardWithin) {
    return followers.stream()
        .filter(Follower::votes)
        .filter(follower -> follower.silence().compareTo(heardWithin) <= 0)
        .filter(follower -> follower.matchIndex() > index)
        .max(Comparator.comparingLong(Follower::matchIndex))
        .map(Follower::id);
  }
}
