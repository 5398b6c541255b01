package io.leasehold.server.http;

import io.leasehold.Subscription;
import io.leasehold.store.member.port.admission.Capacity;
import io.leasehold.store.member.port.admission.Rights;
import java.util.HashMap;
import java.util.Map;

/**
 * Limits requests that can occupy a connection indefinitely, with the reserves of a {@link
 * Capacity}. Confined to the event loop.
 */
final class LongRequestLimit {

  private final int limit;
  private final String plural;
  private final Map<String, Integer> byIdentity = new HashMap<>();
  private int total;

  LongRequestLimit(int limit, String plural) {
    this.limit = limit;
    this.plural = plural;
  }

  /** Returns a place, to be closed once, or throws a {@link Refusal}. */
  Subscription take(Exchange exchange) {
    Rights caller = exchange.caller().rights();
    int own = byIdentity.getOrDefault(caller.identity(), 0);
    if (new Capacity(limit, total).room(caller, own) <= 0) {
      throw exchange.overLimit(
          "this node serves at most %s %s at a time over HTTP; use another node, or retry later"
              .formatted(limit, plural));
    }
    add(caller.identity(), 1);
    return () -> add(caller.identity(), -1);
  }

  private void add(String identity, int places) {
    total += places;
    byIdentity.merge(identity, places, Integer::sum);
    byIdentity.remove(identity, 0);
  }
}
