package io.leasehold.store.member.storage.table;

import io.leasehold.store.core.HeldLease;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reads lease rows, and skips the database for most names that have no row. Not thread-safe.
 *
 * <p>A counter per hash bucket tracks the stored names, as in a counting Bloom filter. A zero
 * proves absence, so every write of a lease row must be {@linkplain #added recorded}. A full
 * counter never falls again. With many more leases than buckets, nearly every name is read.
 */
final class StoredNames {

  /** The filter is built after this many reads of absent rows, so a start does not wait for it. */
  static final int MISSES_BEFORE_FILTER = 1_000;

  /**
   * Building the filter blocks the apply thread for a scan, which also steps over deleted rows. A
   * table that has been larger than this since it was opened therefore gets no filter.
   */
  static final int LEASES_SCANNED_MAX = 20_000;

  private static final int BUCKET_BITS = 17;

  private final Rows rows;
  private byte @Nullable [] counters;
  private long misses;
  private int mostLeases;

  StoredNames(Rows rows) {
    this.rows = rows;
  }

  Optional<HeldLease> read(String name) {
    if (counters != null && counters[bucket(name)] == 0) {
      return Optional.empty();
    }
    Optional<HeldLease> lease = rows.lease(name);
    misses += lease.isEmpty() ? 1 : 0;
    return lease;
  }

  /** Records the table's current size, and returns whether the filter should be built. */
  boolean isFilterDue(int leases) {
    mostLeases = Math.max(mostLeases, leases);
    return counters == null && misses >= MISSES_BEFORE_FILTER && mostLeases <= LEASES_SCANNED_MAX;
  }

  /** Builds the filter. The database must contain all recorded writes. */
  void buildFilter() {
    byte[] built = new byte[1 << BUCKET_BITS];
    rows.leaseNames(name -> count(built, name, 1));
    counters = built;
  }

  void added(String name) {
    if (counters != null) {
      count(counters, name, 1);
    }
  }

  void removed(String name) {
    if (counters != null) {
      count(counters, name, -1);
    }
  }

  private static void count(byte[] counters, String name, int change) {
    int bucket = bucket(name);
    if (counters[bucket] != Byte.MAX_VALUE) {
      counters[bucket] = (byte) (counters[bucket] + change);
    }
  }

  /** Fibonacci hashing, which spreads names that differ only in a trailing number. */
  private static int bucket(String name) {
    return (name.hashCode() * 0x9E3779B9) >>> (Integer.SIZE - BUCKET_BITS);
  }
}
