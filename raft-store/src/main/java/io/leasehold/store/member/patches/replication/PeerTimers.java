package io.leasehold.store.member.patches.replication;

import io.leasehold.store.protocol.RoundTrips;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;

/**
 * Derives the timeouts between members from the round trip to the most distant voter. Each is its
 * value on a LAN plus a number of round trips. Thread-safe.
 *
 * <p>These timeouts decide only when to retry, reconnect or campaign. Lease time, deadlines and
 * Raft's election timeout never depend on them.
 *
 * <p>Probing the leader takes at most 100 ms, probing another member 300 ms, and asking for a last
 * log entry 50 ms, each plus two round trips. Turns to campaign are 120 ms plus three round trips
 * apart. A member is unresponsive after 1 s plus four round trips.
 */
public final class PeerTimers {

  /** The fastest of this many samples counts, because load and packet loss only add time. */
  static final int SAMPLES = 9;

  private final Map<String, Deque<Duration>> samples = new HashMap<>();
  private volatile Duration roundTrip = Duration.ZERO;

  /** Records the duration of a request to a voter over an established connection. */
  public synchronized void record(String voter, Duration sample) {
    Deque<Duration> latest = samples.computeIfAbsent(voter, _ -> new ArrayDeque<>());
    latest.addLast(sample);
    if (latest.size() > SAMPLES) {
      latest.removeFirst();
    }
    update();
  }

  /** Whether there are enough samples to outweigh the slow first requests of a new JVM. */
  public synchronized boolean isMeasured(String voter) {
    Deque<Duration> latest = samples.get(voter);
    return latest != null && latest.size() == SAMPLES;
  }

  /** Forgets former voters. */
  public synchronized void retain(Collection<String> voters) {
    if (samples.keySet().retainAll(voters)) {
      update();
    }
  }

  private void update() {
    Duration longest =
        samples.values().stream()
            .map(Collections::min)
            .max(Comparator.naturalOrder())
            .orElse(Duration.ZERO);
    roundTrip = longest.compareTo(RoundTrips.LONGEST) < 0 ? longest : RoundTrips.LONGEST;
  }

  /** Returns zero until the first sample. */
  public Duration roundTrip() {
    return roundTrip;
  }

  /** The timeout for a TCP connection attempt to the leader, which may have died. */
  public Duration leaderProbe() {
    return plusRoundTrips(100, 2);
  }

  /** The timeout for a TCP connection attempt to a member that may have returned. */
  public Duration portProbe() {
    return plusRoundTrips(300, 2);
  }

  /** The timeout for fetching a follower's last log entry before a campaign. */
  public Duration lastEntryRequest() {
    return plusRoundTrips(50, 2);
  }

  /**
   * The delay between followers' turns to campaign. It must outlast the previous follower's vote
   * request, even if that follower is farther from the leader and notices its death later.
   */
  public Duration turn() {
    return plusRoundTrips(120, 3);
  }

  /** The time after which a member counts as unresponsive. Allows for TCP and TLS handshakes. */
  public Duration response() {
    return plusRoundTrips(1_000, 4);
  }

  private Duration plusRoundTrips(long millis, int roundTrips) {
    return roundTrip.multipliedBy(roundTrips).plusMillis(millis);
  }
}
