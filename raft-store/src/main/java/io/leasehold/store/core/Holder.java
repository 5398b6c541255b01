package io.leasehold.store.core;

import static java.util.Objects.requireNonNull;

/**
 * Identifies a holder or waiter. The same owner in two sessions is two holders.
 *
 * @param node the node's display name
 * @param owner the owner name chosen by the application
 */
public record Holder(SessionId session, String node, String owner) {

  public Holder {
    requireNonNull(session, "session");
    requireNonNull(node, "node");
    requireNonNull(owner, "owner");
  }
}
