package io.leasehold.raft.internal.meters;

import static java.util.Objects.requireNonNull;

import io.leasehold.internal.provider.TimedOwner;
import io.leasehold.store.core.Event;
import io.leasehold.store.protocol.LeaseStore;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;

/**
 * Counts applied events and leader changes. Runs on the apply thread without locking or allocating.
 * Thread-safe.
 */
final class EventCounts implements LeaseStore.Watcher {

  private final Map<Kind, LongAdder> counts = new EnumMap<>(Kind.class);
  private final LongAdder leaderChanges = new LongAdder();

  EventCounts() {
    for (Kind kind : Kind.values()) {
      counts.put(kind, new LongAdder());
    }
  }

  enum Kind {
    GRANTED,
    RELEASED,
    EXPIRED,
    TAKEN_OVER,
    /** A timed lease replaced its own grant to change the expiry. */
    RESCHEDULED,
    REVOKED,
    SKIPPED,
    SESSION_OPENED,
    SESSION_ENDED;

    static Kind of(Event event) {
      return switch (event) {
        case Event.Granted _ -> GRANTED;
        case Event.Released _ -> RELEASED;
        case Event.Expired _ -> EXPIRED;
        case Event.TakenOver taken -> {
          String owner = taken.holder().owner();
          yield owner.equals(taken.by().owner()) && TimedOwner.matches(owner)
              ? RESCHEDULED
              : TAKEN_OVER;
        }
        case Event.Revoked _ -> REVOKED;
        case Event.Skipped _ -> SKIPPED;
        case Event.SessionOpened _ -> SESSION_OPENED;
        case Event.SessionEnded _ -> SESSION_ENDED;
      };
    }
  }

  @Override
  public void applied(long index, List<Event> events) {
    for (int i = 0; i < events.size(); i++) { // avoids allocating an iterator
      of(Kind.of(events.get(i))).increment();
    }
  }

  @Override
  public void replaced(long index) {
    // Events within a snapshot are not counted.
  }

  @Override
  public void leaderChanged(Optional<String> leader) {
    if (leader.isPresent()) {
      leaderChanges.increment();
    }
  }

  long count(Kind kind) {
    return of(kind).sum();
  }

  private LongAdder of(Kind kind) {
    return requireNonNull(counts.get(kind));
  }

  long leaderChanges() {
    return leaderChanges.sum();
  }
}
