package io.leasehold.internal.provider;

import io.leasehold.LeaseDeniedException;
import io.leasehold.LeaseEvent;
import java.util.function.Consumer;

/**
 * A recipe's observer, which a provider also notifies if the members deny its watch. That happens
 * in order with the events, and they resume if the right returns.
 */
public record DenialObserver(Consumer<LeaseEvent> events, Consumer<LeaseDeniedException> denials)
    implements Consumer<LeaseEvent> {

  @Override
  public void accept(LeaseEvent event) {
    events.accept(event);
  }
}
