package io.leasehold.store;

import static java.util.Objects.requireNonNull;

import io.leasehold.internal.text.DurationFormat;
import io.leasehold.store.member.StoreNode;
import java.time.Duration;
import java.util.List;

/**
 * The result of {@link StoreNode#recover}.
 *
 * @param cluster the name of the old cluster; empty if the survivor has lost its {@code
 *     node.properties}
 * @param index the last recovered log entry
 * @param leases the number of recovered leases
 * @param longestTtl the longest TTL found in the data, apart from the claims of scheduled jobs. By
 *     default, the new cluster waits that long; missing leases may have a longer one
 * @param warnings the damaged or missing parts of the survivor's data directory; empty if none
 */
public record RecoveryReport(
    String cluster, long index, long leases, Duration longestTtl, List<String> warnings) {

  public RecoveryReport {
    requireNonNull(cluster, "cluster");
    requireNonNull(longestTtl, "longestTtl");
    warnings = List.copyOf(warnings);
  }

  /** Tells the operator which changes may be missing, and how long their holders may work. */
  public String advice() {
    return "Grants and releases after index "
        + index
        + " may be missing, and the last entries may never have been committed."
        + " Keep every node of "
        + (cluster.isEmpty() ? "the old cluster" : "cluster " + cluster)
        + " stopped. Its holders may work for the longest TTL that your applications use"
        + (longestTtl.isZero() ? "" : " (at least " + DurationFormat.roundedUp(longestTtl) + ")")
        + ", so the new cluster must wait that long.";
  }
}
