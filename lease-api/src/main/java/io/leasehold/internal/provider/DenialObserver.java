package io.leasehold.internal.provider;

import io.leasehold.LeaseDeniedException;
import io.leasehold.LeaseEvent;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A recipe's observer, which a provider also notifies if the members deny its watch. That happens
 * in order with the events, and they resume if the right returns.
 *
 * @param wholeState receives, instead of {@code events}, an initial state that the provider has
 *     read at one instant. A provider may ignore it. If it is set, the initial state need not be
 *     linearizable, so exclusion must not depend on the watch
 */
public record DenialObserver(
    Consumer<LeaseEvent> events,
    Consumer<LeaseDeniedException> denials,
    @Nullable Consumer<List<LeaseEvent>> wholeState)
    implements Consumer<LeaseEvent> {

  public DenialObserver(Consumer<LeaseEvent> events, Consumer<LeaseDeniedException> denials) {
    this(events, denials, null);
  }

  @Override
  public void accept(LeaseEvent event) {
    events.accept(event);
  }
}
