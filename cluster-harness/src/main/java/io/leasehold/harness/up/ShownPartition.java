package io.leasehold.harness.up;

import static java.util.stream.Collectors.toMap;

import io.leasehold.server.wire.HolderView;
import io.leasehold.server.wire.LeaseRow;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The store's view of one partition.
 *
 * @param holder null if the partition is unassigned
 * @param isWorker whether the holder is a node's worker, and not a user who acquired the lease
 */
record ShownPartition(
    String lease, @Nullable HolderView holder, @Nullable Long fencingToken, boolean isWorker) {

  /** Returns every partition, in order, given all held leases. */
  static List<ShownPartition> allOf(List<LeaseRow> leases) {
    Map<String, LeaseRow> byName = leases.stream().collect(toMap(LeaseRow::name, row -> row));
    return IntStream.range(0, PartitionWorker.COUNT)
        .mapToObj(PartitionWorker::leaseOf)
        .map(name -> byName.getOrDefault(name, LeaseRow.free(name)))
        .map(row ->
            new ShownPartition(
                row.name(), row.holder(), row.fencingToken(), PartitionWorker.holds(row)))
        .toList();
  }
}
