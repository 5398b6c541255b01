package io.leasehold.store.member.health;

import io.leasehold.internal.text.DurationText;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.store.member.ratis.FlushingServer;
import io.leasehold.time.Ticker;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * Transfers leadership when the leader's disk stalls or is slow. Its heartbeats would otherwise
 * keep it the leader while every request waits. After a stall, the successor is a follower that has
 * flushed further than the leader; for a slow disk, {@link SlowDiskPolicy} selects it.
 *
 * <p>Confined to the node's timer, which calls {@link #tick} several times a second.
 */
public final class DiskStallDetector {

  private static final QueuedLogger LOG = QueuedLogger.of(DiskStallDetector.class);

  private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(1);
  private static final Duration TRANSFER_INTERVAL = Duration.ofSeconds(5);

  /** A failed transfer blocks requests, so the interval doubles while a slow disk still works. */
  private static final Duration TRANSFER_INTERVAL_MAX = Duration.ofMinutes(5);

  /**
   * How long a member that gave leadership away declines it from a slow leader. Leadership would
   * otherwise circle among disks that are slow only under a leader's load. Doubles each time.
   */
  private static final Duration FIRST_AVOIDANCE = Duration.ofMinutes(10);

  private static final Duration AVOIDANCE_MAX = Duration.ofDays(1);

  private final String nodeId;
  private final Path directory;
  private final SlowDiskPolicy slowDisk;
  private final FlushingServer server;
  private final Ticker ticker;
  private final Duration limit;

  /** Differs at first from an empty log's -1, so that the member's start is no part of a stall. */
  private long flushed = Long.MIN_VALUE;

  private volatile long movedNanos;
  private volatile boolean stands;
  private long transferNanos;
  private volatile Optional<String> warning = Optional.empty();
  private volatile Optional<SlowDiskPolicy.Finding> slow = Optional.empty();
  private volatile Duration slowTransferInterval = TRANSFER_INTERVAL;
  private Duration avoidance = FIRST_AVOIDANCE;
  private volatile long avoidsUntilNanos;

  public DiskStallDetector(
      StoreConfig config, FlushingServer server, SlowDiskPolicy slowDisk, Ticker ticker) {
    this.nodeId = config.nodeId();
    this.directory = config.folder();
    this.slowDisk = slowDisk;
    this.avoidsUntilNanos = ticker.nanos();
    this.server = server;
    this.ticker = ticker;
    this.limit = config.electionTimeoutMax();
    this.movedNanos = ticker.nanos();
    this.transferNanos = ticker.nanos() - TRANSFER_INTERVAL.toNanos();
  }

  public void tick() {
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
        yieldStalled(now);
      }
    }
    if (slow.filter(slowDisk::hasRecoveredFrom).isPresent()) {
      slow = Optional.empty();
      slowTransferInterval = TRANSFER_INTERVAL;
      LOG.info("the disk of node {} is no longer slow", nodeId);
    }
    slowDisk.tick(server::lead, nowFlushed).ifPresent(finding -> yieldSlow(finding, now));
  }

  /** Returns how long pending writes have made no progress, or zero. Thread-safe. */
  public Duration stallDuration() {
    return stands ? Duration.ofNanos(ticker.nanos() - movedNanos) : Duration.ZERO;
  }

  /** Returns a warning while the disk is stalled. */
  public Optional<String> warning() {
    return warning;
  }

  /** Thread-safe. */
  public boolean isStalled() {
    return warning.isPresent();
  }

  /**
   * Returns a warning while the disk is as slow as it was found to be on the leader. Thread-safe.
   */
  public Optional<String> slowWarning() {
    return slow.map(this::describe);
  }

  /** Whether this member has recently given leadership away because of its disk. Thread-safe. */
  public boolean avoidsLeadership() {
    return ticker.nanos() - avoidsUntilNanos < 0;
  }

  private String describe(SlowDiskPolicy.Finding finding) {
    return "the disk of %s is slow: a Raft log sync takes %s, and at most %s on another member; move the data directory to a faster or less busy disk"
        .formatted(
            directory,
            DurationText.of(Duration.ofMillis(finding.own().toMillis())),
            DurationText.of(Duration.ofMillis(finding.follower().toMillis() + 1)));
  }

  private void reportStall(long now) {
    boolean warned = warning.isPresent();
    warning =
        Optional.of(
            "Raft log not flushed for %s; check the disk of %s for stalls or high latency"
                .formatted(stalledFor(now), directory));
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

  private void yieldStalled(long now) {
    if (now - transferNanos >= TRANSFER_INTERVAL.toNanos()) {
      server
          .lead()
          .flatMap(lead -> lead.transfereeBeyond(flushed, limit))
          .ifPresent(transferee -> transfer(transferee, "stalled", now));
    }
  }

  private void yieldSlow(SlowDiskPolicy.Finding finding, long now) {
    if (slow.isEmpty()) {
      LOG.warn("node {}: {}", nodeId, describe(finding));
    }
    slow = Optional.of(finding);
    if (finding.successor().isPresent() && now - transferNanos >= slowTransferInterval.toNanos()) {
      slowTransferInterval = doubled(slowTransferInterval, TRANSFER_INTERVAL_MAX);
      transfer(finding.successor().get(), "slow", now);
    }
  }

  private void transfer(String transferee, String state, long now) {
    transferNanos = now;
    if (!avoidsLeadership()) {
      avoidsUntilNanos = now + avoidance.toNanos();
      avoidance = doubled(avoidance, AVOIDANCE_MAX);
    }
    LOG.warn(
        "node {} transfers leadership to {} because its own disk is {}", nodeId, transferee, state);
    var _ =
        server
            .transfer(transferee, TRANSFER_TIMEOUT)
            .thenAccept(done -> {
              if (done) {
                slowTransferInterval = TRANSFER_INTERVAL;
              }
            });
  }

  private static Duration doubled(Duration duration, Duration max) {
    Duration doubled = duration.multipliedBy(2);
    return doubled.compareTo(max) < 0 ? doubled : max;
  }
}
