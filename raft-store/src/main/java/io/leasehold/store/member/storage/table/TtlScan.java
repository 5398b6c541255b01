package io.leasehold.store.member.storage.table;

import io.leasehold.LeaseLimits;
import io.leasehold.internal.time.Ticks;
import java.nio.file.Path;
import java.util.LongSummaryStatistics;

/** Scans a closed table for TTLs, in constant memory. */
public final class TtlScan {

  private TtlScan() {}

  /**
   * Whether a request's TTL shows how long a holder may work. The claim of a scheduled job's tick
   * does not: it only marks the tick as taken, for up to a day. Nor does a TTL that the store
   * rejects.
   */
  public static boolean counts(String name, String owner, long ttlNanos) {
    return !Ticks.isClaim(name, owner) && ttlNanos <= LeaseLimits.TTL_MAX.toNanos();
  }

  /** Returns the longest TTL that {@link #counts} of any holder or waiter, or 0. */
  public static long longestNanos(Path table) {
    LongSummaryStatistics ttls = new LongSummaryStatistics();
    try (Database database = Database.openCopy(table)) {
      new Rows(database, database.latest())
          .leases(lease -> {
            if (counts(lease.name(), lease.holder().owner(), lease.ttlNanos())) {
              ttls.accept(lease.ttlNanos());
              lease.queue().forEach(waiter -> ttls.accept(waiter.ttlNanos()));
            }
            return true;
          });
    }
    return Math.max(0, ttls.getMax());
  }
}
