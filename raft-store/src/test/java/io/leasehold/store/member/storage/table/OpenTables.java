package io.leasehold.store.member.storage.table;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Copies tables that are in use. */
public final class OpenTables {

  private OpenTables() {}

  /** Copies a table into a new directory, without its unflushed writes. */
  public static void copyAsACrashLeavesIt(Path table, Path target) throws IOException {
    Files.createDirectory(target);
    try (Stream<Path> files = Files.list(table)) {
      for (Path file : files.toList()) {
        Path copy = target.resolve(file.getFileName());
        if (file.endsWith("LOCK")) {
          Files.createFile(copy); // It is empty, and Windows cannot read it while it is locked.
        } else {
          Files.copy(file, copy);
        }
      }
    }
  }
}
