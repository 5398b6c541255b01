package io.leasehold.store.config;

import io.leasehold.internal.text.Quoted;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;

/**
 * The setting {@code client-quotas}. Immutable.
 *
 * @param limits by {@code ID.RESOURCE}; the identity {@code *} stands for each one without a rule
 *     of its own
 */
public record Quotas(Map<String, Integer> limits) {

  public static final Quotas NONE = new Quotas(Map.of());

  /**
   * Validates the rules.
   *
   * @throws IllegalArgumentException if a key is malformed, or a limit is not positive
   */
  public Quotas {
    limits = Collections.unmodifiableMap(new TreeMap<>(limits));
    limits.forEach(Quotas::check);
  }

  private static void check(String key, int limit) {
    if (!key.matches("([*]|[A-Za-z0-9._-]{1,64})[.](connections|sessions|leases|watches)")) {
      throw new IllegalArgumentException(
          "the quota %s lacks an identity or a resource; write ID.connections, ID.sessions, ID.leases or ID.watches"
              .formatted(Quoted.text(key)));
    }
    if (limit < 1) {
      throw new IllegalArgumentException(
          "the quota %s must be at least 1: %s".formatted(key, limit));
    }
  }

  /** Parses the notation {@code billing.sessions=5000, *.connections=500}. */
  public static Quotas parse(String text) {
    Map<String, Integer> limits = new HashMap<>();
    for (String rule : text.split("[,\\r\\n]", -1)) {
      if (rule.isBlank()) {
        continue;
      }
      String[] sides = rule.split("=", 2);
      if (sides.length < 2 || !sides[1].strip().matches("[0-9]{1,9}")) {
        throw new IllegalArgumentException(
            "the quota %s is malformed; write ID.RESOURCE=N, such as billing.sessions=5000"
                .formatted(Quoted.text(rule)));
      }
      if (limits.put(sides[0].strip(), Integer.valueOf(sides[1].strip())) != null) {
        throw new IllegalArgumentException(
            "the quota %s is given twice; remove one".formatted(Quoted.text(sides[0].strip())));
      }
    }
    return new Quotas(limits);
  }

  /** Returns an identity's quota, if it has one. */
  public OptionalInt of(String identity, Resource resource) {
    if (limits.isEmpty()) {
      return OptionalInt.empty();
    }
    Integer own = limits.get(identity + "." + resource.label());
    Integer limit = own != null ? own : limits.get("*." + resource.label());
    return limit == null ? OptionalInt.empty() : OptionalInt.of(limit);
  }
}
