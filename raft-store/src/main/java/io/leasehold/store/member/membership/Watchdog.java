package io.leasehold.store.member.membership;

import io.leasehold.internal.concurrent.Threads;
import io.leasehold.store.Member;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.store.member.peers.ConfiguredMember;
import io.leasehold.store.member.peers.DualStackWarning;
import io.leasehold.store.member.peers.LeaderView;
import io.leasehold.store.member.peers.PauseDetector;
import io.leasehold.store.member.peers.PeerLivenessLog;
import io.leasehold.store.member.peers.Reconnector;
import io.leasehold.store.member.peers.Roster;
import io.leasehold.time.Ticker;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Watches contact with the other members, and logs its loss. Confined to the node's timer, which
 * calls {@link #tick} several times a second.
 *
 * <p>A Ratis leader that keeps receiving requests never checks its quorum, and the requests hang.
 * This class steps down after an election timeout without a quorum.
 */
public final class Watchdog {

  private static final QueuedLogger LOG = QueuedLogger.of(Watchdog.class);

  private static final Duration STEP_DOWN_LIMIT = Duration.ofSeconds(1);

  private final StoreConfig config;
  private final Server server;
  private final Roster roster;
  private final Membership membership;
  private final Duration majorityLimit;
  private final Duration newLimit;
  private final PeerLivenessLog livenessLog;
  private final LeaderlessLog leaderlessLog;
  private final TwoVotersLog twoVotersLog;

  private boolean suspectsItself;
  private boolean checkedDualStack;

  /** The local Raft server. */
  public interface Server extends Reconnector.Server {

    /** Returns the time since the leader's last request: zero on the leader, empty without one. */
    Optional<Duration> leaderSilence();

    /** Steps down without naming a successor. */
    CompletableFuture<Boolean> stepDown(Duration limit);
  }

  public Watchdog(
      StoreConfig config,
      Server server,
      Roster roster,
      Membership membership,
      PauseDetector pauses,
      Ticker ticker) {
    this.config = config;
    this.server = server;
    this.roster = roster;
    this.livenessLog = new PeerLivenessLog(pauses, membership::isRestarting);
    this.membership = membership;
    this.twoVotersLog = new TwoVotersLog(ticker);
    this.majorityLimit = config.electionTimeoutMax();
    this.leaderlessLog = new LeaderlessLog(majorityLimit, pauses, ticker);
    this.newLimit = majorityLimit.multipliedBy(2);
  }

  public void tick() {
    Optional<LeaderView> lead = server.lead();
    logLiveness(lead);
    logMembership();
    stepDownAlone(lead);
  }

  private void logMembership() {
    membership.logDataLoss();
    twoVotersLog
        .check(roster.isMember() ? roster.voters() : List.of())
        .ifPresent(warning -> LOG.warn("node {}: {}", config.nodeId(), warning));
  }

  private void logLiveness(Optional<LeaderView> lead) {
    // A non-member already reports why it is waiting, and needs no warning about the leader.
    if (roster.isMember()) {
      leaderlessLog
          .check(server.leaderSilence())
          .ifPresent(warning -> {
            LOG.warn("node {} {} at {}", config.nodeId(), warning, Member.textOf(roster.voters()));
            warnOfDualStack();
          });
    }
    for (PeerLivenessLog.Item item : livenessLog.since(lead)) {
      if (item.isGood()) {
        LOG.info("node {}: {}", config.nodeId(), item.text());
      } else {
        LOG.warn("node {}: {}", config.nodeId(), item.text());
        warnOfDualStack();
      }
    }
  }

  /** Checks once, on its own thread, because a lookup may block. */
  private void warnOfDualStack() {
    if (checkedDualStack) {
      return;
    }
    List<Member> others = roster.configuredOthers().stream().map(ConfiguredMember::member).toList();
    Runnable check =
        () ->
            DualStackWarning.of(others, InetAddress::getAllByName)
                .ifPresent(warning -> LOG.warn("node {}: {}", config.nodeId(), warning));
    checkedDualStack =
        Threads.tryStart(Threads.daemon("leasehold-" + config.nodeId() + "-lookup", check));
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
      var _ = server.stepDown(STEP_DOWN_LIMIT);
      suspectsItself = false;
    } else {
      suspectsItself = alone;
    }
  }

  private boolean isAlone(LeaderView lead) {
    return lead.lasts().compareTo(newLimit) > 0
        && lead.silenceOfMajority().compareTo(majorityLimit) > 0;
  }
}
