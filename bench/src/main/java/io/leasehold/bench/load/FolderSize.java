package io.leasehold.bench.load;

import java.io.File;
import java.nio.file.Path;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The bytes in a node's folder, seen from outside. Files that snapshots share with the table count
 * for each.
 */
record FolderSize(long log, long table, long snapshots) {

  static FolderSize of(Path folder) {
    File raft = folder.resolve("raft").toFile();
    Predicate<File> isSegment = file -> file.getName().startsWith("log_");
    return new FolderSize(
        bytes(raft, isSegment),
        bytes(folder.resolve("table").toFile(), file -> true),
        bytes(raft, isSegment.negate()));
  }

  /** By {@link File}, for which what the node deletes meanwhile is empty, and no failure. */
  private static long bytes(File file, Predicate<File> counts) {
    File[] inside = file.listFiles();
    if (inside == null) {
      return counts.test(file) ? file.length() : 0;
    }
    return Stream.of(inside).mapToLong(each -> bytes(each, counts)).sum();
  }
}
