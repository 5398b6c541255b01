package io.leasehold.harness.up;

import io.leasehold.harness.up.ClusterView.HistoryEntry;
import io.leasehold.harness.wire.EventText;
import io.leasehold.harness.wire.EventView;
import io.leasehold.text.Quoted;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * The most recent events. Every node reports each change as it applies it, and only the first
 * report is kept. Confined to the event loop.
 */
final class History {

  static final int KEPT_MAX = 300;
  private static final int KNOWN_MAX = 10_000;

  private final LongSupplier wallMillis;
  private final Deque<HistoryEntry> kept = new ArrayDeque<>();
  private final Set<List<Object>> known = new LinkedHashSet<>();
  private long last;
  private long changes;

  History(LongSupplier wallMillis) {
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
        add("lost", EventText.of(event));
        yield true;
      }
      case "leader" -> leader(source, event);
      default -> change(event);
    };
  }

  private boolean leader(String source, EventView event) {
    if (event.leader() == null) {
      add("no-leader", source + " has no leader");
      return true;
    }
    boolean isNew =
        isNew(List.of("leader", event.leader(), event.term() == null ? 0 : event.term()));
    if (isNew) {
      add("leader", EventText.of(event));
    }
    return isNew;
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
      add(event.event(), EventText.of(event));
    } else if (PartitionWorker.isRegistration(event.name())) {
      String workers = " the workers of " + Quoted.text(PartitionWorker.NAME);
      if (event.event().equals("granted")) {
        add("joined", event.node() + " joined" + workers);
      } else {
        add("left", event.node() + " left" + workers + ": lease " + event.event());
      }
    }
  }

  private boolean isNew(List<Object> key) {
    boolean isNew = known.add(key);
    if (known.size() > KNOWN_MAX) {
      known.remove(known.iterator().next());
    }
    return isNew;
  }

  /** Appends an entry without checking for duplicates. */
  void add(String kind, String text) {
    last++;
    kept.addLast(new HistoryEntry(last, wallMillis.getAsLong(), kind, text));
    if (kept.size() > KEPT_MAX) {
      kept.removeFirst();
    }
  }

  /** Returns the retained entries after the given sequence number. */
  List<HistoryEntry> after(long number) {
    return kept.stream().filter(entry -> entry.number() > number).toList();
  }

  /** Returns the number of lease changes so far. */
  long changes() {
    return changes;
  }
}
