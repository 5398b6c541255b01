package io.leasehold.store.members;

import io.leasehold.store.guard.MemberFailures;
import io.leasehold.time.DurationText;
import io.leasehold.time.Ticker;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;

/**
 * Derives health warnings about other members from periodic peer info requests and, on the leader,
 * replication lag. Thread-safe.
 */
final class MemberWatch {

  /** Two consecutive polls without a response. */
  static final Duration SILENCE_MAX = Duration.ofSeconds(11);

  /** About the number of entries that a member applies in one or two seconds. */
  static final long ENTRIES_BEHIND_MAX = 10_000;

  /** A newer leader may not know its followers' progress yet. */
  private static final Duration SETTLING = Duration.ofSeconds(5);

  private final PauseDetector pauses;
  private final Ticker ticker;
  private final Function<String, RaftPeerId> peers;
  private final BiFunction<String, PeerInfo, String> otherDirectory;
  private final Map<String, Heard> heard = new ConcurrentHashMap<>();

  /**
   * A member's latest response.
   *
   * @param nanos its time, or that of the first request if there was none
   * @param expected the member's peer id at that time, which changes when it is replaced
   * @param wrong a problem with the response
   * @param obstacle the known cause of later failures, with the remedy
   */
  private record Heard(
      long nanos, RaftPeerId expected, Optional<String> wrong, Optional<String> obstacle) {

    Heard with(Optional<String> newObstacle) {
      return new Heard(nanos, expected, wrong, newObstacle);
    }
  }

  /**
   * @param peers maps member names to peer ids
   * @param otherDirectory gives the warning for a member that responds with another peer id
   */
  MemberWatch(
      PauseDetector pauses,
      Ticker ticker,
      Function<String, RaftPeerId> peers,
      BiFunction<String, PeerInfo, String> otherDirectory) {
    this.pauses = pauses;
    this.ticker = ticker;
    this.peers = peers;
    this.otherDirectory = otherDirectory;
  }

  /** Starts a poll and forgets former members. */
  void asked(Collection<String> members) {
    heard.keySet().retainAll(members);
    for (String member : members) {
      heard.putIfAbsent(
          member,
          new Heard(ticker.nanos(), peers.apply(member), Optional.empty(), Optional.empty()));
    }
  }

  void answered(String member, PeerInfo answer, RaftGroupId ownGroup) {
    heard.replace(
        member,
        new Heard(
            ticker.nanos(),
            peers.apply(member),
            wrong(member, answer, ownGroup),
            Optional.empty()));
  }

  void unanswered(String member, Throwable failure) {
    Optional<String> obstacle = MemberFailures.explain(failure);
    heard.computeIfPresent(member, (id, last) -> last.with(obstacle));
  }

  private Optional<String> wrong(String member, PeerInfo answer, RaftGroupId group) {
    Optional<RaftGroupId> its = answer.groupId();
    if (its.isPresent() && !its.get().equals(group)) {
      return Optional.of(
          "belongs to another cluster: start it with this cluster's data directory and members");
    } else if (!answer.peer().equals(peers.apply(member))) {
      return Optional.of(otherDirectory.apply(member, answer));
    } else if (its.isEmpty()) {
      return Optional.of("is not in the cluster yet: see its own status for the reason");
    }
    return Optional.empty();
  }

  /**
   * Returns warnings by member name.
   *
   * @param lead empty unless this node is the leader
   * @param lastIndex the last entry of the local log
   */
  Map<String, String> warnings(Optional<LeaderView> lead, long lastIndex) {
    Map<String, String> warnings = new TreeMap<>();
    if (lead.isPresent() && lead.get().lasts().compareTo(SETTLING) >= 0) {
      for (var follower : lead.get().followers()) {
        long lag = lastIndex - follower.matchIndex();
        if (heard.containsKey(follower.id()) && lag > ENTRIES_BEHIND_MAX) {
          warnings.put(follower.id(), behind(lag));
        }
      }
    }
    heard.forEach(
        (member, last) -> {
          Duration silence = pauses.timeSince(last.nanos());
          if (silence.compareTo(SILENCE_MAX) >= 0) {
            warnings.put(member, silent(silence, last.obstacle()));
          } else if (last.expected().equals(peers.apply(member))) {
            last.wrong().ifPresent(wrong -> warnings.put(member, wrong));
          }
        });
    return warnings;
  }

  private static String silent(Duration silence, Optional<String> obstacle) {
    return "has not responded for %s: %s"
        .formatted(
            DurationText.of(Duration.ofSeconds(silence.toSeconds())),
            obstacle.orElse("check that it is running and reachable"));
  }

  static String behind(long entries) {
    return "is %s log entries behind: if the lag does not shrink, check its disk and network"
        .formatted(entries);
  }
}
