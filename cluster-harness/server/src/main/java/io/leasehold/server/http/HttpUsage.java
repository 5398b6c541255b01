package io.leasehold.server.http;

import io.leasehold.Subscription;
import io.leasehold.store.config.Resource;
import io.leasehold.store.member.port.admission.Accounts;
import io.netty.channel.Channel;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Charges callers that have an identity to the member's {@link Accounts}. Throws a {@link Refusal}
 * beyond a limit. Each returned subscription must be closed once. Confined to the event loop.
 */
final class HttpUsage {

  private static final List<Resource> OF_HOLD = List.of(Resource.SESSIONS, Resource.LEASES);

  private final Accounts accounts;

  /** A proxy's connection counts for the identity that has used it last. */
  private final Map<Channel, String> connections = new HashMap<>();

  HttpUsage(Accounts accounts) {
    this.accounts = accounts;
  }

  /** Counts a watch, or a lease in the node's own session. */
  Subscription take(Exchange exchange, Resource resource) {
    String identity = exchange.caller().identity().orElse(null);
    if (identity == null) {
      return () -> {};
    }
    require(exchange, resource);
    accounts.add(identity, resource, 1);
    return () -> accounts.add(identity, resource, -1);
  }

  /** Reserves a hold's session and lease, which the accounts later count from the log. */
  Subscription reserveHold(Exchange exchange, boolean reclaims) {
    String identity = exchange.caller().identity().orElse(null);
    if (identity == null) {
      return () -> {};
    }
    for (Resource resource : OF_HOLD) {
      // A restarted holder must be able to replace its own lease at the limit.
      if (!reclaims || accounts.room(exchange.caller().rights(), resource) < 0) {
        require(exchange, resource);
      }
    }
    OF_HOLD.forEach(resource -> accounts.addPending(identity, resource, 1));
    return () -> OF_HOLD.forEach(resource -> accounts.addPending(identity, resource, -1));
  }

  /** Whether the caller can acquire again while its last hold's session is still open. */
  boolean hasSpareSession(Exchange exchange) {
    return exchange.caller().identity().isEmpty()
        || accounts.room(exchange.caller().rights(), Resource.SESSIONS) > 0;
  }

  /** Counts a request's connection until it closes, or returns why it does not fit. Idempotent. */
  Optional<String> connect(Exchange exchange) {
    String identity = exchange.caller().identity().orElse(null);
    Channel connection = exchange.connection();
    if (identity == null || identity.equals(connections.get(connection))) {
      return Optional.empty();
    }
    Optional<String> rejection = accounts.check(exchange.caller().rights(), Resource.CONNECTIONS);
    if (rejection.isEmpty()) {
      boolean wasCounted = disconnect(connection);
      connections.put(connection, identity);
      accounts.add(identity, Resource.CONNECTIONS, 1);
      if (!wasCounted) {
        connection.closeFuture().addListener(_ -> disconnect(connection));
      }
    }
    return rejection;
  }

  private boolean disconnect(Channel connection) {
    String identity = connections.remove(connection);
    if (identity != null) {
      accounts.add(identity, Resource.CONNECTIONS, -1);
    }
    return identity != null;
  }

  private void require(Exchange exchange, Resource resource) {
    Optional<String> rejection = accounts.check(exchange.caller().rights(), resource);
    if (rejection.isPresent()) {
      throw exchange.overLimit(rejection.get());
    }
  }
}
