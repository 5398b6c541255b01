package io.leasehold.store.member.storage.table;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.leasehold.store.logging.QueuedLogger;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Checkpoint;
import org.rocksdb.FlushOptions;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Snapshot;
import org.rocksdb.WriteBatch;

/**
 * A thread-safe RocksDB wrapper that translates exceptions. Using a closed native handle crashes
 * the JVM, so every operation holds the read lock and closing takes the write lock.
 */
final class Database implements AutoCloseable {

  private static final QueuedLogger LOG = QueuedLogger.of(Database.class);

  /**
   * Normal compaction resumes after this many background flushes. The log replay at startup usually
   * causes fewer.
   */
  static final int FLUSHES_AT_START = 3;

  /** RocksDB's record of its options, which opening does not read. */
  private static final Predicate<String> OPTIONS = name -> name.startsWith("OPTIONS-");

  private final Path folder;
  private final NativePath path;
  private final RocksOptions options;
  private final RocksDB db;
  private final boolean isCopy;
  private final View latest;
  private final ReadWriteLock lock = new ReentrantReadWriteLock();
  private final Object viewsLock = new Object();
  private final AtomicLong backgroundFlushes = new AtomicLong();
  private final AtomicReference<@Nullable TableException> damage = new AtomicReference<>();

  @GuardedBy("viewsLock")
  private final Set<View> views = new HashSet<>();

  /** Written under the write lock. */
  private boolean closed;

  private Database(Path folder, NativePath path, RocksOptions options, RocksDB db, boolean isCopy) {
    this.folder = folder;
    this.path = path;
    this.options = options;
    this.db = db;
    this.isCopy = isCopy;
    this.latest = new View(new ReadOptions(), null);
  }

  /** Opens the database, creating the directory if necessary. */
  static Database open(Path folder) {
    try {
      Files.createDirectories(folder);
    } catch (IOException e) {
      throw new TableException("cannot create the table directory " + folder, e);
    }
    return open(folder, false);
  }

  private static Database open(Path folder, boolean isCopy) {
    requireManifest(folder, !isCopy);
    ManifestCheck.run(folder);
    NativeLibrary.load(folder);
    NativePath path = NativePath.of(folder);
    RocksOptions options = new RocksOptions();
    try {
      RocksDB db =
          isCopy
              ? RocksDB.openReadOnly(options.options(), path.name())
              : RocksDB.open(options.options(), path.name());
      return new Database(folder, path, options, db, isCopy);
    } catch (RocksDBException e) {
      options.close();
      path.close();
      String what = isCopy ? "the copy of the table" : "the table";
      throw new TableException("cannot open " + what + " in " + folder + ": " + e.getMessage(), e);
    }
  }

  /** Opens a {@link #checkpoint} read-only. */
  static Database openCopy(Path folder) {
    return open(folder, true);
  }

  /** Checks for {@code CURRENT} and its manifest, to report their loss as corruption. */
  private static void requireManifest(Path folder, boolean mayBeNew) {
    try {
      Optional<String> lost = lostFile(folder, mayBeNew);
      if (lost.isPresent()) {
        throw TableException.corrupt(
            "the table in %s is missing the file %s".formatted(folder, lost.get()), null);
      }
    } catch (IOException e) {
      throw new TableException("cannot read the table directory " + folder, e);
    }
  }

  private static Optional<String> lostFile(Path folder, boolean mayBeNew) throws IOException {
    Path current = folder.resolve("CURRENT");
    if (Files.notExists(current)) {
      try (Stream<Path> files = Files.list(folder)) {
        boolean isNew =
            files.noneMatch(file -> String.valueOf(file.getFileName()).matches(".*\\.(sst|log)"));
        return mayBeNew && isNew ? Optional.empty() : Optional.of("CURRENT");
      }
    }
    String named = Files.readString(current, StandardCharsets.ISO_8859_1).strip();
    return Optional.of(named)
        .filter(name -> name.matches("MANIFEST-\\d+") && Files.notExists(folder.resolve(name)));
  }

  Path folder() {
    return folder;
  }

  /** Returns the view that always includes the latest write. */
  View latest() {
    return latest;
  }

  /** Returns a snapshot view, which must be closed. */
  View snapshotView() {
    return using(() -> {
      Snapshot snapshot = db.getSnapshot();
      View view = new View(new ReadOptions().setSnapshot(snapshot), snapshot);
      synchronized (viewsLock) {
        views.add(view);
      }
      return view;
    });
  }

  byte @Nullable [] get(View view, byte[] key) {
    return using(() -> {
      requireOpen(view);
      try {
        return db.get(view.options, key);
      } catch (RocksDBException e) {
        throw failed("read " + KeyLayout.describe(key), e);
      }
    });
  }

  /** Scans the rows with a key prefix in order, until the visitor returns false. */
  void scan(View view, byte[] prefix, Visitor visitor) {
    scan(view, prefix, prefix, visitor);
  }

  /** Scans the rows with a key prefix, from the first key that is not less than {@code from}. */
  void scan(View view, byte[] prefix, byte[] from, Visitor visitor) {
    using(() -> {
      requireOpen(view);
      try (Slice end = new Slice(KeyLayout.after(prefix));
          ReadOptions bounded = new ReadOptions(view.options).setIterateUpperBound(end);
          RocksIterator rows = db.newIterator(bounded)) {
        rows.seek(from);
        while (rows.isValid() && visitor.visit(rows.key(), rows.value())) {
          rows.next();
        }
        rows.status();
      } catch (RocksDBException e) {
        throw failed("scan the rows", e);
      }
      return true;
    });
  }

  /** Writes a batch atomically. It is durable after the next {@link #flush}. */
  void write(BatchWriter writer) {
    using(() -> {
      try (WriteBatch batch = new WriteBatch()) {
        writer.fill(batch);
        db.write(options.writeOptions(), batch);
      } catch (RocksDBException e) {
        throw failed("write", e);
      }
      return true;
    });
  }

  /** Blocks until all writes are on disk. */
  void flush() {
    using(() -> {
      flushNow();
      return true;
    });
  }

  /** Starts a background flush unless one is in progress. */
  void flushSoon() {
    using(() -> {
      try {
        if (db.getLongProperty("rocksdb.num-immutable-mem-table") == 0) {
          flush(false);
        }
      } catch (RocksDBException e) {
        throw failed("read the memtable count", e);
      }
      if (backgroundFlushes.incrementAndGet() == FLUSHES_AT_START) {
        compactNormally();
      }
      return true;
    });
  }

  private void compactNormally() {
    try {
      db.setOptions(
          MutableColumnFamilyOptions.builder()
              .setLevel0FileNumCompactionTrigger(RocksOptions.FILES_PER_COMPACTION)
              .build());
    } catch (RocksDBException e) {
      LOG.debug("the table in {} keeps compacting less often", folder, e);
    }
  }

  private void flushNow() {
    flush(true);
  }

  /**
   * A caller that waits must not seal the second memtable while the first is still being flushed,
   * because that stops all writes. The flush thread is shared by every RocksDB in the process, so
   * the first can take arbitrarily long.
   */
  @SuppressWarnings("try") // the options only live as long as the call
  private void flush(boolean waiting) {
    try (FlushOptions flush =
        new FlushOptions().setWaitForFlush(waiting).setAllowWriteStall(!waiting)) {
      db.flush(flush);
    } catch (RocksDBException e) {
      throw failed("flush", e);
    }
  }

  void requireOpen() {
    boolean _ = using(() -> true);
  }

  boolean isOpen() {
    lock.readLock().lock();
    try {
      return !closed;
    } finally {
      lock.readLock().unlock();
    }
  }

  /** Flushes, then hard-links the files into a directory that must not exist yet. */
  void checkpoint(Path target) {
    using(() -> {
      flushNow();
      if (missing(OPTIONS).findAny().isPresent()) {
        compactNormally(); // Setting an option writes the file, which a checkpoint must copy.
      }
      try (NativePath to = NativePath.of(target);
          Checkpoint checkpoint = Checkpoint.create(db)) {
        checkpoint.createCheckpoint(to.name());
      } catch (RocksDBException e) {
        throw failed("make a checkpoint in " + target, e);
      }
      return true;
    });
  }

  /** Returns the deleted files that opening the database would need. */
  List<Path> missingFiles() {
    return missing(OPTIONS.negate()).map(folder::resolve).toList();
  }

  private Stream<String> missing(Predicate<String> kind) {
    List<String> gone =
        liveFiles().filter(kind).filter(name -> Files.notExists(folder.resolve(name))).toList();
    // List them again, because a compaction may have replaced a file meanwhile.
    return gone.isEmpty() ? Stream.empty() : liveFiles().filter(gone::contains);
  }

  private Stream<String> liveFiles() {
    return using(() -> {
      try {
        return db.getLiveFiles(false).files.stream().map(name -> name.replace("/", ""));
      } catch (RocksDBException e) {
        throw failed("list the files", e);
      }
    });
  }

  /** Verifies the checksums of all blocks. */
  void verify() {
    using(() -> {
      try {
        db.verifyChecksum();
      } catch (RocksDBException e) {
        throw failed("verify the files", e);
      }
      return true;
    });
  }

  void close(View view) {
    lock.readLock().lock();
    try {
      synchronized (viewsLock) {
        if (!views.remove(view)) {
          return;
        }
      }
      view.release(db);
    } finally {
      lock.readLock().unlock();
    }
  }

  /** Waits for running operations, flushes and closes. Open views become unusable. */
  @Override
  public void close() {
    lock.writeLock().lock();
    try {
      if (closed) {
        return;
      }
      closed = true;
      if (!isCopy) {
        flushOnClose();
      }
      synchronized (viewsLock) {
        views.forEach(view -> view.release(db));
        views.clear();
      }
      latest.release(db);
      db.close();
      options.close();
      path.close();
    } finally {
      lock.writeLock().unlock();
    }
  }

  private void flushOnClose() {
    try {
      flushNow();
    } catch (TableException e) {
      LOG.warn(
          "the table in {} was closed without a flush; the Raft log will be replayed", folder, e);
    }
  }

  private <T extends @Nullable Object> T using(Use<T> use) {
    lock.readLock().lock();
    try {
      if (closed) {
        throw new TableException("the table in " + folder + " is closed");
      }
      return use.run();
    } finally {
      lock.readLock().unlock();
    }
  }

  private void requireOpen(View view) {
    if (view.released) {
      throw new IllegalStateException("this view of the table in " + folder + " is closed");
    }
  }

  private TableException failed(String what, RocksDBException cause) {
    return recorded(
        new TableException(
            "cannot %s in the table in %s: %s".formatted(what, folder, cause.getMessage()), cause));
  }

  /** Returns the failure, and keeps it if it is the first to show corruption. */
  TableException recorded(TableException failure) {
    if (failure.isOfDamage()) {
      damage.compareAndSet(null, failure);
    }
    return failure;
  }

  Optional<TableException> damage() {
    return Optional.ofNullable(damage.get());
  }

  /** A read view. Confined to the thread that uses and closes it. */
  static final class View {
    private final ReadOptions options;
    private final @Nullable Snapshot snapshot;
    private volatile boolean released;

    private View(ReadOptions options, @Nullable Snapshot snapshot) {
      this.options = options;
      this.snapshot = snapshot;
    }

    private void release(RocksDB db) {
      released = true;
      options.close();
      if (snapshot != null) {
        db.releaseSnapshot(snapshot);
      }
    }
  }

  /** Receives the rows of a scan; returns whether to continue. */
  interface Visitor {
    boolean visit(byte[] key, byte[] value);
  }

  interface BatchWriter {
    void fill(WriteBatch batch) throws RocksDBException;
  }

  private interface Use<T extends @Nullable Object> {
    T run();
  }
}
