package io.leasehold.store.config;

import io.leasehold.store.member.port.admission.Capacity;
import java.util.Locale;

/** A resource that is counted per identity. */
public enum Resource {
  /** Connections to one member, without standbys. */
  CONNECTIONS,
  /** Sessions in the cluster. */
  SESSIONS,
  /** Leases held in the cluster. Queue positions do not count. */
  LEASES,
  /** Watched names and prefixes on one member. */
  WATCHES;

  private final String label = name().toLowerCase(Locale.ROOT);

  /** Returns the spelling in settings, tags and messages. */
  public String label() {
    return label;
  }

  /** Returns the remedy for a full {@link Capacity}. */
  public String remedy() {
    return this == CONNECTIONS
        ? "close unused clients, raise client-max-connections, or cap the identity with client-quotas"
        : "release or revoke unused leases, and cap the identity with client-quotas";
  }
}
