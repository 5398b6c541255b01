package io.leasehold.store.members;

import io.leasehold.text.Quoted;
import io.leasehold.time.DurationText;
import io.leasehold.time.Ticker;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import javax.net.ssl.SSLException;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.com.google.common.base.Throwables;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.NotSslRecordException;

/**
 * What is wrong with the other members, as far as this one can tell: whoever serves can say so of
 * those that cannot. All members ask each other who they are now and then; a leader also knows how
 * far the others are. Safe for many threads.
 */
final class MemberWatch {

  /** Two questions in a row have gone unanswered. */
  static final Duration SILENCE_MAX = Duration.ofSeconds(11);

  /** What a member applies in a second or two: who is further behind has missed more than that. */
  static final long ENTRIES_BEHIND_MAX = 10_000;

  /** Before that a leader may not know yet how far the others are. */
  private static final Duration SETTLING = Duration.ofSeconds(5);

  private final PauseDetector pauses;
  private final Ticker ticker;
  private final Function<String, RaftPeerId> peers;
  private final Map<String, Heard> heard = new ConcurrentHashMap<>();

  /**
   * What a member has said last.
   *
   * @param nanos when; or when it was asked first, if it has never answered
   * @param wrong what is wrong with that
   * @param obstacle why it has not answered since, as far as that can be told, and what to do
   */
  private record Heard(long nanos, Optional<String> wrong, Optional<String> obstacle) {

    Heard with(Optional<String> newObstacle) {
      return new Heard(nanos, wrong, newObstacle);
    }
  }

  /**
   * @param peers says who a member is to Ratis
   */
  MemberWatch(PauseDetector pauses, Ticker ticker, Function<String, RaftPeerId> peers) {
    this.pauses = pauses;
    this.ticker = ticker;
    this.peers = peers;
  }

  /** All other members are being asked; whoever is none any more is forgotten. */
  void asked(Collection<String> members) {
    heard.keySet().retainAll(members);
    Heard nothing = new Heard(ticker.nanos(), Optional.empty(), Optional.empty());
    members.forEach(member -> heard.putIfAbsent(member, nothing));
  }

  /**
   * A member has answered.
   *
   * @param group the one that this node is in
   */
  void answered(String member, PeerInfo answer, RaftGroupId group) {
    heard.replace(
        member, new Heard(ticker.nanos(), wrong(member, answer, group), Optional.empty()));
  }

  /** A question to a member has failed. */
  void unanswered(String member, Throwable failure) {
    Optional<String> obstacle = obstacle(failure);
    heard.computeIfPresent(member, (id, last) -> last.with(obstacle));
  }

  /** Only what TLS says is told: all else looks like a member that is away. */
  private static Optional<String> obstacle(Throwable failure) {
    Throwable cause = Throwables.getRootCause(failure);
    String text = Quoted.line(String.valueOf(cause.getMessage()));
    if (cause instanceof NotSslRecordException) {
      return Optional.of("it uses plaintext: configure its TLS files");
    } else if (!(cause instanceof GeneralSecurityException || cause instanceof SSLException)) {
      return Optional.empty();
    } else if (text.startsWith("Received fatal alert")) {
      return Optional.of(
          "it rejects this node's certificate (%s): check the TLS files of both nodes"
              .formatted(text));
    }
    return Optional.of("its certificate is rejected (%s): check its TLS files".formatted(text));
  }

  private Optional<String> wrong(String member, PeerInfo answer, RaftGroupId group) {
    Optional<RaftGroupId> its = answer.group().map(RaftGroup::getGroupId);
    if (its.isPresent() && !its.get().equals(group)) {
      return Optional.of(
          "belongs to another cluster: start it with this cluster's data directory and members");
    } else if (!answer.peer().equals(peers.apply(member))) {
      return Optional.of(
          "runs with a different data directory: reattach the original one, or add the node again (docs/operations.md, A lost disk)");
    } else if (its.isEmpty()) {
      return Optional.of("is not in the cluster yet: see its own status for the reason");
    }
    return Optional.empty();
  }

  /**
   * Returns what is wrong, and what to do, by the members' names.
   *
   * @param lead what this node knows if it leads
   * @param lastIndex the last entry of its log
   */
  Map<String, String> warnings(Optional<LeaderView> lead, long lastIndex) {
    Map<String, String> warnings = new TreeMap<>();
    lead.filter(known -> known.lasts().compareTo(SETTLING) >= 0)
        .ifPresent(
            known ->
                known.followers().stream()
                    .filter(follower -> heard.containsKey(follower.id()))
                    .filter(follower -> lastIndex - follower.matchIndex() > ENTRIES_BEHIND_MAX)
                    .forEach(
                        follower ->
                            warnings.put(
                                follower.id(), behind(lastIndex - follower.matchIndex()))));
    heard.forEach(
        (member, last) -> {
          Duration silence = pauses.timeSince(last.nanos());
          if (silence.compareTo(SILENCE_MAX) >= 0) {
            warnings.put(member, silent(silence, last.obstacle()));
          } else {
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

  /** Of this member or another one. */
  static String behind(long entries) {
    return "is %s log entries behind: if the lag does not shrink, check its disk and network"
        .formatted(entries);
  }
}
