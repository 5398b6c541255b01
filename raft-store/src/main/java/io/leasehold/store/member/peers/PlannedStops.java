package io.leasehold.store.member.peers;

import io.leasehold.time.Ticker;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.protocol.RaftPeerId;

/**
 * The members that have announced a graceful shutdown, and whose silence is therefore expected for
 * a while. This affects only the log. Thread-safe.
 *
 * <p>A graceful stop counts as a crash if the leader misses its announcement, because the leader
 * was down or unreachable, or the member's close timeout is zero. A crash in the first seconds
 * after a restart can be reported as late as a minute after the preceding stop.
 */
public final class PlannedStops {

  /** How long a member may take to restart. */
  static final Duration RESTART_MAX = Duration.ofMinutes(1);

  private final Ticker ticker;
  private final Map<RaftPeerId, Stop> stops = new ConcurrentHashMap<>();

  /**
   * One announcement.
   *
   * @param run the run that has ended
   * @param untilNanos the end of the expected silence
   */
  private record Stop(long run, long untilNanos) {}

  public PlannedStops(Ticker ticker) {
    this.ticker = ticker;
  }

  public void announced(PeerInfo member) {
    stops.put(member.peer(), new Stop(member.run().id(), ticker.nanos() + RESTART_MAX.toNanos()));
  }

  /**
   * Ends a stop once a later run of the member serves. The leader's view of it may be slightly
   * older, so the stop lasts for as long as any other unreported silence.
   */
  public void heard(PeerInfo member) {
    if (member.condition().problem().isPresent()) {
      return;
    }
    long soon = ticker.nanos() + PeerLivenessLog.SILENT.toNanos();
    stops.computeIfPresent(
        member.peer(),
        (_, stop) ->
            stop.run() == member.run().id() || stop.untilNanos() - soon <= 0
                ? stop
                : new Stop(stop.run(), soon));
  }

  public boolean isRestarting(RaftPeerId member) {
    Stop stop = stops.get(member);
    return stop != null && ticker.nanos() - stop.untilNanos() < 0;
  }

  /** Forgets former members. */
  public void retain(Collection<RaftPeerId> members) {
    stops.keySet().retainAll(members);
  }
}
