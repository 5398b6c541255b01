package io.leasehold.harness.check;

import io.leasehold.harness.check.history.HistoryEvent;
import io.leasehold.harness.check.history.UnreadableHistoryException;
import java.util.function.Consumer;

/** The raw events of a history, which are read again on demand instead of kept in memory. */
@FunctionalInterface
interface EventSource {

  /** Passes on each event, in recorded order. */
  void forEach(Consumer<HistoryEvent> action) throws UnreadableHistoryException;
}
