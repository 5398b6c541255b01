package io.leasehold.store.member.patches.replication;

import io.leasehold.store.member.patches.RatisInternals;
import java.time.Duration;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.server.leader.LogAppender;

/**
 * Corrects whether the leader treats an appender's follower as joining, as a member or as removed.
 * Confined to the appender's thread.
 */
record FollowerMembership(LogAppender appender) {

  private static final Duration JOINER_SILENCE_MAX = Duration.ofSeconds(10);

  boolean isMember() {
    return appender
            .getServer()
            .getRaftConf()
            .getPeer(appender.getFollowerId(), RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER)
        != null;
  }

  private boolean isJoining() {
    return appender.getLeaderState().isFollowerBootstrapping(appender.getFollower());
  }

  /** Ratis restarts a member's appender as if it were joining. Call this for each new appender. */
  void restarted() {
    if (isJoining() && isMember()) {
      RatisInternals.markCaughtUp(appender.getFollower());
      appender.getFollower().setNextIndex(appender.getRaftLog().getNextIndex());
    }
  }

  /** Call this before each request. */
  void check() {
    endListenerStaging();
    checkSilentJoiner();
    stopIfRemoved();
  }

  /**
   * Ratis checks an addition's timeout only when the leader is idle or the peer responds. Under
   * load, a peer that dies while it joins would block all further changes.
   */
  private void checkSilentJoiner() {
    if (isJoining()
        && appender.getFollower().getLastRpcResponseTime().elapsedTimeMs()
            > JOINER_SILENCE_MAX.toMillis()) {
      appender
          .getLeaderState()
          .onFollowerSuccessAppendEntries(appender.getFollower()); // only schedules the check
    }
  }

  /**
   * Stops the appender of a removed peer. A leader that is elected during joint consensus would
   * keep it, and report the peer's replacement as unresponsive.
   */
  private void stopIfRemoved() {
    if (!isJoining() && !isMember()) {
      appender.getLeaderState().restart(appender); // starts no new appender for a non-member
    }
  }

  /**
   * Ratis treats a listener as still catching up for as long as the leader that added it leads. If
   * the listener is down, the next addition fails, even that of its replacement. Any failed
   * addition ends replication to it.
   */
  private void endListenerStaging() {
    if (isJoining()
        && appender
                .getServer()
                .getRaftConf()
                .getPeer(appender.getFollowerId(), RaftPeerRole.LISTENER)
            != null) {
      RatisInternals.markCaughtUp(appender.getFollower());
    }
  }
}
