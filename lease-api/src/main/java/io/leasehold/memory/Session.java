package io.leasehold.memory;

/** The store's record of one client incarnation. Guarded by the store's lock. */
final class Session {

  private final LeaseClient client;
  private final long ordinal;
  private long renewedNanos;

  Session(LeaseClient client, long ordinal, long renewedNanos) {
    this.client = client;
    this.ordinal = ordinal;
    this.renewedNanos = renewedNanos;
  }

  LeaseClient client() {
    return client;
  }

  boolean isOlderThan(Session other) {
    return ordinal < other.ordinal;
  }

  void renew(long nowNanos) {
    renewedNanos = nowNanos;
  }

  long expiryNanos(long ttlNanos) {
    return renewedNanos + ttlNanos;
  }
}
