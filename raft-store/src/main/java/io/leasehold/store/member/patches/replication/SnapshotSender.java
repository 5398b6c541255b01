package io.leasehold.store.member.patches.replication;

import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.store.member.patches.RaftChannels;
import io.leasehold.store.member.patches.RatisInternals;
import io.leasehold.time.Ticker;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.jspecify.annotations.Nullable;

/**
 * Brings one follower up to the leader's snapshot, in place of Ratis. Confined to the appender's
 * thread, except for {@link #isActive} and {@link #isSending}.
 *
 * <p>Ratis starts over if one chunk is late, and sends no heartbeat meanwhile. On a slow or lossy
 * link, the follower would campaign, count as unresponsive and never catch up.
 */
final class SnapshotSender {

  private static final QueuedLogger LOG = QueuedLogger.of(SnapshotSender.class);

  private static final Duration RETRY_PAUSE = Duration.ofMillis(200);

  private final GrpcLogAppender appender;
  private final Supplier<@Nullable SnapshotInfo> needed;
  private final OutgoingRequests outgoing;
  private final Ticker ticker;

  private volatile @Nullable SnapshotTransfer transfer;
  private long failedNanos;
  private boolean warned;
  private volatile boolean active;

  /**
   * @param needed returns the snapshot that the follower needs, or null
   */
  SnapshotSender(
      GrpcLogAppender appender,
      Supplier<@Nullable SnapshotInfo> needed,
      OutgoingRequests outgoing,
      Ticker ticker) {
    this.outgoing = outgoing;
    this.appender = appender;
    this.needed = needed;
    this.ticker = ticker;
    this.failedNanos = ticker.nanos() - RETRY_PAUSE.toNanos();
  }

  /** Whether the follower needs a snapshot, and so must get only heartbeats. */
  boolean isActive() {
    return active;
  }

  boolean isSending() {
    return transfer != null;
  }

  /** Starts, continues or completes a transfer. */
  void advance() {
    SnapshotTransfer current = transfer;
    if (current != null) {
      advance(current);
    }
    if (transfer == null) {
      SnapshotInfo snapshot = needed.get();
      active = snapshot != null;
      if (snapshot != null && mayStart()) {
        start(snapshot);
      }
    }
  }

  /** Requires a response since the last failure, so that no file is read for a dead follower. */
  private boolean mayStart() {
    Duration sinceFailure = Duration.ofNanos(ticker.nanos() - failedNanos);
    long silenceMillis = appender.getFollower().getLastRpcResponseTime().elapsedTimeMs();
    return sinceFailure.compareTo(RETRY_PAUSE) >= 0
        && silenceMillis < sinceFailure.toMillis()
        && silenceMillis < appender.getServer().properties().minRpcTimeoutMs();
  }

  private void start(SnapshotInfo snapshot) {
    try {
      var channels = RaftChannels.of(appender.getServer(), appender.getFollowerId());
      SnapshotTransfer started =
          new SnapshotTransfer(appender, snapshot, outgoing, channels.entries());
      LOG.info("sending the snapshot at index {} to {}", started.index(), appender.getFollowerId());
      transfer = started;
      advance(started);
    } catch (IOException | RuntimeException e) {
      // The snapshot's verification reports its own failures.
      LOG.debug("Cannot send a snapshot to {} yet", appender.getFollowerId(), e);
      failedNanos = ticker.nanos();
    }
  }

  private void advance(SnapshotTransfer current) {
    current.advance();
    // Read the failure first: the stream also ends after the last acknowledgement.
    Optional<String> failure = current.failure();
    if (current.isComplete()) {
      FollowerInfo follower = appender.getFollower();
      follower.setSnapshotIndex(current.index());
      follower.setAttemptedToInstallSnapshot();
      RatisInternals.countSentSnapshot(appender);
      LOG.info(
          "{} has installed the snapshot at index {}", appender.getFollowerId(), current.index());
      transfer = null;
      warned = false;
    } else if (failure.isPresent()) {
      if (!warned && appender.isRunning()) {
        LOG.warn(
            "the snapshot transfer to {} failed ({}); retrying",
            appender.getFollowerId(),
            failure.get());
      }
      warned = true;
      failedNanos = ticker.nanos();
      cancel();
    }
  }

  /** Abandons a transfer in progress. */
  void cancel() {
    SnapshotTransfer current = transfer;
    if (current != null) {
      current.cancel();
      transfer = null;
    }
  }
}
