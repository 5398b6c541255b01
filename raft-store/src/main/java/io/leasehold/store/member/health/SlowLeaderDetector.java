package io.leasehold.store.member.health;

import io.leasehold.internal.text.DurationText;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.store.member.peers.LeaderWait;
import io.leasehold.store.member.ratis.ForwardedProposals;
import io.leasehold.time.Ticker;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Replaces a leader that sends heartbeats but does not serve, whatever the reason. If a majority
 * without the leader is {@linkplain Fitness fit}, and has waited too long for its proposals, it
 * treats the leader as dead (failover.md). The result is an ordinary election, so safety does not
 * depend on this class. Confined to the node's timer unless noted.
 *
 * <p>A leadership transfer that is stuck also counts as not serving, because the leader rejects
 * proposals meanwhile.
 */
public final class SlowLeaderDetector {

  private static final QueuedLogger LOG = QueuedLogger.of(SlowLeaderDetector.class);

  /** The least unit of all times here. A shorter election timeout suits only a silent leader. */
  private static final Duration UNIT_MIN = Duration.ofMillis(500);

  private static final int LIMIT_UNITS = 3;

  /** Longer than one election. A longer ban could block the only member that can win. */
  private static final int BAN_UNITS = 6;

  /** After this long without a late proposal, the limit is no longer doubled. */
  private static final Duration MEMORY = Duration.ofMinutes(1);

  private static final int DOUBLINGS_MAX = 5;
  private static final Duration WARNING_LASTS = Duration.ofSeconds(10);

  private final String node;
  private final Duration unit;
  private final ForwardedProposals proposals;
  private final Cluster cluster;
  private final Ticker ticker;

  /** The other members' latest reports about this term. */
  private final Map<String, Heard> heard = new HashMap<>();

  private final AtomicLong replacements = new AtomicLong();

  private long term = -1;

  /** The leader of this term, which stays known while this member is briefly a candidate. */
  private Optional<String> leader = Optional.empty();

  private long lastLateNanos;
  private long nextProbeNanos;
  private long nextElectionNanos;
  private volatile Optional<LeaderWait> report = Optional.empty();
  private volatile @Nullable Verdict verdict;

  private record Heard(LeaderWait report, long nanos) {}

  private record Verdict(String leader, LeaderWait cause, long nanos) {}

  /** This member and its peers. */
  public interface Cluster {

    long term();

    Optional<String> leader();

    List<String> voters();

    /** Thread-safe. */
    boolean isFit();

    /** Returns the time that distance and disks explain for a commit. */
    Duration commitTime();

    /** Proposes a batch without effect to a member. */
    void probe(String leader);

    /** Sends a member this one's {@link #report}, and passes its own to {@link #heard}. */
    void exchangeReports(String member);

    /** Takes this member's turn to campaign, as after the leader's death. */
    void campaign(String leader);
  }

  public SlowLeaderDetector(
      StoreConfig config, ForwardedProposals proposals, Cluster cluster, Ticker ticker) {
    this.node = config.nodeId();
    this.unit =
        config.electionTimeoutMin().compareTo(UNIT_MIN) > 0
            ? config.electionTimeoutMin()
            : UNIT_MIN;
    this.proposals = proposals;
    this.cluster = cluster;
    this.ticker = ticker;
    this.lastLateNanos = ticker.nanos();
    this.nextProbeNanos = lastLateNanos;
    this.nextElectionNanos = lastLateNanos;
  }

  public void tick() {
    refresh();
    if (report.isPresent() && !decide()) {
      probe();
      exchangeReports();
    }
  }

  /** Notes another member's report; empty if that member does not wait, or is not fit. */
  public void heard(String member, Optional<LeaderWait> theirs) {
    refresh();
    LeaderWait wait = theirs.filter(known -> known.term() == term).orElse(null);
    if (wait == null || !isFollower()) {
      heard.remove(member);
      return;
    }
    heard.put(member, new Heard(wait, ticker.nanos()));
    if (wait.replacing()) {
      replace(wait);
    } else if (cluster.isFit() && !decide()) {
      probe(); // This member may have had no reason to propose anything.
    }
  }

  private boolean isFollower() {
    return leader.isPresent() && !leader.get().equals(node);
  }

  private void refresh() {
    long newTerm = cluster.term();
    Optional<String> newLeader = cluster.leader();
    if (newTerm != term || (newLeader.isPresent() && !newLeader.equals(leader))) {
      term = newTerm;
      leader = newLeader;
      proposals.clear();
      heard.clear();
    }
    Duration waited = isFollower() ? proposals.longestWait() : Duration.ZERO;
    if (!isWithin(lastLateNanos, MEMORY)) {
      verdict = null;
    }
    if (waited.compareTo(limit(0)) >= 0) {
      lastLateNanos = ticker.nanos();
    }
    report =
        cluster.isFit() && waited.compareTo(unit.plus(cluster.commitTime())) >= 0
            ? Optional.of(new LeaderWait(term, waited, doublings(), false))
            : Optional.empty();
  }

  /** If one leader after another fails, the load is the cause, and elections only add to it. */
  private int doublings() {
    Verdict last = verdict;
    if (last == null) {
      return 0;
    }
    int before = Math.min(DOUBLINGS_MAX - 1, last.cause().doublings());
    return leader.equals(Optional.of(last.leader())) ? before : before + 1;
  }

  private Duration limit(int doubled) {
    return unit.multipliedBy(LIMIT_UNITS).plus(cluster.commitTime()).multipliedBy(1L << doubled);
  }

  /** A probe that commits also ends the wait for a proposal that was lost or rejected. */
  private void probe() {
    if (ticker.nanos() - nextProbeNanos >= 0) {
      nextProbeNanos = ticker.nanos() + unit.toNanos();
      cluster.probe(leader.orElseThrow());
    }
  }

  private void exchangeReports() {
    otherFollowers().forEach(cluster::exchangeReports);
  }

  private List<String> otherFollowers() {
    return cluster.voters().stream()
        .filter(id -> !id.equals(node) && !leader.equals(Optional.of(id)))
        .toList();
  }

  /** Returns whether this member has waited for its limit, and enough others half as long. */
  private boolean decide() {
    LeaderWait own = report.orElse(null);
    List<String> voters = cluster.voters();
    if (own == null || !voters.contains(node) || ticker.nanos() - nextElectionNanos < 0) {
      return false;
    }
    if (cluster.leader().isEmpty()) {
      return false; // Raft elects by itself, and may need the former leader to win.
    }
    Duration validity = unit.plus(cluster.commitTime());
    heard.values().removeIf(each -> !isWithin(each.nanos(), validity));
    List<LeaderWait> others =
        otherFollowers().stream()
            .flatMap(id -> Optional.ofNullable(heard.get(id)).stream())
            .map(Heard::report)
            .toList();
    // A former leader has missed its own replacement, so the greatest limit applies.
    int doubled =
        others.stream().mapToInt(LeaderWait::doublings).reduce(own.doublings(), Math::max);
    Duration limit = limit(Math.min(DOUBLINGS_MAX, doubled));
    long waiting =
        1 + others.stream().filter(it -> it.waited().compareTo(limit.dividedBy(2)) >= 0).count();
    if (own.waited().compareTo(limit) < 0 || waiting <= voters.size() / 2) {
      return false;
    }
    LeaderWait cause = new LeaderWait(term, own.waited(), doubled, true);
    report = Optional.of(cause);
    exchangeReports(); // Turns prevent a split vote only if all followers start together.
    replace(cause);
    return true;
  }

  /** Repeats itself after a unit, because a campaign can fail to start. */
  private void replace(LeaderWait cause) {
    long now = ticker.nanos();
    if (now - nextElectionNanos < 0) {
      return;
    }
    nextElectionNanos = now + unit.toNanos();
    nextProbeNanos = nextElectionNanos; // A further entry could outdate the candidate's log.
    lastLateNanos = now;
    Verdict last = verdict;
    Verdict latest = new Verdict(leader.orElseThrow(), cause, now);
    verdict = latest;
    if (cluster.isFit() && cluster.voters().contains(node)) {
      cluster.campaign(latest.leader());
    }
    if (last == null || last.cause().term() != term) {
      replacements.incrementAndGet();
      LOG.warn("node {}: {}", node, describe(latest));
    }
  }

  private static String describe(Verdict verdict) {
    return "the followers decided to replace leader %s, because it left proposals uncommitted for %s; check that member for a lack of CPU time, GC pauses, a stalled disk, a blocked log or a saturated network"
        .formatted(
            verdict.leader(),
            DurationText.of(Duration.ofMillis(verdict.cause().waited().toMillis())));
  }

  private boolean isWithin(long sinceNanos, Duration time) {
    return ticker.nanos() - sinceNanos < time.toNanos();
  }

  private Optional<Verdict> verdictWithin(Duration time) {
    return Optional.ofNullable(verdict).filter(last -> isWithin(last.nanos(), time));
  }

  /** Returns what this member tells its peers. Thread-safe. */
  public Optional<LeaderWait> report() {
    return report.filter(_ -> cluster.isFit());
  }

  /**
   * Whether a member has just been replaced. It has the longest log, and could otherwise win again
   * after a failed campaign. Thread-safe.
   */
  public boolean rejectsPreVoteOf(String member) {
    return verdictWithin(unit.multipliedBy(BAN_UNITS))
        .filter(last -> last.leader().equals(member))
        .isPresent();
  }

  /** Thread-safe. */
  public Optional<String> warning() {
    return verdictWithin(WARNING_LASTS).map(SlowLeaderDetector::describe);
  }

  /**
   * Returns the number of terms whose leader the followers have decided to replace. Thread-safe.
   */
  public long replacements() {
    return replacements.get();
  }
}
