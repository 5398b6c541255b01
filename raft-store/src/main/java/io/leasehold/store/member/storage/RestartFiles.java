package io.leasehold.store.member.storage;

import io.leasehold.store.member.files.SnapshotNames;
import io.leasehold.store.member.patches.files.VoteFile;
import io.leasehold.store.member.storage.table.RocksLeaseTable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Finds the deleted files that a running member needs for a restart: its identity, vote and
 * membership, the log since its newest snapshot, and the table's files. Also finds an emptied
 * identity or segment; {@link VoteFile} handles an emptied vote. Not thread-safe.
 */
public final class RestartFiles {

  private static final String EMPTIED = " was emptied";

  private final DataDirectory directory;
  private final SnapshotFiles snapshots;
  private final Supplier<RocksLeaseTable> table;
  private final LongSupplier durableIndex;
  private SegmentCheck segments = new SegmentCheck();
  private long replacements;
  private boolean hasSavedMembership;

  /**
   * @param durableIndex the last entry that is both applied and flushed
   */
  public RestartFiles(
      DataDirectory directory,
      SnapshotFiles snapshots,
      Supplier<RocksLeaseTable> table,
      LongSupplier durableIndex) {
    this.directory = directory;
    this.snapshots = snapshots;
    this.table = table;
    this.durableIndex = durableIndex;
  }

  /**
   * Returns paths relative to the data directory. A concurrent rename can make one result wrong.
   *
   * @throws io.leasehold.store.member.storage.table.TableException if the table is closed
   */
  public List<Path> missing() throws IOException {
    Path root = directory.root();
    Path group = directory.raft().resolve(directory.identity().groupId().getUuid().toString());
    List<Path> missing = new ArrayList<>();
    Stream.of(root.resolve(NodeIdentity.FILE), VoteFile.in(group))
        .filter(Files::notExists)
        .forEach(missing::add);
    emptied(root.resolve(NodeIdentity.FILE)).ifPresent(missing::add);
    if (snapshots.isBeingReplaced() || snapshots.replacements() != replacements) {
      // The leader's snapshot replaces both the log and the table.
      replacements = snapshots.replacements();
      segments = new SegmentCheck();
    } else {
      missingSegment(group).ifPresent(missing::add);
      missingMembership(group).ifPresent(missing::add);
      missing.addAll(table.get().missingFiles());
    }
    return missing.stream().map(root::relativize).toList();
  }

  /** Ratis cannot close a deleted segment, but closes an emptied one without noticing. */
  public static boolean isDeletedOpenSegment(Path file) {
    String name = String.valueOf(file.getFileName());
    return name.startsWith(SegmentCheck.OPEN_PREFIX) && !name.endsWith(EMPTIED);
  }

  /** The log may still have the membership, but only until the next purge. */
  private Optional<Path> missingMembership(Path group) throws IOException {
    // A new or restored member first saves the file just before it applies an entry. Until then,
    // its applied index is 0.
    hasSavedMembership |= durableIndex.getAsLong() > Math.max(0, SnapshotNames.newestIndex(group));
    Path file = directory.configurationFile().file();
    // An intact file is not opened, because Ratis could then not replace it on Windows.
    if (file.toFile().length() > 0) {
      hasSavedMembership = true;
      return Optional.empty();
    }
    if (!hasSavedMembership) {
      return Optional.empty();
    }
    return Files.notExists(file) ? Optional.of(file) : emptied(file);
  }

  private Optional<Path> missingSegment(Path group) throws IOException {
    Path log = group.resolve("current");
    // In this order, neither an append nor a purge can look like a gap.
    long needed = durableIndex.getAsLong();
    List<String> names;
    try (Stream<Path> files = Files.notExists(log) ? Stream.empty() : Files.list(log)) {
      names = files.map(file -> String.valueOf(file.getFileName())).toList();
    }
    return segments
        .missing(names, SnapshotNames.newestIndex(group), needed)
        .map(log::resolve)
        .or(() ->
            segments
                .written(names, needed)
                .flatMap(name -> emptied(log.resolve(name)).stream())
                .findFirst());
  }

  /** Reads the first byte, because the next append restores a segment's size with zeros. */
  private static Optional<Path> emptied(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      return in.read() > 0
          ? Optional.empty()
          : Optional.of(file.resolveSibling(file.getFileName() + EMPTIED));
    } catch (IOException _) {
      return Optional.empty(); // A purged or unreadable file must not hide the other results.
    }
  }
}
