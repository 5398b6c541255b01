package io.leasehold.store.member.storage.table;

import java.nio.file.Path;
import java.util.LongSummaryStatistics;

/** Scans a closed table for TTLs, in constant memory. */
public final class TtlScan {

  private TtlScan() {}

  /** Returns the longest TTL of any holder or waiter, or 0 if there is none. */
  public static long longestNanos(Path table) {
    LongSummaryStatistics ttls = new LongSummaryStatistics();
    try (Database database = Database.openCopy(table)) {
      new Rows(database, database.latest())
          .leases(lease -> {
            ttls.accept(lease.ttlNanos());
            lease.queue().forEach(waiter -> ttls.accept(waiter.ttlNanos()));
            return true;
          });
    }
    return Math.max(0, ttls.getMax());
  }
}
