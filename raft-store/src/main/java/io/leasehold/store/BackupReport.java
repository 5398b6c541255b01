package io.leasehold.store;

import static java.util.Objects.requireNonNull;

import io.leasehold.store.directory.BackupFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * Describes the contents and completeness of a backup.
 *
 * @param index the last log entry in the backup
 * @param leases the number of held leases
 * @param majorityConfirmed whether a majority confirmed that the backup has everything acknowledged
 *     before it was requested. Otherwise it has one member's table and log, which may lack
 *     acknowledged changes and include uncommitted ones
 * @param longestTtl the longest TTL found in the data; missing leases may have a longer one
 */
public record BackupReport(
    long index, long leases, boolean majorityConfirmed, Duration longestTtl) {

  public BackupReport {
    requireNonNull(longestTtl, "longestTtl");
  }

  /**
   * Reads the report stored in a backup file.
   *
   * @return empty if the version that wrote the file stored no report
   * @throws UncheckedIOException if the file is unreadable or is not a backup
   */
  public static Optional<BackupReport> read(Path backup) {
    try {
      return new BackupFile(backup)
          .summary()
          .map(
              stored ->
                  new BackupReport(
                      stored.index(),
                      stored.leases(),
                      stored.majorityConfirmed(),
                      stored.longestTtl()));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read backup " + backup + ": " + e.getMessage(), e);
    }
  }
}
