package io.leasehold.harness.check;

import io.leasehold.harness.check.history.HistoryEvent;
import io.leasehold.harness.check.history.HistoryEvent.Fault;
import io.leasehold.harness.check.history.HistoryEvent.Invoke;
import io.leasehold.harness.check.history.HistoryEvent.Life;
import io.leasehold.harness.check.history.HistoryEvent.Mark;
import io.leasehold.harness.check.history.HistoryEvent.Return;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Collects the events of some {@linkplain Subjects subjects} in a period, with the calls that were
 * pending at its start and all faults, life-cycle events and marks up to its end. Not thread-safe.
 */
final class Selection {

  /** Bounds the memory. So many recorded events are far too large for an {@link Excerpt}. */
  private static final int EVENTS_MAX = 50_000;

  /** Some subjects, and their description. */
  record Scope(String name, Predicate<String> includes) {}

  private final Scope scope;
  private final long from;
  private final long to;
  private final boolean wholeRun;
  private final Set<Long> calls = new HashSet<>();
  private final List<HistoryEvent> events = new ArrayList<>();

  Selection(History history, Scope scope, long from, long to) {
    this.scope = scope;
    this.from = Math.max(0, from);
    this.to = Math.min(to, history.endedAt());
    this.wholeRun = from <= 0 && to >= history.endedAt();
    history.leases().stream()
        .filter(lease -> scope.includes().test(lease.name()))
        .flatMap(lease -> lease.calls().stream())
        .filter(call -> call.invokedAt() <= to && call.returnedAt() >= from)
        .limit(EVENTS_MAX)
        .forEach(call -> calls.add(call.id()));
  }

  /** Takes each raw event of the history. */
  void add(HistoryEvent event) {
    if (events.size() < EVENTS_MAX && event.at() <= to && includes(event)) {
      events.add(event);
    }
  }

  private boolean includes(HistoryEvent event) {
    return switch (event) {
      case Invoke invoke -> calls.contains(invoke.call());
      case Return end -> calls.contains(end.call());
      case Mark mark -> mark.what() != Mark.What.END;
      case Fault _, Life _ -> true;
      default -> {
        String subject = Subjects.of(event);
        yield event.at() >= from && (subject == null || scope.includes().test(subject));
      }
    };
  }

  /** Returns the selected events, or nothing if there are too many. */
  Optional<List<HistoryEvent>> events() {
    if (events.size() == EVENTS_MAX) {
      return Optional.empty();
    }
    List<HistoryEvent> ended = new ArrayList<>(events);
    ended.add(new Mark(to, Mark.What.END));
    return Optional.of(ended);
  }

  String description() {
    return scope.name()
        + (wholeRun ? ", for the whole run" : ", only for " + CallText.span(from, to));
  }
}
