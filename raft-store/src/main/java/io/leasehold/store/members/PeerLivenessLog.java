package io.leasehold.store.members;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/**
 * What a leader has to tell of members that fall silent and answer again, each time once. Confined
 * to the thread that asks.
 */
final class PeerLivenessLog {

  /** Longer than a pause that nobody needs to hear of. */
  static final Duration SILENT = Duration.ofSeconds(3);

  private final PauseDetector pauses;
  private final TreeSet<String> silent = new TreeSet<>();

  PeerLivenessLog(PauseDetector pauses) {
    this.pauses = pauses;
  }

  /**
   * Something that has changed.
   *
   * @param text a sentence without an end
   * @param isGood whether nothing is to be done
   */
  record Item(String text, boolean isGood) {}

  /**
   * Returns what is new since the last time.
   *
   * @param lead what this node knows of the others; empty if it does not lead
   */
  List<Item> since(Optional<LeaderView> lead) {
    if (lead.isEmpty()) {
      silent.clear();
      return List.of();
    }
    if (pauses.lasts().compareTo(SILENT) < 0) {
      return List.of(); // Nobody is heard by who stood still.
    }
    List<String> members = lead.get().followers().stream().map(LeaderView.Follower::id).toList();
    List<String> now = lead.get().silentFor(SILENT);
    List<Item> news = new ArrayList<>();
    silent.removeIf(
        member -> {
          if (!members.contains(member)) {
            return true;
          } else if (now.contains(member)) {
            return false;
          }
          news.add(new Item(member + " is responding again", true));
          return true;
        });
    for (String member : now) {
      if (silent.add(member)) {
        news.add(
            new Item(
                member
                    + " does not respond: check that it is running and reachable; the cluster stays available while it has a majority",
                false));
      }
    }
    return news;
  }
}
