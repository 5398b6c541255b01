package io.leasehold.store.member.patches.election;

import io.leasehold.store.Member;
import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.store.member.patches.replication.PeerTimers;
import io.leasehold.time.Ticker;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * Starts an election as soon as the leader's process dies: its connection breaks and its port
 * refuses new ones. This avoids the election timeout, which must tolerate slow leaders. Confined to
 * the node's timer.
 *
 * <p>An unnecessary election is safe and brief, but a lost one costs an election timeout because it
 * raises the term. So followers take turns, and one whose log is too old does not campaign. One
 * with many unapplied entries goes last, since it could not serve immediately. Each reacts to a
 * refusal at most every ten seconds, so partitioned members do not keep deposing leaders.
 */
public final class LeaderWatch {

  private static final QueuedLogger LOG = QueuedLogger.of(LeaderWatch.class);

  static final Duration PAUSE = Duration.ofSeconds(10);

  /**
   * A short delay after a disconnect, since a killed process may close its connections a moment
   * before its port.
   */
  static final Duration SOON = Duration.ofMillis(20);

  /** The probe interval for a disconnected leader that may be alive. */
  static final Duration AGAIN = Duration.ofMillis(200);

  /** A follower with more unapplied entries lets the others go first. */
  static final long ENTRIES_BEHIND_MAX = 256;

  private final String node;
  private final Supplier<List<Member>> voters;
  private final Server server;
  private final Network network;
  private final PeerTimers timers;
  private final Timer timer;
  private final Ticker ticker;

  private Optional<String> watched = Optional.empty();
  private long campaignedNanos;

  /** Identifies the current probe; older ones are abandoned. */
  private long currentProbeId;

  /**
   * @param voters this node campaigns only if it is one of them
   */
  public LeaderWatch(
      String node,
      Supplier<List<Member>> voters,
      Server server,
      Network network,
      PeerTimers timers,
      Timer timer,
      Ticker ticker) {
    this.node = node;
    this.voters = voters;
    this.server = server;
    this.network = network;
    this.timers = timers;
    this.timer = timer;
    this.ticker = ticker;
    this.campaignedNanos = ticker.nanos() - PAUSE.toNanos();
  }

  /** The local Raft server. */
  public interface Server {

    long term();

    Optional<String> leader();

    long entriesToApply();

    /**
     * Asks the other followers whether their logs would make this node lose an election. A timeout
     * counts as a vote in favor. Completes on any thread.
     */
    CompletableFuture<Boolean> wouldLose(List<String> others);

    /** Returns the followers known to have an older log than this node. Completes on any thread. */
    CompletableFuture<List<String>> lagging(List<String> others);

    /** Starts an election immediately, unless the leader has changed. */
    void campaign(String goneLeader);
  }

  public interface Network {

    /** Connects, and runs a task once, on any thread, as soon as the connection breaks. */
    void onBroken(Member member, Runnable task);

    boolean isConnected(Member member);

    /** Completes with whether the member's host refuses a TCP connection. */
    CompletableFuture<Boolean> refuses(Member member);
  }

  public void leaderChanged(Optional<String> leader) {
    watched = leader;
    currentProbeId++;
    List<Member> members = voters.get();
    if (members.stream().anyMatch(member -> member.id().equals(node))) {
      members.stream()
          .filter(member -> leader.equals(Optional.of(member.id())))
          .filter(member -> !member.id().equals(node))
          .forEach(this::watch);
    }
  }

  private void watch(Member leader) {
    network.onBroken(leader, () -> later(Duration.ZERO, () -> broken(leader)));
  }

  private void broken(Member leader) {
    if (follows(leader)) {
      watch(leader); // Keep watching: the leader may only be partitioned or reconnecting.
      currentProbeId++;
      probe(leader, currentProbeId, SOON);
    }
  }

  /** Probes until the leader is dead or reconnected. Another disconnect restarts probing. */
  private void probe(Member leader, long probeId, Duration pause) {
    if (follows(leader) && probeId == currentProbeId) {
      var _ =
          network
              .refuses(leader)
              .thenAccept(gone -> later(Duration.ZERO, () -> seen(leader, probeId, pause, gone)));
    }
  }

  private void seen(Member leader, long probeId, Duration pause, boolean gone) {
    if (!follows(leader) || probeId != currentProbeId) {
      return;
    }
    if (gone && ticker.nanos() - campaignedNanos >= PAUSE.toNanos()) {
      LOG.info(
          "node {}: leader {} refuses connections; its process or store has stopped",
          node,
          leader.id());
      takeTurn(leader);
    } else if (gone || !network.isConnected(leader)) {
      later(pause, () -> probe(leader, probeId, AGAIN));
    }
  }

  /** Treats a leader as dead although it is connected. The caller limits how often. */
  public void replace(String leader) {
    voters.get().stream()
        .filter(member -> member.id().equals(leader) && follows(member))
        .forEach(this::takeTurn);
  }

  private void takeTurn(Member leader) {
    List<String> followers = followersOf(leader);
    long term = server.term();
    int position = followers.indexOf(node);
    AtomicBoolean taken = new AtomicBoolean();
    Runnable turn =
        () -> {
          if (!taken.getAndSet(true)) {
            turn(leader, term, followers, true);
          }
        };
    ifStillLeaderless(leader, term, position, turn);
    if (position > 0) {
      // The delay lets the last appends arrive.
      later(
          SOON,
          () -> ifEarlierTurnsLose(followers, () -> ifStillLeaderless(leader, term, 0, turn)));
    }
  }

  /**
   * Runs the task if all followers with an earlier turn lag too far to win an election. Under load,
   * {@code AppendPacing} makes the followers outside the quorum lag.
   */
  private void ifEarlierTurnsLose(List<String> followers, Runnable task) {
    int majority = (followers.size() + 1) / 2 + 1;
    List<String> earlier = followers.subList(0, followers.indexOf(node));
    var _ =
        server
            .lagging(others(followers))
            .thenAccept(lagging -> {
              if (lagging.size() < majority && lagging.containsAll(earlier)) {
                task.run();
              }
            });
  }

  private List<String> others(List<String> followers) {
    return followers.stream().filter(id -> !id.equals(node)).toList();
  }

  private void turn(Member leader, long term, List<String> followers, boolean once) {
    var _ =
        server
            .wouldLose(others(followers))
            .thenAccept(loses ->
                later(
                    Duration.ZERO,
                    () -> {
                      if (!loses) {
                        campaign(leader, term, followers.size());
                      } else if (once) {
                        // Try once more after all followers, including any with a newer log,
                        // have had a turn.
                        ifStillLeaderless(
                            leader,
                            term,
                            followers.size(),
                            () -> turn(leader, term, followers, false));
                      }
                    }));
  }

  private void campaign(Member leader, long term, int turns) {
    boolean behind = server.entriesToApply() > ENTRIES_BEHIND_MAX;
    ifStillLeaderless(
        leader,
        term,
        behind ? turns : 0,
        () -> {
          campaignedNanos = ticker.nanos();
          server.campaign(leader.id());
        });
  }

  /** Runs a task after some turns, unless an election has taken place. */
  private void ifStillLeaderless(Member leader, long term, int turns, Runnable task) {
    later(
        timers.turn().multipliedBy(turns),
        () -> {
          if (follows(leader) && server.term() == term) {
            task.run();
          }
        });
  }

  private void later(Duration delay, Runnable task) {
    var _ = timer.schedule(delay, task);
  }

  private boolean follows(Member leader) {
    Optional<String> id = Optional.of(leader.id());
    return watched.equals(id) && server.leader().equals(id);
  }

  /** All followers, in the order of their turns. */
  private List<String> followersOf(Member leader) {
    return voters.get().stream()
        .map(Member::id)
        .filter(id -> !id.equals(leader.id()))
        .sorted()
        .toList();
  }
}
