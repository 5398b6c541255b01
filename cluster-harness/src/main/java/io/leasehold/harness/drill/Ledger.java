package io.leasehold.harness.drill;

import io.leasehold.Lease;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** Checks each grant for mutual exclusion and token order. Thread-safe. */
final class Ledger {

  private record Grant(Lease lease, long token) {}

  private final Map<String, Grant> latest = new HashMap<>();
  private long greatestToken;
  private long grants;
  private @Nullable String violation;

  /**
   * Records a grant, unless it has already ended. Each handle must be acquired only once.
   *
   * @param floor a token that the grant must exceed, in addition to those of the same lease
   */
  synchronized void granted(Lease lease, long floor) {
    String name = lease.settings().name();
    Grant previous = latest.get(name);
    OptionalLong token = lease.fencingToken();
    if (token.isEmpty() || !lease.checkAlive()) {
      return;
    }
    long required = previous == null ? floor : Math.max(floor, previous.token());
    if (previous != null && previous.lease().checkAlive()) {
      violated(
          "lease '%s' has two holders: %s with token %s, and %s with token %s"
              .formatted(
                  name,
                  previous.lease().settings().owner(),
                  previous.token(),
                  lease.settings().owner(),
                  token.getAsLong()));
    } else if (token.getAsLong() <= required) {
      violated(
          "tokens did not grow: %s acquired lease '%s' with token %s, after token %s"
              .formatted(lease.settings().owner(), name, token.getAsLong(), required));
    }
    latest.put(name, new Grant(lease, token.getAsLong()));
    greatestToken = Math.max(greatestToken, token.getAsLong());
    grants++;
  }

  private void violated(String description) {
    if (violation == null) {
      violation = description;
    }
  }

  synchronized long greatestToken() {
    return greatestToken;
  }

  synchronized long grants() {
    return grants;
  }

  /** Throws the first violation, if there was one. */
  synchronized void check() {
    if (violation != null) {
      throw new CheckFailedException(violation);
    }
  }
}
