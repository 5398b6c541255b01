package io.leasehold.store;

import static java.util.Objects.requireNonNull;

import java.time.Duration;

/**
 * Describes the contents and completeness of a backup.
 *
 * @param index the last log entry in the backup
 * @param leases the number of held leases
 * @param majorityConfirmed whether a majority confirmed that the backup has everything acknowledged
 *     before it was requested. Otherwise it has one member's table and log, which may lack
 *     acknowledged changes and include uncommitted ones
 * @param longestTtl the longest TTL found in the data, apart from the claims of scheduled jobs;
 *     missing leases may have a longer one
 */
public record BackupReport(
    long index, long leases, boolean majorityConfirmed, Duration longestTtl) {

  public BackupReport {
    requireNonNull(longestTtl, "longestTtl");
  }
}
