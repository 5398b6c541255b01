package io.leasehold.store.member.storage;

import io.leasehold.store.StoreStartException;
import io.leasehold.store.member.files.Layout;
import io.leasehold.store.member.files.Remedies;
import io.leasehold.store.member.patches.files.FlushedIndexFile;
import java.io.IOException;
import java.nio.file.AccessMode;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Lists and checks a data directory, without the lock file and hidden or system entries. */
public final class DirectoryEntries {

  /** Entries that operating systems create on a new volume. */
  private static final Set<String> OF_THE_SYSTEM =
      Set.of("lost+found", "System Volume Information", "$RECYCLE.BIN", "desktop.ini", "Thumbs.db");

  /** All that a restore or recovery writes before the identity. */
  private static final Set<String> OF_A_RESTORE = Set.of("table", "table.new");

  /** Entries that only a start creates. */
  private static final Set<String> OF_A_MEMBER =
      Set.of("raft", AppliedIndexFile.FILE, FlushedIndexFile.FILE);

  private DirectoryEntries() {}

  public static List<Path> list(Path directory) throws IOException {
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.filter(entry -> !isIgnored(entry)).sorted().toList();
    }
  }

  static boolean isIgnored(Path entry) {
    String name = String.valueOf(entry.getFileName());
    return name.equals(FolderLock.FILE) || name.startsWith(".") || OF_THE_SYSTEM.contains(name);
  }

  /** Fails if anything in a tree is inaccessible. A missing tree passes. */
  static void requireAccess(Path tree, AccessMode... modes) throws IOException {
    if (Files.notExists(tree, LinkOption.NOFOLLOW_LINKS)) {
      return;
    }
    tree.getFileSystem().provider().checkAccess(tree, modes);
    if (Files.isDirectory(tree)) {
      for (Path entry : list(tree)) {
        requireAccess(entry, modes);
      }
    }
  }

  /** Rejects a start in a directory that has no identity, unless it is empty. */
  static void requireEmptyForStart(Path root) throws IOException {
    List<String> names = names(root);
    if (!Collections.disjoint(names, OF_A_MEMBER)) {
      throw new StoreStartException(
          "data directory %s has lost its %s: %s"
              .formatted(root, Layout.IDENTITY_FILE, Remedies.LOST_STATE),
          null);
    }
    requireEmpty(
        root,
        "is not empty and does not belong to a node",
        "correct the path, or configure another data directory if this member is new");
  }

  static void requireEmptyForRestore(Path root) throws IOException {
    requireEmpty(
        root,
        "is not empty, as a restore requires",
        "keep its contents, and configure another data directory");
  }

  private static void requireEmpty(Path root, String problem, String remedy) throws IOException {
    List<String> names = names(root);
    if (names.isEmpty()) {
      return;
    }
    // The table is not removed here, because it may instead be all that is left of a member.
    String advice =
        OF_A_RESTORE.containsAll(names)
            ? "after an interrupted restore or recovery, move %s out of it and repeat that command; otherwise %s"
                .formatted(String.join(" and ", names), Remedies.LOST_STATE)
            : remedy;
    throw new StoreStartException(
        "data directory %s %s (it contains %s): %s"
            .formatted(root, problem, names.getFirst(), advice),
        null);
  }

  private static List<String> names(Path root) throws IOException {
    return list(root).stream()
        .map(entry -> String.valueOf(entry.getFileName()))
        .filter(name -> !name.equals(Layout.IDENTITY_FILE + ".new"))
        .toList();
  }
}
