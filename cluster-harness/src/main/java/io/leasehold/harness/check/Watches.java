package io.leasehold.harness.check;

import io.leasehold.LeaseEvent.Kind;
import io.leasehold.harness.check.History.NodeRun;
import io.leasehold.harness.check.history.HistoryEvent.Watched;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The events of all watches, which are the checker's account of what the store did. A watch that
 * restarts skips events, and then reports {@code CURRENT} or {@code FREE}. The events between two
 * restarts are a {@link Segment}, which has no gaps. Immutable.
 *
 * <p>Only those two events reveal a restart. A restart while no recorded lease is held could
 * therefore raise a false alarm of S13.
 */
final class Watches {

  /**
   * One watch's events between two restarts.
   *
   * @param byLease each lease's events in order. A lease is covered from its first event, because a
   *     watch reads the initial state in pages
   * @param lastToken the greatest token whose grant the segment reports, of any lease
   */
  record Segment(Map<String, List<Watched>> byLease, long lastToken) {

    static Segment of(List<Watched> events) {
      Map<String, List<Watched>> byLease = new HashMap<>();
      long lastToken = 0;
      for (Watched event : events) {
        if (event.kind() != Kind.FREE) {
          byLease.computeIfAbsent(event.lease(), _ -> new ArrayList<>()).add(event);
        }
        lastToken = event.kind() == Kind.GRANTED ? Math.max(lastToken, event.token()) : lastToken;
      }
      return new Segment(byLease, lastToken);
    }

    List<Watched> eventsOf(String lease) {
      return byLease.getOrDefault(lease, List.of());
    }
  }

  private final List<Watched> events;
  private final List<Segment> segments = new ArrayList<>();

  /** Takes the events in time order. */
  Watches(List<Watched> events) {
    this.events = List.copyOf(events);
    Map<NodeRun, List<Watched>> open = new HashMap<>();
    for (Watched event : events) {
      List<Watched> segment =
          open.computeIfAbsent(new NodeRun(event.node(), event.run()), _ -> new ArrayList<>());
      if (!segment.isEmpty() && (event.kind() == Kind.CURRENT || event.kind() == Kind.FREE)) {
        // This may be the next restart, even directly after another.
        segments.add(Segment.of(segment));
        segment.clear();
      }
      segment.add(event);
    }
    open.values().forEach(segment -> segments.add(Segment.of(segment)));
  }

  /** All events, in time order. */
  List<Watched> events() {
    return events;
  }

  /** The segments that cover a lease. */
  List<Segment> segmentsOf(String lease) {
    return segments.stream().filter(segment -> segment.byLease().containsKey(lease)).toList();
  }

  /** Whether the event reports that a grant has left the store. */
  static boolean isEnding(Watched event) {
    return event.kind() == Kind.RELEASED
        || event.kind() == Kind.EXPIRED
        || event.kind() == Kind.TAKEN_OVER;
  }
}
