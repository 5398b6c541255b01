package io.leasehold.store.member.membership;

import io.leasehold.store.Member;
import io.leasehold.time.Ticker;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Produces one warning when a member starts in a cluster of two voters, or when a membership change
 * leaves two for long. Not thread-safe.
 */
final class TwoVotersLog {

  /** How long a cluster may have two voters while it grows, or replaces a member. */
  static final Duration CHANGE_MAX = Duration.ofMinutes(5);

  private final Ticker ticker;
  private long dueNanos;
  private boolean warned;

  TwoVotersLog(Ticker ticker) {
    this.ticker = ticker;
    this.dueNanos = ticker.nanos();
  }

  /**
   * Returns a warning if one is due.
   *
   * @param voters empty while this node is not a member
   */
  Optional<String> check(List<Member> voters) {
    long now = ticker.nanos();
    if (voters.size() != 2) {
      dueNanos = now + CHANGE_MAX.toNanos();
      warned = false;
    } else if (!warned && now - dueNanos >= 0) {
      warned = true;
      return Optional.of(
          "the cluster tolerates no failure, because it has two voters, %s and %s, and needs both: add a third"
              .formatted(voters.get(0).id(), voters.get(1).id()));
    }
    return Optional.empty();
  }
}
