package io.leasehold.store;

import static java.util.Objects.requireNonNull;

import java.time.Instant;

/**
 * Identifies the data in a backup.
 *
 * @param cluster the name of the source cluster
 * @param index the last log entry in the backup
 * @param savedAt the creation time, by the clock of the node that wrote it
 */
public record BackupContents(String cluster, long index, Instant savedAt) {

  public BackupContents {
    requireNonNull(cluster, "cluster");
    requireNonNull(savedAt, "savedAt");
  }
}
