package io.leasehold.harness.up;

import io.leasehold.harness.up.ClusterView.HistoryEntry;
import io.leasehold.internal.text.Quoted;
import io.leasehold.server.wire.EventText;
import io.leasehold.server.wire.EventView;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The most recent events. Every node reports each change as it applies it, and only the first
 * report is kept. The load generator's events have a limit of their own, so that they displace no
 * others. Confined to the event loop.
 */
final class History {

  static final int KEPT_MAX = 300;
  private static final int KNOWN_MAX = 10_000;

  private final LongSupplier wallMillis;
  private final Predicate<String> isDown;
  private final Deque<HistoryEntry> ofLoad = new ArrayDeque<>();
  private final Deque<HistoryEntry> others = new ArrayDeque<>();
  private final Set<List<Object>> known = new LinkedHashSet<>();
  private final Set<String> leaderless = new HashSet<>();
  private long last;
  private long changes;

  /**
   * @param isDown whether a node's process has exited
   */
  History(LongSupplier wallMillis, Predicate<String> isDown) {
    this.isDown = isDown;
    this.wallMillis = wallMillis;
  }

  /**
   * Records an event unless it is a duplicate.
   *
   * @param source the node that reported the event
   * @return whether the event is new
   */
  boolean onEvent(String source, EventView event) {
    return switch (event.event()) {
      case "current", "free", "behind" -> false;
      case "lost" -> {
        add(event);
        yield true;
      }
      case "leader" -> leader(source, event);
      default -> change(event);
    };
  }

  /** A node that had no leader reports even a known one, which takes its last event back. */
  private boolean leader(String source, EventView event) {
    if (event.leader() == null) {
      leaderless.add(source);
      add("no-leader", source + " has no leader");
      return true;
    }
    boolean isNew =
        isNew(List.of("leader", event.leader(), event.term() == null ? 0 : event.term()));
    boolean hadNone = leaderless.remove(source);
    if (isNew) {
      add(event);
    } else if (hadNone) {
      add("leader", source + " has a leader again: " + event.leader());
    }
    return isNew || hadNone;
  }

  private boolean change(EventView event) {
    boolean isNew =
        isNew(
            List.of(
                event.event(),
                String.valueOf(event.name()),
                event.fencingToken() == null ? 0 : event.fencingToken()));
    if (isNew) {
      changes++;
      addChange(event);
    }
    return isNew;
  }

  /** Omits the moves of partitions, which would displace all other events. */
  private void addChange(EventView event) {
    if (!PartitionWorker.isSubjectOf(event)) {
      add(event);
    } else if (PartitionWorker.isRegistration(event.name())) {
      addRegistration(event);
    }
  }

  /** A running worker can lose its registration too, as without a quorum, and then joins again. */
  private void addRegistration(EventView event) {
    String node = String.valueOf(event.node());
    String group = Quoted.text(PartitionWorker.NAME);
    if (event.event().equals("granted")) {
      add("joined", node + " joined the workers of " + group);
    } else if (isDown.test(node)) {
      add("left", node + " left the workers of " + group + ": lease " + event.event());
    } else {
      add("unregistered", "worker " + event.owner() + " lost its registration for " + group);
    }
  }

  private boolean isNew(List<Object> key) {
    boolean isNew = known.add(key);
    if (known.size() > KNOWN_MAX) {
      known.remove(known.iterator().next());
    }
    return isNew;
  }

  private void add(EventView event) {
    add(event.event(), EventText.of(event), Load.isSubjectOf(event));
  }

  /** Appends an entry without checking for duplicates. */
  void add(String kind, String text) {
    add(kind, text, false);
  }

  private void add(String kind, String text, boolean isLoad) {
    Deque<HistoryEntry> kept = isLoad ? ofLoad : others;
    kept.addLast(new HistoryEntry(++last, wallMillis.getAsLong(), kind, text, isLoad));
    if (kept.size() > KEPT_MAX) {
      kept.removeFirst();
    }
  }

  /** Returns the retained entries after the given sequence number, in order. */
  List<HistoryEntry> after(long number) {
    return Stream.concat(others.stream(), ofLoad.stream())
        .filter(entry -> entry.number() > number)
        .sorted(Comparator.comparingLong(HistoryEntry::number))
        .toList();
  }

  /** Returns the number of lease changes so far. */
  long changes() {
    return changes;
  }
}
