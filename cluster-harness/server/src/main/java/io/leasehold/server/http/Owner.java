package io.leasehold.server.http;

import io.leasehold.LeaseLimits;
import java.util.Optional;

/**
 * The ordering key of the acquires and releases of a lease that the node renews. They take effect
 * in the order of their arrival, because every place in which they wait keeps that order:
 *
 * <ol>
 *   <li>{@link RequestScheduler} serves them in order.
 *   <li>{@link HttpAdmission} starts the acquires in order. A release does not wait there, but
 *       cancels those that do.
 *   <li>The {@link io.leasehold.Lease} applies its calls in order.
 * </ol>
 *
 * @param identity keeps one identity from delaying or cancelling the requests of another
 */
record Owner(Optional<String> identity, String lease, String name) {

  /**
   * Returns empty if the caller renews, since each such acquire is a separate holder, or if the
   * lease name or the owner is invalid.
   */
  static Optional<Owner> of(Optional<String> identity, String lease, RequestFields fields) {
    String name = fields.text("owner", "");
    return fields.text("renewal", "node").equals("node")
            && LeaseLimits.faultInName(lease).isEmpty()
            && LeaseLimits.faultInOwner(name).isEmpty()
        ? Optional.of(new Owner(identity, lease, name))
        : Optional.empty();
  }
}
