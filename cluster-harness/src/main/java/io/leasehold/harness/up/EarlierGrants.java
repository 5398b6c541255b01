package io.leasehold.harness.up;

import io.leasehold.server.wire.EventView;
import io.leasehold.server.wire.LeaseRow;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes the grants of a node's earlier processes. The store names only the node, but tokens
 * increase, so the last token before a process started separates them. Confined to the event loop.
 */
final class EarlierGrants {

  private final Map<String, Long> lastTokens = new HashMap<>();
  private long lastToken;

  /**
   * @param stored the leases at the start, which a data directory may have kept from an earlier run
   */
  EarlierGrants(List<String> nodes, List<LeaseRow> stored) {
    lastToken = stored.stream().mapToLong(ShownLeases::token).max().orElse(0);
    nodes.forEach(this::onStart);
  }

  void onEvent(EventView event) {
    onToken(event.fencingToken());
  }

  void onToken(@Nullable Long token) {
    lastToken = Math.max(lastToken, Objects.requireNonNullElse(token, 0L));
  }

  /** Returns the greatest token seen so far. */
  long lastToken() {
    return lastToken;
  }

  /** Records that a node has a new process, which does not serve yet. */
  void onStart(String node) {
    lastTokens.put(node, lastToken);
  }

  boolean includes(LeaseRow lease) {
    return lease.holder() != null
        && ShownLeases.token(lease) <= lastTokens.getOrDefault(lease.holder().node(), 0L);
  }

  /** Returns the last token that was granted before each node's current process started. */
  Map<String, Long> lastTokens() {
    return Map.copyOf(lastTokens);
  }
}
