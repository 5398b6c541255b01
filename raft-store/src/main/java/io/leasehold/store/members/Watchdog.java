package io.leasehold.store.members;

import io.leasehold.concurrent.Threads;
import io.leasehold.store.Member;
import io.leasehold.store.StoreConfig;
import io.leasehold.time.Ticker;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles network partitions. Confined to the node's timer, which calls {@link #tick} several times
 * a second.
 *
 * <p>A Ratis leader that keeps receiving requests never checks its quorum, and the requests hang.
 * This class steps down after an election timeout without a quorum.
 *
 * <p>gRPC backs off for up to two minutes and takes as long to detect a dead connection, while
 * votes and appends fail. This class reconnects as soon as an unresponsive member's port is
 * reachable.
 */
public final class Watchdog {

  private static final Logger LOG = LoggerFactory.getLogger(Watchdog.class);

  private static final Duration STEP_DOWN_LIMIT = Duration.ofSeconds(1);
  private static final Duration SILENCE_MAX = Duration.ofSeconds(1);
  private static final Duration RECONNECT_PAUSE_MIN = Duration.ofMillis(500);
  private static final Duration RECONNECT_PAUSE_MAX = Duration.ofSeconds(5);
  private static final Duration CONNECT_LIMIT = Duration.ofMillis(300);

  private final StoreConfig config;
  private final Server server;
  private final Roster roster;
  private final Consumer<MemberLink> poll;
  private final Ticker ticker;
  private final Executor timer;
  private final Duration majorityLimit;
  private final Duration newLimit;
  private final Map<String, Silence> silences = new HashMap<>();
  private final PeerLivenessLog livenessLog;
  private final LeaderlessLog leaderlessLog;
  private final AtomicBoolean reconnecting = new AtomicBoolean();

  private boolean suspectsItself;
  private long leaderSeenNanos;

  /** The local Raft server. */
  public interface Server {

    /** Returns the known leader, which may be this node. */
    Optional<String> leader();

    /** Empty unless this node is the leader. */
    Optional<LeaderView> lead();

    /** Returns the time since the leader's last request: zero on the leader, empty without one. */
    Optional<Duration> leaderSilence();

    /** Steps down without naming a successor. */
    CompletableFuture<Boolean> stepDown(Duration limit);

    /** Drops the connections to a member immediately; they are recreated on demand. */
    void dropConnection(String member);
  }

  /**
   * The backoff for an unresponsive member.
   *
   * @param nextNanos the time of the next probe
   * @param pause the probe interval, which grows with each ineffective reconnect
   */
  private record Silence(long nextNanos, Duration pause) {

    Silence after(long nowNanos) {
      return new Silence(nowNanos + pause.toNanos(), pause);
    }

    Silence withLongerPause() {
      Duration doubled = pause.multipliedBy(2);
      return new Silence(
          nextNanos, doubled.compareTo(RECONNECT_PAUSE_MAX) < 0 ? doubled : RECONNECT_PAUSE_MAX);
    }
  }

  /**
   * @param poll asks a member for its peer info, which also tells it about the cluster
   * @param timer the thread that calls {@link #tick}
   */
  public Watchdog(
      StoreConfig config,
      Server server,
      Roster roster,
      Consumer<MemberLink> poll,
      PauseDetector pauses,
      Ticker ticker,
      Executor timer) {
    this.config = config;
    this.server = server;
    this.roster = roster;
    this.poll = poll;
    this.ticker = ticker;
    this.timer = timer;
    this.livenessLog = new PeerLivenessLog(pauses);
    this.majorityLimit = config.electionTimeoutMax();
    this.leaderlessLog = new LeaderlessLog(majorityLimit, pauses, ticker);
    this.newLimit = majorityLimit.multipliedBy(2);
    this.leaderSeenNanos = ticker.nanos();
  }

  public void tick() {
    long now = ticker.nanos();
    Optional<LeaderView> lead = server.lead();
    logLiveness(lead);
    stepDownAlone(lead);
    reconnect(now, lead);
  }

  private void logLiveness(Optional<LeaderView> lead) {
    // A non-member already reports why it is waiting, and needs no warning about the leader.
    if (roster.isMember()) {
      leaderlessLog
          .check(server.leaderSilence())
          .ifPresent(warning -> LOG.warn("node {} {}", config.nodeId(), warning));
    }
    for (PeerLivenessLog.Item item : livenessLog.since(lead)) {
      if (item.isGood()) {
        LOG.info("node {}: {}", config.nodeId(), item.text());
      } else {
        LOG.warn("node {}: {}", config.nodeId(), item.text());
      }
    }
  }

  /**
   * Steps down if this leader has no contact with a quorum. Requires two consecutive checks,
   * because all members seem unresponsive after a local pause. A new leader gets time for its first
   * responses.
   */
  private void stepDownAlone(Optional<LeaderView> lead) {
    boolean alone = lead.filter(this::isAlone).isPresent();
    if (alone && suspectsItself) {
      LOG.warn("node {} lost contact with the majority and steps down", config.nodeId());
      var unused = server.stepDown(STEP_DOWN_LIMIT);
      suspectsItself = false;
    } else {
      suspectsItself = alone;
    }
  }

  private boolean isAlone(LeaderView lead) {
    return lead.lasts().compareTo(newLimit) > 0
        && lead.silenceOfMajority().compareTo(majorityLimit) > 0;
  }

  private void reconnect(long now, Optional<LeaderView> lead) {
    if (server.leader().isPresent()) {
      leaderSeenNanos = now;
    }
    List<String> silent =
        now - leaderSeenNanos > SILENCE_MAX.toNanos()
            ? roster.others()
            : lead.map(known -> known.silentFor(SILENCE_MAX)).orElse(List.of());
    if (silent.isEmpty() && silences.isEmpty()) {
      return;
    }
    silences.keySet().retainAll(silent);
    for (String id : silent) {
      Silence silence =
          silences.computeIfAbsent(id, unused -> new Silence(now, RECONNECT_PAUSE_MIN));
      if (now - silence.nextNanos() >= 0 && reconnecting.compareAndSet(false, true)) {
        silences.put(id, silence.after(now));
        roster.link(id).ifPresentOrElse(this::reconnectTo, () -> reconnecting.set(false));
      }
    }
  }

  /** Uses its own thread, because connecting blocks. */
  private void reconnectTo(MemberLink link) {
    Threads.daemon(
            "leasehold-" + config.nodeId() + "-reconnect",
            () -> {
              try {
                if (canConnect(link.member())) {
                  LOG.debug("node {} reconnects to {}", config.nodeId(), link.member().id());
                  server.dropConnection(link.member().id());
                  link.disconnectUnlessResponsive();
                  poll.accept(link);
                  timer.execute(
                      () ->
                          silences.computeIfPresent(
                              link.member().id(), (id, silence) -> silence.withLongerPause()));
                }
              } finally {
                reconnecting.set(false);
              }
            })
        .start();
  }

  private static boolean canConnect(Member member) {
    return PortProbe.of(member, CONNECT_LIMIT) == PortProbe.OPEN;
  }
}
