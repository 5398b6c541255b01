package io.leasehold.server.cli;

import io.leasehold.store.BackupReport;
import io.leasehold.store.member.storage.backup.BackupFile;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Describes a backup file to the operator. */
record BackupText(Optional<BackupReport> report) {

  static BackupText of(Path file) {
    try {
      return new BackupText(BackupFile.report(file));
    } catch (UncheckedIOException e) {
      throw new CommandFailedException(String.valueOf(e.getMessage()));
    }
  }

  boolean isConfirmed() {
    return report.filter(BackupReport::majorityConfirmed).isPresent();
  }

  List<String> summary() {
    String confirmation = confirmation(report.map(BackupReport::majorityConfirmed));
    return report
        .map(known -> "Leases: %s, index: %s".formatted(known.leases(), known.index()))
        .map(counts -> List.of(counts, confirmation))
        .orElse(List.of(confirmation));
  }

  static String confirmation(Optional<Boolean> majorityConfirmed) {
    if (majorityConfirmed.isEmpty()) {
      return "Warning: an older version wrote this backup and did not record whether a majority confirmed it.";
    }
    return majorityConfirmed.get()
        ? "A majority confirmed this backup."
        : "Warning: no majority confirmed this backup. It has one node's table and log, and may"
            + " lack acknowledged changes or include uncommitted ones.";
  }
}
