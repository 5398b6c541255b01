package io.leasehold.harness.up;

import static java.util.Comparator.comparing;
import static java.util.Objects.requireNonNullElse;

import io.leasehold.harness.wire.LeaseRow;
import java.util.List;

/**
 * The leases that the page lists: those granted last, so that whoever acquires one sees it. They
 * are few, for a page gets them several times a second, and what it does not read stays in memory.
 *
 * @param rows by name, without the leases of the partition workers
 * @param held the number of such leases, listed or not
 * @param partitions all partitions, in order
 */
record ShownLeases(List<LeaseRow> rows, int held, List<ShownPartition> partitions) {

  static final int ROWS_MAX = 100;

  static ShownLeases of(List<LeaseRow> all) {
    List<LeaseRow> listable = all.stream().filter(row -> !PartitionWorker.holds(row)).toList();
    return new ShownLeases(
        listable.stream()
            .sorted(comparing(ShownLeases::token).reversed())
            .limit(ROWS_MAX)
            .sorted(comparing(LeaseRow::name))
            .toList(),
        listable.size(),
        ShownPartition.allOf(all));
  }

  private static long token(LeaseRow row) {
    return requireNonNullElse(row.fencingToken(), 0L);
  }
}
