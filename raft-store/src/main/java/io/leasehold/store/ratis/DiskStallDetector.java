package io.leasehold.store.ratis;

import io.leasehold.store.StoreConfig;
import io.leasehold.store.members.LeaderView;
import io.leasehold.time.DurationText;
import io.leasehold.time.Ticker;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Transfers leadership when the leader's disk stalls. Its heartbeats would otherwise keep it the
 * leader while no request completes. A follower's disk counts as healthy if it has flushed further
 * than the leader's.
 *
 * <p>Confined to the node's timer, which calls {@link #tick} several times a second.
 */
final class DiskStallDetector {

  private static final Logger LOG = LoggerFactory.getLogger(DiskStallDetector.class);

  private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(1);
  private static final Duration TRANSFER_INTERVAL = Duration.ofSeconds(5);

  private final String nodeId;
  private final Server server;
  private final Ticker ticker;
  private final Duration limit;

  private long flushed = -1;
  private volatile long movedNanos;
  private volatile boolean stands;
  private long transferNanos;
  private volatile Optional<String> warning = Optional.empty();

  DiskStallDetector(StoreConfig config, Server server, Ticker ticker) {
    this.nodeId = config.nodeId();
    this.server = server;
    this.ticker = ticker;
    this.limit = config.electionTimeoutMax();
    this.movedNanos = ticker.nanos();
    this.transferNanos = ticker.nanos() - TRANSFER_INTERVAL.toNanos();
  }

  /** The local Raft server. */
  interface Server {

    /** Returns the last log index, flushed or not; -1 if the log is empty. */
    long lastIndex();

    long flushedIndex();

    /** Empty unless this node is the leader. */
    Optional<LeaderView> lead();

    CompletableFuture<Boolean> transfer(String to, Duration limit);
  }

  void tick() {
    long now = ticker.nanos();
    long nowFlushed = server.flushedIndex();
    if (nowFlushed != flushed || server.lastIndex() <= nowFlushed) {
      reportRecovery(now);
      flushed = nowFlushed;
      movedNanos = now;
      stands = false;
    } else {
      stands = true;
      if (now - movedNanos >= limit.toNanos()) {
        reportStall(now);
        yieldLeadership(now);
      }
    }
  }

  /** Returns how long pending writes have made no progress, or zero. Thread-safe. */
  Duration stallDuration() {
    return stands ? Duration.ofNanos(ticker.nanos() - movedNanos) : Duration.ZERO;
  }

  /** Returns a warning while the disk is stalled. */
  Optional<String> warning() {
    return warning;
  }

  private void reportStall(long now) {
    boolean warned = warning.isPresent();
    warning =
        Optional.of(
            "Raft log not flushed for %s; check the disk for stalls or high latency"
                .formatted(stalledFor(now)));
    if (!warned) {
      LOG.warn("node {}: {}", nodeId, warning.get());
    }
  }

  private void reportRecovery(long now) {
    if (warning.isPresent()) {
      warning = Optional.empty();
      LOG.info("the disk of node {} recovered after {}", nodeId, stalledFor(now));
    }
  }

  private String stalledFor(long now) {
    return DurationText.of(Duration.ofMillis((now - movedNanos) / 1_000_000));
  }

  private void yieldLeadership(long now) {
    if (now - transferNanos < TRANSFER_INTERVAL.toNanos()) {
      return;
    }
    server
        .lead()
        .flatMap(lead -> lead.transfereeBeyond(flushed, limit))
        .ifPresent(
            transferee -> {
              transferNanos = now;
              LOG.warn(
                  "node {} transfers leadership to {} because its own disk is stalled",
                  nodeId,
                  transferee);
              var unused = server.transfer(transferee, TRANSFER_TIMEOUT);
            });
  }
}
