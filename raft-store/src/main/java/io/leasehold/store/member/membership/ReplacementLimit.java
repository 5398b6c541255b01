package io.leasehold.store.member.membership;

import io.leasehold.store.member.storage.PeerIdentity;
import io.leasehold.time.Ticker;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.ratis.protocol.RaftPeerId;

/**
 * Limits automatic replacements to one an hour per member. Thread-safe.
 *
 * <p>Members exchange the ages of their records with every poll, so the limit survives leader
 * changes and rolling restarts without stored state or wall clocks. A record names the peer id that
 * was to be replaced, and counts only once that id has left the configuration. A failed attempt
 * therefore does not delay the next.
 */
public final class ReplacementLimit {

  static final Duration INTERVAL = Duration.ofHours(1);

  /**
   * The margin by which a relayed record of the same peer must be newer to be adopted. It seems
   * newer by its transit time, which must not prolong the limit.
   */
  private static final Duration TRANSIT_MAX = Duration.ofSeconds(2);

  private final Ticker ticker;
  private final Predicate<String> isMember;

  /** The latest replacement attempt for each member name. */
  private final Map<String, Attempt> attempts = new HashMap<>();

  private record Attempt(String former, long nanos) {}

  /**
   * @param isMember whether a name is a member's; reports of other names are ignored
   */
  ReplacementLimit(Ticker ticker, Predicate<String> isMember) {
    this.ticker = ticker;
    this.isMember = isMember;
  }

  /** Records that the replacement of a peer starts now. */
  synchronized void starting(RaftPeerId former) {
    attempts.put(PeerIdentity.nameOf(former), new Attempt(former.toString(), ticker.nanos()));
  }

  /** Returns how long a configured peer may not be replaced; empty if it may be. */
  synchronized Optional<Duration> remaining(RaftPeerId configured) {
    return Optional.ofNullable(attempts.get(PeerIdentity.nameOf(configured)))
        .filter(attempt -> !attempt.former().equals(configured.toString()) && !isExpired(attempt))
        .map(attempt -> INTERVAL.minus(age(attempt)));
  }

  /** Returns the ages of the last hour's records, by former peer id. */
  public synchronized Map<String, Duration> ages() {
    attempts.values().removeIf(this::isExpired);
    Map<String, Duration> ages = new HashMap<>();
    attempts.values().forEach(attempt -> ages.put(attempt.former(), age(attempt)));
    return ages;
  }

  /** Adopts another node's {@link #ages} where they are newer. */
  public synchronized void merge(Map<String, Duration> ages) {
    ages.forEach((former, age) -> {
      String name = PeerIdentity.of(former).name();
      if (isMember.test(name) && !age.isNegative() && age.compareTo(INTERVAL) < 0) {
        attempts.merge(
            name, new Attempt(former, ticker.nanos() - age.toNanos()), ReplacementLimit::newer);
      }
    });
  }

  private static Attempt newer(Attempt known, Attempt reported) {
    long margin = known.former().equals(reported.former()) ? TRANSIT_MAX.toNanos() : 0;
    return reported.nanos() - known.nanos() > margin ? reported : known;
  }

  private boolean isExpired(Attempt attempt) {
    return age(attempt).compareTo(INTERVAL) >= 0;
  }

  private Duration age(Attempt attempt) {
    return Duration.ofNanos(ticker.nanos() - attempt.nanos());
  }
}
