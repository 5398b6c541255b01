package io.leasehold.store.core;

import org.jspecify.annotations.Nullable;

/**
 * A unique 128-bit session id. The process that opens the session draws it at random, or derives it
 * from a random secret.
 */
public record SessionId(long high, long low) implements Comparable<SessionId> {

  @Override
  public int compareTo(SessionId other) {
    int byHigh = Long.compareUnsigned(high, other.high);
    return byHigh != 0 ? byHigh : Long.compareUnsigned(low, other.low);
  }

  // equals and hashCode are explicit because a record's generated methods are linked on first use,
  // and are slow until they are JIT-compiled.

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof SessionId id && high == id.high && low == id.low;
  }

  @Override
  public int hashCode() {
    return 31 * Long.hashCode(high) + Long.hashCode(low);
  }

  @Override
  public String toString() {
    return "%016x%016x".formatted(high, low);
  }
}
