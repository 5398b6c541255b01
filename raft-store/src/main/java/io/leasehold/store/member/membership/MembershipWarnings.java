package io.leasehold.store.member.membership;

import static java.util.stream.Collectors.joining;

import io.leasehold.store.Member;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.store.member.peers.PeerInfo;
import io.leasehold.store.member.peers.Roster;
import io.leasehold.store.member.storage.NodeIdentity;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;

/**
 * Explains why a data directory is not a member's, and logs the members. The caller serializes the
 * methods that log; the others are thread-safe.
 */
final class MembershipWarnings {

  private static final QueuedLogger LOG = QueuedLogger.of(MembershipWarnings.class);

  private final StoreConfig config;
  private final NodeIdentity identity;
  private final Roster roster;
  private final KnownMembers known;
  private final LostData lostData;
  private final ReplacementAdvice advice;
  private final InstantSource wallClock;
  private String loggedMembers = "";
  private Optional<String> loggedDataLoss = Optional.empty();

  MembershipWarnings(
      StoreConfig config,
      NodeIdentity identity,
      Roster roster,
      KnownMembers known,
      LostData lostData,
      ReplacementAdvice advice,
      InstantSource wallClock) {
    this.config = config;
    this.identity = identity;
    this.roster = roster;
    this.known = known;
    this.lostData = lostData;
    this.advice = advice;
    this.wallClock = wallClock;
  }

  String otherDirectory(String name, PeerInfo answer) {
    if (dataLoss().isPresent()) {
      return ReplacementAdvice.ABOUT_OTHER_WITHOUT_MAJORITY;
    }
    return advice.aboutOther(
        roster
            .configured(name)
            .filter(member -> member.isReplaceableBy(answer, identity.groupId())));
  }

  String notAMember() {
    return dataLoss().orElseGet(() -> advice.aboutSelf(config.self(), known.predecessor()));
  }

  private Optional<String> dataLoss() {
    return lostData.advice(
        roster.configured(), config.nodeId(), known.predecessor().isPresent(), identity.groupId());
  }

  void logWaiting() {
    loggedDataLoss = dataLoss();
    LOG.warn("node {} is waiting: {}", config.nodeId(), notAMember());
  }

  /** Logs that too much data is lost, which a node may learn long after its start. */
  void logDataLoss() {
    Optional<String> loss = dataLoss();
    if (!loss.equals(loggedDataLoss)) {
      loggedDataLoss = loss;
      loss.ifPresent(why -> LOG.warn("node {} is waiting: {}", config.nodeId(), why));
    }
  }

  /** Logs only changes, since every new leader appends the configuration again. */
  void logMembers() {
    String members = roster.members().stream().map(Member::text).collect(joining(", "));
    if (!members.equals(loggedMembers)) {
      loggedMembers = members;
      LOG.info("node {}: the members are {}", config.nodeId(), members);
      warnOfUnlistedVoters();
    }
  }

  private void warnOfUnlistedVoters() {
    List<String> listed = config.members().stream().map(Member::id).toList();
    List<String> unlisted =
        roster.voters().stream().map(Member::id).filter(id -> !listed.contains(id)).toList();
    boolean mayBootstrap = config.bootstrapRefusal(wallClock.instant()).isEmpty();
    if (mayBootstrap && !config.listener() && !unlisted.isEmpty()) {
      LOG.warn(
          "node {}: its member list omits the voters {} and bootstrap is on, so it could form a second cluster after losing its data: set bootstrap=false, or list all members",
          config.nodeId(),
          unlisted);
    }
  }
}
