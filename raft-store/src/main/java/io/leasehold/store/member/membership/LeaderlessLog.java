package io.leasehold.store.member.membership;

import io.leasehold.internal.text.DurationText;
import io.leasehold.store.member.peers.PauseDetector;
import io.leasehold.time.Ticker;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** Produces a warning when a member has no leader, and rare reminders. Not thread-safe. */
final class LeaderlessLog {

  /** Shorter periods are not reported, nor are those that a few elections explain. */
  static final Duration LEADERLESS_MIN = Duration.ofSeconds(5);

  static final Duration REMINDER_PAUSE = Duration.ofMinutes(5);

  private final Ticker ticker;
  private final PauseDetector pauses;
  private final Duration electionTimeout;
  private final Duration threshold;
  private boolean leaderless;
  private long sinceNanos;
  private boolean warned;
  private long warnedNanos;

  LeaderlessLog(Duration electionTimeout, PauseDetector pauses, Ticker ticker) {
    this.ticker = ticker;
    this.pauses = pauses;
    this.electionTimeout = electionTimeout;
    this.threshold = Collections.max(List.of(LEADERLESS_MIN, electionTimeout.multipliedBy(3)));
  }

  /**
   * Returns a warning if one is due.
   *
   * @param leaderSilence the time since the leader's last request; empty if no leader is known
   */
  Optional<String> check(Optional<Duration> leaderSilence) {
    long now = ticker.nanos();
    // A listener has no election timeout, so it never forgets a dead leader.
    if (leaderSilence.filter(silence -> silence.compareTo(electionTimeout) <= 0).isPresent()) {
      leaderless = false;
      warned = false;
      return Optional.empty();
    }
    if (!leaderless) {
      leaderless = true;
      sinceNanos = now;
    }
    if (pauses.timeSince(sinceNanos).compareTo(threshold) < 0
        || (warned && now - warnedNanos < REMINDER_PAUSE.toNanos())) {
      return Optional.empty();
    }
    warned = true;
    warnedNanos = now;
    return Optional.of(
        "has had no leader for %s, so it cannot grant or renew leases: check that a majority of the voters is running and reachable"
            .formatted(
                DurationText.of(
                    Duration.ofSeconds(Duration.ofNanos(now - sinceNanos).toSeconds()))));
  }
}
