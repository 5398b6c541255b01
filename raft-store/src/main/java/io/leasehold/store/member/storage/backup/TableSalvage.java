package io.leasehold.store.member.storage.backup;

import io.leasehold.internal.platform.PlatformFiles;
import io.leasehold.store.member.storage.SnapshotFiles;
import io.leasehold.store.member.storage.table.RocksLeaseTable;
import io.leasehold.store.member.storage.table.TableException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Copies a table or snapshot that may be damaged, without changing it. */
final class TableSalvage {

  static final long UNREADABLE = -1;

  private TableSalvage() {}

  /**
   * Copies before verifying, since RocksDB writes to a directory even when opened read-only.
   *
   * @return the last entry in the copy, or {@link #UNREADABLE}, in which case no copy remains
   */
  static long copy(Path from, Path to, Consumer<String> warnings) throws IOException {
    copyFiles(from, to);
    try {
      return RocksLeaseTable.verifyCopy(to).index();
    } catch (TableException e) {
      for (String manifest : manifests(to)) {
        long index = verifyWith(manifest, to);
        if (index != UNREADABLE) {
          warnings.accept(
              "%s is unreadable through its file CURRENT, and was read through %s instead"
                  .formatted(from, manifest));
          return index;
        }
      }
      warnings.accept(from + " is unreadable and was skipped: " + e.getMessage());
      PlatformFiles.CURRENT.deleteTree(to);
      return UNREADABLE;
    }
  }

  private static void copyFiles(Path from, Path to) throws IOException {
    Files.createDirectory(to);
    try (Stream<Path> files = Files.list(from)) {
      for (Path file : files.filter(TableSalvage::isTableFile).toList()) {
        Path copy = to.resolve(from.relativize(file));
        try (var in = Files.newInputStream(file)) {
          Files.copy(in, copy); // Unlike a copy by path, does not inherit read-only permissions.
        }
        PlatformFiles.CURRENT.force(copy);
      }
    }
    PlatformFiles.CURRENT.force(to);
  }

  private static boolean isTableFile(Path file) {
    return Files.isRegularFile(file) && !file.toString().endsWith(SnapshotFiles.DIGEST);
  }

  /** Returns the names of the manifests, newest first. */
  private static List<String> manifests(Path table) throws IOException {
    try (Stream<Path> files = Files.list(table)) {
      return files
          .map(file -> String.valueOf(file.getFileName()))
          .filter(name -> name.matches("MANIFEST-\\d+"))
          .sorted(
              Comparator.comparingInt(String::length)
                  .thenComparing(Comparator.naturalOrder())
                  .reversed())
          .toList();
    }
  }

  /**
   * {@code CURRENT} holds only the manifest's name. An outdated manifest is safe too: it describes
   * the table at an earlier entry, or names files that are gone.
   */
  private static long verifyWith(String manifest, Path table) throws IOException {
    PlatformFiles.CURRENT.replace(table.resolve("CURRENT"), List.of(manifest, ""));
    try {
      return RocksLeaseTable.verifyCopy(table).index();
    } catch (TableException _) {
      return UNREADABLE;
    }
  }
}
