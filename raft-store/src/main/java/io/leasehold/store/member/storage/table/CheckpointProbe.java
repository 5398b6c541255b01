package io.leasehold.store.member.storage.table;

import java.nio.file.Path;

/** Finds out whether RocksDB can take a checkpoint on a file system. */
public final class CheckpointProbe {

  private CheckpointProbe() {}

  /**
   * Tries it with a table of one row.
   *
   * @param scratch an existing directory, which the caller deletes
   * @throws TableException if not even the table can be written
   */
  public static boolean succeedsIn(Path scratch) {
    try (Database database = Database.open(scratch.resolve("table"))) {
      database.write(batch -> batch.put(KeyLayout.STATE, new byte[1]));
      database.flush();
      try {
        database.checkpoint(scratch.resolve("checkpoint"));
        return true;
      } catch (TableException _) {
        return false;
      }
    }
  }
}
