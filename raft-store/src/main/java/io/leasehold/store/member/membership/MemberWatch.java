package io.leasehold.store.member.membership;

import io.leasehold.internal.concurrent.Futures;
import io.leasehold.internal.text.DurationText;
import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.store.member.connections.MemberFailures;
import io.leasehold.store.member.connections.MemberFailures.OutdatedMemberException;
import io.leasehold.store.member.peers.LeaderView;
import io.leasehold.store.member.peers.PauseDetector;
import io.leasehold.store.member.peers.PeerInfo;
import io.leasehold.time.Ticker;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;

/**
 * Derives the health of the other members from periodic peer info requests and, on the leader,
 * replication lag. Thread-safe.
 */
public final class MemberWatch {

  /** The time after which a member counts as unresponsive. It covers two consecutive polls. */
  static final Duration SILENCE_MAX = Duration.ofSeconds(11);

  /** About the number of entries that a member applies in one or two seconds. */
  static final long ENTRIES_BEHIND_MAX = 10_000;

  /**
   * A member counts as lagging if it lacks an entry that this node applied at least this long ago,
   * regardless of the load.
   */
  static final Duration LAG_MAX = Duration.ofSeconds(5);

  /** A shorter problem, as during a restart or an election, causes no warning. */
  static final Duration PROBLEM_GRACE = Duration.ofSeconds(1);

  private static final Duration POLL_INTERVAL = Duration.ofSeconds(5);
  private static final Duration RECHECK_INTERVAL = Duration.ofSeconds(1);

  /**
   * How long a new leader waits before it warns about its followers' match indexes, which it may
   * not know yet.
   */
  private static final Duration SETTLING = Duration.ofSeconds(5);

  /**
   * A peer's sync time counts until the next poll, so a past stall must not suspend load control.
   */
  private static final Duration PEER_SYNC_MAX = Duration.ofMillis(500);

  private static final QueuedLogger LOG = QueuedLogger.of(MemberWatch.class);

  private final String node;
  private final PauseDetector pauses;
  private final Ticker ticker;
  private final Function<String, RaftPeerId> peers;
  private final BiFunction<String, PeerInfo, String> otherDirectory;
  private final Map<String, LastResponse> lastResponses = new ConcurrentHashMap<>();
  private final DelayedIndex overdue = new DelayedIndex(LAG_MAX);
  private volatile Local local = new Local(-1, false, Optional.empty());

  private record Local(long appliedIndex, boolean knowsLeader, Optional<LeaderView> lead) {}

  /**
   * Why a member responds but does not serve.
   *
   * @param sinceNanos the time of the first of the consecutive responses with a problem
   */
  private record Problem(String text, long sinceNanos) {}

  /**
   * A member's latest response.
   *
   * @param nanos its time, or that of the first request if there was none
   * @param expected the member's peer id at that time, which changes when it is replaced
   * @param wrong why the responding node is not that member
   * @param responds whether the latest request succeeded
   * @param obstacle the known cause of later failures, with the remedy
   * @param syncTime its median, or zero if the member has reported none
   */
  private record LastResponse(
      long nanos,
      RaftPeerId expected,
      Optional<String> wrong,
      Optional<Problem> problem,
      boolean responds,
      Optional<String> obstacle,
      Duration syncTime,
      boolean damagedTable) {

    LastResponse failed(Optional<String> newObstacle) {
      return new LastResponse(
          nanos, expected, wrong, problem, false, newObstacle, syncTime, damagedTable);
    }

    Optional<String> warning() {
      return wrong.or(() ->
          problem
              .filter(known -> nanos - known.sinceNanos() >= PROBLEM_GRACE.toNanos())
              .map(Problem::text));
    }
  }

  /**
   * @param peers maps member names to peer ids
   * @param otherDirectory gives the warning for a member that responds with another peer id
   */
  MemberWatch(
      String node,
      PauseDetector pauses,
      Ticker ticker,
      Function<String, RaftPeerId> peers,
      BiFunction<String, PeerInfo, String> otherDirectory) {
    this.node = node;
    this.pauses = pauses;
    this.ticker = ticker;
    this.peers = peers;
    this.otherDirectory = otherDirectory;
  }

  /**
   * Records this node's own state. Call it several times a second.
   *
   * @param lead empty unless this node is the leader
   */
  public void tick(long appliedIndex, boolean knowsLeader, Optional<LeaderView> lead) {
    local = new Local(appliedIndex, knowsLeader, lead);
    overdue.record(ticker.nanos(), appliedIndex);
  }

  /**
   * Returns the poll interval. It is shorter while a responding member has a problem, so that the
   * problem is soon confirmed or cleared.
   */
  public Duration pollInterval() {
    return lastResponses.values().stream()
            .anyMatch(last -> last.responds() && last.problem().isPresent())
        ? RECHECK_INTERVAL
        : POLL_INTERVAL;
  }

  /** Starts a poll and forgets former members. */
  public void asked(Collection<String> members) {
    lastResponses.keySet().retainAll(members);
    for (String member : members) {
      lastResponses.putIfAbsent(
          member,
          new LastResponse(
              ticker.nanos(),
              peers.apply(member),
              Optional.empty(),
              Optional.empty(),
              false,
              Optional.empty(),
              Duration.ZERO,
              false));
    }
  }

  public void answered(String member, PeerInfo answer, RaftGroupId ownGroup) {
    long now = ticker.nanos();
    RaftPeerId expected = peers.apply(member);
    Optional<String> wrong = wrong(member, answer, ownGroup);
    Optional<String> problem = wrong.isEmpty() ? problem(answer) : Optional.empty();
    lastResponses.computeIfPresent(
        member,
        (_, last) -> {
          // Without a leader no member serves, so the grace period starts after the election.
          long since =
              local.knowsLeader() ? last.problem().map(Problem::sinceNanos).orElse(now) : now;
          return new LastResponse(
              now,
              expected,
              wrong,
              problem.map(text -> new Problem(text, since)),
              true,
              Optional.empty(),
              answer.condition().medianSyncTime(),
              answer.condition().damagedTable());
        });
  }

  private Optional<String> problem(PeerInfo answer) {
    return answer
        .condition()
        .problem()
        .map(problem -> problem + ": see its own health and log")
        .or(() -> lag(answer.condition().appliedIndex()));
  }

  private Optional<String> lag(long applied) {
    return applied < overdue.get()
        ? Optional.of(behind(local.appliedIndex() - applied))
        : Optional.empty();
  }

  public void unanswered(String member, Throwable failure) {
    Optional<String> obstacle = MemberFailures.explain(failure);
    boolean outdated = Futures.unwrap(failure) instanceof OutdatedMemberException;
    lastResponses.computeIfPresent(
        member,
        (_, last) -> {
          if (outdated && !obstacle.equals(last.obstacle())) {
            LOG.warn(
                "node {}: {} cannot take part, because {}", node, member, obstacle.orElseThrow());
          }
          return last.failed(obstacle);
        });
  }

  private Optional<String> wrong(String member, PeerInfo answer, RaftGroupId group) {
    Optional<RaftGroupId> its = answer.groupId();
    if (its.isPresent() && !its.get().equals(group)) {
      return Optional.of(
          "belongs to another cluster: start it with this cluster's data directory and members, unless its replacement has begun (docs/operations.md, Preventing a second cluster)");
    } else if (!answer.peer().equals(peers.apply(member))) {
      return Optional.of(otherDirectory.apply(member, answer));
    } else if (its.isEmpty()) {
      return Optional.of("is not in the cluster yet: see its own status for the reason");
    }
    return Optional.empty();
  }

  /** Whether a member responded to the latest poll as itself, caught up and serving. */
  public boolean isHealthy(String member) {
    LastResponse last = lastResponses.get(member);
    return last != null
        && last.responds()
        && !isSilent(member)
        && last.expected().equals(peers.apply(member))
        && last.wrong().isEmpty()
        && last.problem().isEmpty();
  }

  /** Whether a member's latest response reported corruption in its table. */
  public boolean hasDamagedTable(String member) {
    LastResponse last = lastResponses.get(member);
    return last != null && last.damagedTable();
  }

  /**
   * Returns the slowest log sync that a commit waits for. A commit needs the leader, and the
   * fastest followers that complete a majority. Only healthy members count.
   *
   * @param own the sync time of this member, {@code self}. It always counts, because commits can
   *     come to need this member before a poll shows it
   */
  public Duration quorumSyncTime(List<String> voters, String leader, String self, Duration own) {
    Map<String, Duration> times = new HashMap<>();
    lastResponses.forEach((member, last) -> times.put(member, last.syncTime()));
    times.replaceAll((_, time) -> time.compareTo(PEER_SYNC_MAX) < 0 ? time : PEER_SYNC_MAX);
    times.keySet().removeIf(member -> !isHealthy(member));
    times.put(self, own);
    BinaryOperator<Duration> slower = BinaryOperator.maxBy(Duration::compareTo);
    return voters.stream()
        .filter(voter -> !voter.equals(leader))
        .flatMap(follower -> Stream.ofNullable(times.get(follower)))
        .sorted()
        .limit(voters.size() / 2)
        .reduce(slower.apply(own, times.getOrDefault(leader, own)), slower);
  }

  /** Whether a member has not responded for {@link #SILENCE_MAX}. */
  public boolean isSilent(String member) {
    LastResponse last = lastResponses.get(member);
    return last != null && pauses.timeSince(last.nanos()).compareTo(SILENCE_MAX) >= 0;
  }

  /**
   * Returns warnings by member name.
   *
   * @param lead empty unless this node is the leader
   * @param lastIndex the last flushed entry of the local log
   */
  Map<String, String> warnings(Optional<LeaderView> lead, long lastIndex) {
    Map<String, String> warnings = new TreeMap<>();
    if (lead.isPresent() && lead.get().lasts().compareTo(SETTLING) >= 0) {
      for (var follower : lead.get().followers()) {
        long lag = lastIndex - follower.matchIndex();
        if (lastResponses.containsKey(follower.id()) && lag > ENTRIES_BEHIND_MAX) {
          warnings.put(follower.id(), behind(lag));
        }
      }
    }
    lastResponses.forEach((member, last) -> {
      Duration silence = pauses.timeSince(last.nanos());
      if (silence.compareTo(SILENCE_MAX) >= 0) {
        warnings.put(member, silent(silence, last.obstacle()));
      } else if (last.expected().equals(peers.apply(member))) {
        last.warning().ifPresent(warning -> warnings.put(member, warning));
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
    return "is %s log %s behind: if the lag does not shrink, check its disk and network"
        .formatted(entries, entries == 1 ? "entry" : "entries");
  }
}
