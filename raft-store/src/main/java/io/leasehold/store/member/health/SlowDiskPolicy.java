package io.leasehold.store.member.health;

import io.leasehold.store.member.files.RecentDurations;
import io.leasehold.store.member.files.SyncTimes;
import io.leasehold.store.member.peers.LeaderView;
import io.leasehold.store.member.peers.ReplicaCondition;
import io.leasehold.time.Ticker;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the leader's disk is persistently slower than its followers', and who should lead
 * instead. Ratis commits an entry only after the leader has synced it.
 *
 * <p>Each member times its own syncs, because acknowledgements also reflect distance and pacing.
 * The leader's median is compared with a follower's maximum, so that noise favours the leader.
 * Confined to the node's timer.
 *
 * <p>Both values cover the last five syncs, and a finding takes at least six. The successor is the
 * voter with the fastest disk, provided that a majority of the voters is healthy and {@link #RATIO}
 * times faster. A member with a damaged table is passed over, as is one that recently gave up
 * leadership because of its disk; see {@link DiskStallDetector}.
 */
public final class SlowDiskPolicy {

  /** A faster sync is not worth an election. */
  static final Duration SLOW_SYNC = Duration.ofMillis(25);

  /** How many times faster a follower's disk must be. */
  private static final int RATIO = 3;

  /** How long the disk must stay slow, and for how many further syncs. */
  private static final Duration PERSISTENCE = Duration.ofSeconds(2);

  private static final int PERSISTENCE_SYNCS = 3;

  /** A sync waits for a CPU several times, so this many scheduling delays are discounted. */
  private static final int WAKE_UPS_PER_SYNC = 4;

  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  private final SyncTimes syncs;
  private final Supplier<CompletableFuture<Map<String, ReplicaCondition>>> peers;
  private final Duration tickInterval;
  private final Ticker ticker;
  private final RecentDurations schedulingDelays = new RecentDurations();

  private long tickedNanos;
  private long nextPollNanos;
  private long nextPollSyncs;
  private @Nullable Poll poll;

  /**
   * A disk that is slower than a follower's.
   *
   * @param own this member's sync time
   * @param follower that of the fastest follower
   * @param successor empty if a transfer would not help
   */
  record Finding(Duration own, Duration follower, Optional<String> successor) {}

  /** A follower that lacks {@code flushedIndex} may report the times of long-past syncs. */
  private record Poll(long flushedIndex, CompletableFuture<Map<String, ReplicaCondition>> result) {}

  private record Voter(String id, ReplicaCondition condition) {

    Duration syncTime() {
      return condition.syncTime().orElseThrow();
    }
  }

  /**
   * @param peers polls the other members, and completes with the healthy ones by name
   * @param tickInterval the intended time between calls of {@link #tick}
   */
  public SlowDiskPolicy(
      SyncTimes syncs,
      Supplier<CompletableFuture<Map<String, ReplicaCondition>>> peers,
      Duration tickInterval,
      Ticker ticker) {
    this.syncs = syncs;
    this.peers = peers;
    this.tickInterval = tickInterval;
    this.ticker = ticker;
    this.tickedNanos = ticker.nanos();
    restart(tickedNanos);
  }

  /**
   * Returns a finding at most once per poll. Polls only while this member leads on a slow disk.
   *
   * @param lead empty unless this node is the leader
   */
  Optional<Finding> tick(Supplier<Optional<LeaderView>> lead, long flushedIndex) {
    long now = ticker.nanos();
    schedulingDelays.add(Math.max(0, now - tickedNanos - tickInterval.toNanos()));
    tickedNanos = now;
    Duration own = syncs.median().minus(schedulingDelays.median().multipliedBy(WAKE_UPS_PER_SYNC));
    Optional<LeaderView> view = own.compareTo(SLOW_SYNC) >= 0 ? lead.get() : Optional.empty();
    Poll pending = poll;
    if (view.isEmpty()) {
      restart(now);
    } else if (pending == null) {
      if (now - nextPollNanos >= 0 && syncs.count() >= nextPollSyncs) {
        nextPollNanos = now + POLL_INTERVAL.toNanos();
        nextPollSyncs = syncs.count() + 1;
        poll = new Poll(flushedIndex, peers.get().exceptionally(_ -> Map.of()));
      }
    } else if (pending.result().isDone()) {
      poll = null;
      return compare(own, view.get(), pending);
    }
    return Optional.empty();
  }

  /** Whether the latest syncs no longer support a finding. */
  boolean hasRecoveredFrom(Finding finding) {
    Duration own = syncs.median();
    return own.compareTo(SLOW_SYNC) < 0 || !isFaster(finding.follower(), own);
  }

  private void restart(long now) {
    nextPollNanos = now + PERSISTENCE.toNanos();
    nextPollSyncs = syncs.count() + PERSISTENCE_SYNCS;
    poll = null;
  }

  private static Optional<Finding> compare(Duration own, LeaderView lead, Poll poll) {
    Map<String, ReplicaCondition> conditions = poll.result().join();
    List<LeaderView.Follower> followers =
        lead.followers().stream().filter(LeaderView.Follower::votes).toList();
    // A member that reports no sync time may be part of the quorum, but not the successor.
    List<Voter> quorum =
        followers.stream()
            .filter(follower -> follower.matchIndex() >= poll.flushedIndex())
            .flatMap(follower ->
                Optional.ofNullable(conditions.get(follower.id()))
                    .map(known -> new Voter(follower.id(), known))
                    .stream())
            .filter(voter -> voter.condition().syncTime().map(t -> isFaster(t, own)).orElse(true))
            .toList();
    List<Voter> faster =
        quorum.stream().filter(voter -> voter.condition().syncTime().isPresent()).toList();
    // Without a fast majority, the successor's commits would wait for a slow disk too.
    boolean helps = quorum.size() > (followers.size() + 1) / 2;
    Optional<String> successor =
        faster.stream()
            .filter(voter -> helps && !voter.condition().avoidsLeadership())
            .min(Comparator.comparing(Voter::syncTime))
            .map(Voter::id);
    return faster.stream()
        .map(Voter::syncTime)
        .min(Comparator.naturalOrder())
        .map(fastest -> new Finding(own, fastest, successor));
  }

  private static boolean isFaster(Duration follower, Duration own) {
    return follower.multipliedBy(RATIO).compareTo(own) <= 0;
  }
}
