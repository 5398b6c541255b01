package io.leasehold.store.member.storage;

import io.leasehold.internal.platform.PlatformFiles;
import io.leasehold.internal.platform.PrivateFiles;
import io.leasehold.store.StoreStartException;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.member.files.Layout;
import io.leasehold.store.member.patches.files.ConfigurationFile;
import io.leasehold.store.member.patches.files.FlushedIndexFile;
import io.leasehold.store.member.patches.files.VoteFile;
import io.leasehold.store.member.patches.files.VoteWriter;
import io.leasehold.store.member.storage.table.RocksLeaseTable;
import io.leasehold.store.protocol.codec.RowCodec;
import io.leasehold.time.Ticker;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessMode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageDirectory;
import org.apache.ratis.util.function.CheckedConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Locks, checks and opens a node's data directory. Opening and closing are not thread-safe.
 *
 * <pre>
 * node.properties   identity, format, and whether the node has ever joined
 * node.term         the term, while the vote file is empty or stale
 * node.applied      an applied and flushed log entry
 * node.flushed      the last log entry that the node may have acknowledged
 * node.formats      unused; left by release 14 or earlier
 * node.releases     the releases that the last close could not commit
 * node.lock         locked while a process uses the directory; on a share, also its heartbeat
 * raft/             Ratis' log, votes and snapshots
 * table/            the leases
 * snapshot.new/     a snapshot in progress
 * backup.new/       backups in progress
 * </pre>
 *
 * <p>A member that has forgotten its vote can help to elect two leaders in one term. A member that
 * has joined and lost {@code raft/} is therefore rejected, never reformatted.
 */
public final class DataDirectory implements AutoCloseable {

  private static final String SNAPSHOTS = RaftStorageDirectory.STATE_MACHINE_DIR_NAME;

  private final Path root;
  private final StoreConfig config;
  private @Nullable FolderLock lock;
  private @Nullable NodeIdentity identity;
  private @Nullable VoteFile vote;
  private @Nullable AppliedIndexFile applied;
  private @Nullable FlushedIndexFile flushed;

  private DataDirectory(Path root, StoreConfig config) {
    this.root = root;
    this.config = config;
  }

  /** Locks and checks the directory, creating it if necessary. */
  public static DataDirectory open(StoreConfig config) {
    return open(config, DataDirectory::identify);
  }

  /** Opens an empty directory for a restore, which {@link #begin} completes. */
  public static DataDirectory openEmpty(StoreConfig config) {
    return open(config, directory -> DirectoryEntries.requireEmptyForRestore(directory.root));
  }

  private static DataDirectory open(
      StoreConfig config, CheckedConsumer<DataDirectory, IOException> opening) {
    Path root = Layout.root(config);
    DataDirectory directory = new DataDirectory(root, config);
    try {
      Path parent = root.getParent();
      if (parent != null && root.endsWith(StoreLocation.SUBDIRECTORY)) {
        PrivateFiles.createDirectory(parent); // the server's data directory
      }
      PrivateFiles.createDirectory(root);
      directory.lock();
    } catch (IOException e) {
      throw DirectoryFailures.cannotCreate(config, e);
    }
    try {
      Volume.requireSync(root);
      opening.accept(directory);
      Volume.requireSnapshots(root);
      // Last, so that a rejected directory keeps its mode. Private subdirectories would not do,
      // because RocksDB creates each snapshot's directory itself, directly in the root.
      PrivateFiles.excludeOthers(root);
      return directory;
    } catch (IOException e) {
      directory.close();
      throw DirectoryFailures.cannotUse(config, e);
    } catch (RuntimeException e) {
      directory.close();
      throw e;
    } catch (LinkageError e) {
      directory.close();
      throw StartFailures.explain(config, e);
    }
  }

  public Path root() {
    return root;
  }

  /** Returns the directory of the Raft log, vote and snapshots. */
  public Path raft() {
    return Layout.raft(root);
  }

  public Path table() {
    return Layout.table(root);
  }

  /** Returns the snapshots of the table, which are not open yet. */
  public SnapshotFiles snapshots(Ticker ticker) {
    return new SnapshotFiles(root.resolve("snapshot.new"), ticker);
  }

  private Path backups() {
    return root.resolve("backup.new");
  }

  /** Returns a unique scratch path for a backup. */
  public Path unfinishedBackup() throws IOException {
    Files.createDirectories(backups());
    return backups().resolve(UUID.randomUUID().toString());
  }

  private void lock() throws IOException {
    lock = FolderLock.take(root).orElseThrow(() -> DirectoryFailures.inUse(root));
  }

  /** Checks and if necessary restores the lock; false if another process has taken it. */
  public boolean isStillOwn() throws IOException {
    return opened(lock).keep();
  }

  public NodeIdentity identity() {
    return opened(identity);
  }

  /** The vote file exists only once the node has a group. */
  private VoteFile vote() {
    return opened(vote);
  }

  /** See {@link VoteWriter#install}. */
  public void protectVotes(RaftStorage storage) throws IOException {
    VoteWriter.install(storage, vote());
  }

  /** See {@link VoteFile#isLost}. */
  public boolean isVoteLost(LongSupplier term) throws IOException {
    return vote().isLost(term);
  }

  /** Records the term of a stopped server if its vote file lacks it. */
  public void keepTerm(long term) throws IOException {
    vote().keep(term);
  }

  private static <T> T opened(@Nullable T part) {
    if (part == null) {
      throw new IllegalStateException("the data directory is not open yet");
    }
    return part;
  }

  private void identify() throws IOException {
    if (Files.exists(root.resolve(NodeIdentity.FILE))) {
      identity = NodeIdentity.read(root, config);
    } else {
      DirectoryEntries.requireEmptyForStart(root);
      begin(ClusterOrigin.NOTHING);
    }
    applied = AppliedIndexFile.open(root);
    flushed = new FlushedIndexFile(root);
    PlatformFiles.CURRENT.deleteTree(backups());
    Files.createDirectories(raft());
    if (!identity().hasGroup()) {
      LogChecks.discardInterruptedEntry(root);
      return;
    }
    // Later checks would report a file behind wrong permissions or a dangling link as lost.
    DirectoryEntries.requireAccess(raftGroup(), AccessMode.READ);
    DirectoryEntries.requireAccess(table(), AccessMode.READ);
    vote = logChecks().repair(identity(), config.nodeId(), opened(flushed));
  }

  LogChecks logChecks() {
    return new LogChecks(root, raftGroup(), opened(applied));
  }

  public ConfigurationFile configurationFile() {
    return new ConfigurationFile(raftGroup());
  }

  /** Writes the identity of a new member, whose cluster may bootstrap from a restored table. */
  public void begin(ClusterOrigin origin) throws IOException {
    identity = NodeIdentity.create(root, config, origin);
    try {
      StoreLocation.requireAlone(root);
    } catch (StoreStartException e) {
      PlatformFiles.CURRENT.delete(root.resolve(NodeIdentity.FILE));
      throw e;
    }
  }

  /**
   * Assigns the directory to a Raft group permanently.
   *
   * @param founds whether this node is an initial member. If so, a restored table becomes its first
   *     snapshot; otherwise it receives its data from the leader
   */
  public void enter(RaftGroup group, boolean founds) throws IOException {
    Path files = raft().resolve(group.getGroupId().getUuid().toString());

    VoteFile votes = new VoteFile(root, files, identity().peer().toString());
    if (founds && !identity().origin().equals(ClusterOrigin.NOTHING)) {
      if (!Files.exists(table())) {
        throw new StoreStartException(
            "data directory %s has lost the table that was restored into it: restore again into a new directory"
                .formatted(root),
            null);
      }
      SnapshotFiles snapshots = snapshots(System::nanoTime);
      snapshots.open(files.resolve(SNAPSHOTS));
      RowCodec.Applied at;
      try (RocksLeaseTable table = RocksLeaseTable.open(table())) {
        at = table.checkpoint(snapshots.begin());
      }
      snapshots.publish(TermIndex.valueOf(at.term(), at.index()));
      votes.make(at.term());
    } else {
      PlatformFiles.CURRENT.deleteTree(table());
    }
    identity().enter(group, founds);
    vote = votes;
  }

  /** Undoes a failed restore. Hidden and system entries stay. */
  public void clear() throws IOException {
    for (Path entry : DirectoryEntries.list(root)) {
      if (!entry.endsWith(StoreLocation.SUBDIRECTORY)) { // created by another node in the meantime
        PlatformFiles.CURRENT.deleteTree(entry);
      }
    }
  }

  /** Returns the callbacks through which Ratis reports log syncs and truncations. */
  public FlushedIndexFile logEvents() {
    return opened(flushed);
  }

  /** Records that an entry is applied and flushed. Waits for the disk; for one thread. */
  public void noteApplied(long index) {
    opened(applied).advanceTo(index);
  }

  private Path raftGroup() {
    return raft().resolve(identity().groupId().getUuid().toString());
  }

  /**
   * Whether a failure would recur after a restart, even if {@link #allowsStart} is true.
   *
   * @param byDefault the result for a cause that is neither a shortage nor known to last
   */
  public boolean outlastsRestart(Throwable cause, boolean byDefault) {
    return FailureKind.outlastsRestart(cause, root, byDefault);
  }

  /** Whether the directory has room, is writable and still has its Raft state. Blocks on I/O. */
  public boolean allowsStart() {
    // Twice the minimum, because a start writes files before Ratis checks the space.
    if (root.toFile().getUsableSpace() < 2 * Layout.FREE_BYTES_MIN
        || (identity().hasJoined() && !vote().exists())) {
      return false;
    }
    try {
      // Only a write reveals a failed device, an exceeded quota or a lack of inodes.
      Path probe = root.resolve(".write-check");
      PlatformFiles.CURRENT.replace(probe, new byte[1]);
      PlatformFiles.CURRENT.delete(probe);
      return isWritable(raft()) && isWritable(table());
    } catch (IOException | UncheckedIOException _) {
      return FileDescriptors.areExhausted(); // which a restart cures
    }
  }

  private static boolean isWritable(Path tree) throws IOException {
    if (DirectoryEntries.isIgnored(tree) || Files.notExists(tree)) {
      return true;
    }
    try (Stream<Path> entries = Files.isDirectory(tree) ? Files.list(tree) : Stream.empty()) {
      for (Path entry : entries.toList()) {
        if (!isWritable(entry)) {
          return false;
        }
      }
    }
    return Files.isWritable(tree);
  }

  /** Appends the cause and the remedy to the description of a failed operation. */
  public String explain(String what, Throwable cause) {
    return DirectoryFailures.explain(root, what, cause);
  }

  /** Releases the directory; idempotent. */
  @Override
  public void close() {
    if (flushed != null) {
      flushed.close();
    }
    if (lock != null) {
      lock.close();
    }
  }
}
