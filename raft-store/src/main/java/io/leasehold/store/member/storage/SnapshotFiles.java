package io.leasehold.store.member.storage;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.leasehold.internal.platform.PlatformFiles;
import io.leasehold.store.StoreStartException;
import io.leasehold.store.member.files.Remedies;
import io.leasehold.store.member.files.SnapshotNames;
import io.leasehold.store.member.patches.files.InstallLeftovers;
import io.leasehold.store.member.storage.table.TableException;
import io.leasehold.time.Ticker;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.SnapshotRetentionPolicy;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.jspecify.annotations.Nullable;

/**
 * Stores snapshots as directories named {@code snapshot.<term>_<index>}, each a full copy of the
 * table that appears atomically. Thread-safe, but only one snapshot may be created at a time.
 *
 * <p>To install the leader's snapshot, Ratis verifies the files, adds an MD5 file for each and
 * replaces the whole parent directory. Nothing is published between {@link #replacing} and {@link
 * #installed}.
 */
public final class SnapshotFiles implements StateMachineStorage {

  /** The newest snapshot, and the previous one, at which the retained log starts. */
  static final int RETAINED = 2;

  /** The limit while a member may be downloading an older snapshot. */
  public static final int RETAINED_MAX = 10;

  public static final String DIGEST = ".md5";
  private static final String TABLE_FILE = ".sst";

  /**
   * For this long after a snapshot installation, further installations are rejected. Ratis may not
   * have resumed applying entries yet, and would skip the new snapshot.
   */
  private static final Duration SETTLING = Duration.ofSeconds(1);

  private final Path unfinished;
  private final Ticker ticker;
  private volatile @Nullable Path folder;
  private volatile @Nullable Snapshot latest;
  private volatile long replacements;
  private volatile boolean hasSurplus;

  /** Read without the monitor, which is held during disk access. */
  private volatile boolean isBeingReplaced;

  @GuardedBy("this")
  private boolean isBeingInstalled;

  @GuardedBy("this")
  private long installedNanos;

  /**
   * @param unfinished the staging directory, directly in the data directory
   */
  SnapshotFiles(Path unfinished, Ticker ticker) {
    this.unfinished = unfinished;
    this.ticker = ticker;
    this.installedNanos = ticker.nanos() - SETTLING.toNanos();
  }

  /** A complete snapshot whose last entry is {@code at}. */
  private record Snapshot(TermIndex at, Path folder, SentSnapshot info) {}

  @Override
  public void init(RaftStorage storage) throws IOException {
    open(storage.getStorageDir().getStateMachineDir().toPath());
  }

  /** Opens the snapshot directory, creating it if necessary. */
  synchronized void open(Path dir) throws IOException {
    Files.createDirectories(dir);
    PlatformFiles.CURRENT.deleteTree(unfinished);
    PlatformFiles.CURRENT.deleteTree(outdated());
    SnapshotNames.normalize(dir);
    folder = dir;
    isBeingReplaced = false;
    refresh();
  }

  @Override
  public void format() {
    // Ratis has just created the directory.
  }

  @Override
  public @Nullable SnapshotInfo getLatestSnapshot() {
    Snapshot current = latest;
    return current == null ? null : current.info();
  }

  /** The last entry in the newest snapshot; empty when there is none. */
  public Optional<TermIndex> latest() {
    return Optional.ofNullable(latest).map(Snapshot::at);
  }

  /** Whether the newest snapshot failed verification before being sent. */
  boolean isDamaged() {
    Snapshot current = latest;
    return current != null && current.info().isDamaged();
  }

  /**
   * Whether there are more than {@link #RETAINED_MAX} snapshots. A start can take one, but cannot
   * purge the log, and so deletes none.
   */
  boolean hasSurplus() {
    return hasSurplus;
  }

  /** See {@link TableRemedy#of}. */
  String tableRemedy() {
    return TableRemedy.of(root());
  }

  private Path root() {
    return unfinished.resolveSibling(".").normalize();
  }

  private synchronized void refresh() throws IOException {
    List<Snapshot> all = all();
    latest = all.isEmpty() ? null : all.getFirst();
    hasSurplus = all.size() > RETAINED_MAX;
  }

  /** Clears and returns the staging path. */
  Path begin() throws IOException {
    PlatformFiles.CURRENT.deleteTree(unfinished);
    return unfinished;
  }

  /** Verifies the staged snapshot. */
  void verifyBegun(TermIndex at) {
    SnapshotCheck.verify(unfinished, at);
  }

  /**
   * Publishes the staged snapshot. It replaces a damaged one of the same entry, in which case a
   * crash may leave neither.
   *
   * @return false if the leader's snapshot is being installed
   */
  boolean publish(TermIndex at) throws IOException {
    for (Path file : files(unfinished)) {
      PlatformFiles.CURRENT.force(file);
    }
    PlatformFiles.CURRENT.force(unfinished);
    synchronized (this) {
      if (isBeingReplaced) {
        return false;
      }
      Path dir = folder();
      Path target = dir.resolve(SnapshotNames.of(at));
      if (Files.exists(target)) {
        PlatformFiles.CURRENT.rename(target, outdated());
      }
      PlatformFiles.CURRENT.rename(unfinished, target);
      PlatformFiles.CURRENT.force(dir);
      refresh();
      PlatformFiles.CURRENT.deleteTree(outdated());
      return true;
    }
  }

  /** The temporary location of a replaced snapshot. */
  private Path outdated() {
    return unfinished.resolveSibling(unfinished.getFileName() + ".old");
  }

  /** Returns the number of installations started. */
  long replacements() {
    return replacements;
  }

  /** Whether an installation is in progress, which includes reopening the table. */
  boolean isBeingReplaced() {
    return isBeingReplaced;
  }

  /**
   * Called before Ratis installs the leader's snapshot.
   *
   * @throws IllegalStateException if the previous installation is unfinished: Ratis would skip the
   *     new snapshot but apply the log after it
   */
  @SuppressWarnings("NonAtomicVolatileUpdate") // the method is synchronized
  public synchronized void replacing() {
    if (isBeingInstalled
        || (isBeingReplaced && hasAnotherOnDisk())
        || ticker.nanos() - installedNanos < SETTLING.toNanos()) {
      throw new IllegalStateException(
          "the leader's last snapshot is still being installed: send this one again");
    }
    isBeingReplaced = true;
    replacements++;
  }

  /** Whether Ratis succeeded in replacing the directory. */
  private boolean hasAnotherOnDisk() {
    try {
      List<Snapshot> all = all();
      return !all.isEmpty() && !latest().equals(Optional.of(all.getFirst().at()));
    } catch (IOException _) {
      return false;
    }
  }

  /** Syncs the installed files, which Ratis does not do. */
  public synchronized void replaced() throws IOException {
    isBeingInstalled = true;
    Path dir = folder();
    for (Snapshot snapshot : all()) {
      for (Path file : files(snapshot.folder())) {
        PlatformFiles.CURRENT.force(file);
      }
      PlatformFiles.CURRENT.force(snapshot.folder());
    }
    PlatformFiles.CURRENT.force(dir);
    PlatformFiles.CURRENT.force(dir.resolve(".."));
    refresh();
  }

  /** Called once the table has been reopened from the installed snapshot. */
  public synchronized void installed() {
    isBeingReplaced = false;
    isBeingInstalled = false;
    installedNanos = ticker.nanos();
  }

  /**
   * Replaces the closed table with the newest snapshot. A crash leaves the old table, the new one
   * or none; a missing table is restored at the next start.
   */
  public void install(Path table) throws IOException {
    Snapshot from = latest;
    if (from == null) {
      throw new IllegalStateException("there is no snapshot to install");
    }
    Path replaced = table.resolveSibling(table.getFileName() + ".old");
    Path incoming = table.resolveSibling(table.getFileName() + ".new");
    PlatformFiles.CURRENT.deleteTree(replaced);
    PlatformFiles.CURRENT.deleteTree(incoming);
    Files.createDirectories(incoming);
    for (Path file : files(from.folder())) {
      Path target = incoming.resolve(from.folder().relativize(file).toString());
      // SST files are immutable and can be hard-linked. RocksDB may append to the other files.
      if (file.toString().endsWith(TABLE_FILE)) {
        linkOrCopy(file, target);
      } else {
        Files.copy(file, target);
      }
      PlatformFiles.CURRENT.force(target);
    }
    PlatformFiles.CURRENT.force(incoming);
    requireIntact(incoming, from.at());
    if (Files.exists(table)) {
      PlatformFiles.CURRENT.rename(table, replaced);
    }
    PlatformFiles.CURRENT.rename(incoming, table);
    PlatformFiles.CURRENT.force(table.resolveSibling("."));
    PlatformFiles.CURRENT.deleteTree(replaced);
  }

  private static void linkOrCopy(Path file, Path target) throws IOException {
    try {
      Files.createLink(target, file);
    } catch (UnsupportedOperationException | FileSystemException _) {
      Files.copy(file, target); // The file system has no hard links; any other cause recurs here.
    }
  }

  private void requireIntact(Path copy, TermIndex at) {
    try {
      SnapshotCheck.verify(copy, at);
    } catch (TableException e) {
      if (!e.isOfDamage()) {
        throw e;
      }
      throw new StoreStartException(
          "the snapshot of entry %s is damaged (%s): %s"
              .formatted(at.getIndex(), e.getMessage(), Remedies.lostState(root())),
          e);
    }
  }

  /**
   * Deletes obsolete snapshots.
   *
   * @param sharedIndex the last entry that all responsive followers have
   * @return the index up to which the log can be purged; empty with fewer than two snapshots
   */
  synchronized OptionalLong retain(long sharedIndex) throws IOException {
    InstallLeftovers.deleteStale(folder());
    hasSurplus = false;
    List<Snapshot> all = all();
    if (all.size() < RETAINED) {
      return OptionalLong.empty();
    }
    boolean isNeeded = sharedIndex < all.get(RETAINED - 1).at().getIndex();
    int count = Math.min(isNeeded ? RETAINED_MAX : RETAINED, all.size());
    for (Snapshot old : all.subList(count, all.size())) {
      PlatformFiles.CURRENT.deleteTree(old.folder());
    }
    return OptionalLong.of(all.get(count - 1).at().getIndex());
  }

  @Override
  public void cleanupOldSnapshots(@Nullable SnapshotRetentionPolicy policy) {
    // SnapshotTaker handles retention.
  }

  private Path folder() {
    Path dir = folder;
    if (dir == null) {
      throw new IllegalStateException("not initialized");
    }
    return dir;
  }

  /** Returns the complete snapshots, newest first. */
  private List<Snapshot> all() throws IOException {
    List<Snapshot> all = new ArrayList<>();
    for (Map.Entry<Path, TermIndex> found : SnapshotNames.list(folder()).entrySet()) {
      all.add(snapshot(found.getValue(), found.getKey()));
    }
    all.sort(Comparator.comparingLong((Snapshot each) -> each.at().getIndex()).reversed());
    return all;
  }

  private Snapshot snapshot(TermIndex at, Path folder) throws IOException {
    // Pass no digest: Ratis computes it while it sends the file.
    List<FileInfo> infos = files(folder).stream().map(file -> new FileInfo(file, null)).toList();
    return new Snapshot(at, folder, new SentSnapshot(at, folder, infos, ticker));
  }

  private static List<Path> files(Path folder) throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      return files
          .filter(file -> Files.isRegularFile(file) && !file.toString().endsWith(DIGEST))
          .sorted()
          .toList();
    }
  }
}
