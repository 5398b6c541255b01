package io.leasehold.store.member.peers;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Predicate;

/** Produces one message each time a follower becomes unresponsive or recovers. Not thread-safe. */
public final class PeerLivenessLog {

  /** Shorter interruptions are not reported. */
  static final Duration SILENT = Duration.ofSeconds(3);

  private final PauseDetector pauses;
  private final Predicate<String> isRestarting;
  private final TreeSet<String> silent = new TreeSet<>();

  /**
   * @param isRestarting whether a member's silence is expected, and not reported yet
   */
  public PeerLivenessLog(PauseDetector pauses, Predicate<String> isRestarting) {
    this.isRestarting = isRestarting;
    this.pauses = pauses;
  }

  /** A log message; {@code isGood} marks a recovery. */
  public record Item(String text, boolean isGood) {}

  /**
   * Returns the changes since the last call.
   *
   * @param lead empty unless this node is the leader
   */
  public List<Item> since(Optional<LeaderView> lead) {
    if (lead.isEmpty()) {
      silent.clear();
      return List.of();
    }
    if (pauses.lasts().compareTo(SILENT) < 0) {
      return List.of(); // This node was paused itself.
    }
    List<String> members = lead.get().followers().stream().map(LeaderView.Follower::id).toList();
    List<String> now = lead.get().silentFor(SILENT);
    List<Item> news = new ArrayList<>();
    silent.removeIf(member -> {
      if (!members.contains(member)) {
        return true;
      } else if (now.contains(member)) {
        return false;
      }
      news.add(new Item(member + " is responding again", true));
      return true;
    });
    for (String member : now) {
      if (!isRestarting.test(member) && silent.add(member)) {
        news.add(
            new Item(
                member
                    + " does not respond: check that it is running and reachable; the cluster stays available while it has a majority",
                false));
      }
    }
    return List.copyOf(news);
  }
}
