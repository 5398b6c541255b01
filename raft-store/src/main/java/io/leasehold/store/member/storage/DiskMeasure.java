package io.leasehold.store.member.storage;

import io.leasehold.internal.concurrent.Threads;
import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.store.protocol.StoreFigures.DiskUse;
import io.leasehold.time.Ticker;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.server.storage.RaftStorageDirectory;
import org.jspecify.annotations.Nullable;

/**
 * Measures a node's disk usage on demand. Callers get the cached value while a stale one is
 * refreshed in the background, so a stalled disk never blocks them. Thread-safe.
 */
public final class DiskMeasure {

  private static final QueuedLogger LOG = QueuedLogger.of(DiskMeasure.class);

  private static final Duration PAUSE = Duration.ofSeconds(10);

  /**
   * The threshold of the free space warning. Less space may not hold two snapshots and the log
   * between them.
   */
  private static final long FREE_BYTES_WARNING = 64 << 20;

  private final String node;
  private final DataDirectory directory;
  private final Ticker ticker;
  private final AtomicBoolean measuring = new AtomicBoolean();
  private volatile long measuredNanos;
  private volatile DiskUse found = DiskUse.NOT_MEASURED;

  public DiskMeasure(String node, DataDirectory directory, Ticker ticker) {
    this.node = node;
    this.directory = directory;
    this.ticker = ticker;
    this.measuredNanos = ticker.nanos() - PAUSE.toNanos();
  }

  /**
   * Returns the latest measurement.
   *
   * @param refresh whether to refresh a stale value; false once the node is closed
   */
  public DiskUse use(boolean refresh) {
    if (refresh
        && ticker.nanos() - measuredNanos >= PAUSE.toNanos()
        && measuring.compareAndSet(false, true)) {
      if (!Threads.tryStart(Threads.daemon("leasehold-" + node + "-disk", this::measure))) {
        measuredNanos = ticker.nanos();
        measuring.set(false);
      }
    }
    return found;
  }

  /** Returns a warning if the latest measurement found little free space. */
  public Optional<String> warning() {
    double free = found.free();
    return free < FREE_BYTES_WARNING // false if unmeasured
        ? Optional.of(
            "the disk of %s has %s MiB left, and this node stops when it is full: free some space"
                .formatted(directory.root(), (long) (free / (1 << 20))))
        : Optional.empty();
  }

  private void measure() {
    try {
      Sizes raft = Sizes.of(directory.raft());
      Sizes table = Sizes.of(directory.table());
      boolean warned = warning().isPresent();
      found =
          new DiskUse(
              raft.other,
              table.other,
              raft.snapshots,
              Files.getFileStore(directory.root()).getUsableSpace());
      if (!warned) {
        warning().ifPresent(warning -> LOG.warn("node {}: {}", node, warning));
      }
    } catch (IOException e) {
      LOG.debug("Cannot measure the disk usage of node {}", node, e);
    } finally {
      measuredNanos = ticker.nanos();
      measuring.set(false);
    }
  }

  /** Sums file sizes, tolerating concurrent creation and deletion. */
  private static final class Sizes extends SimpleFileVisitor<Path> {

    private final Path root;
    private long snapshots;
    private long other;

    private Sizes(Path root) {
      this.root = root;
    }

    static Sizes of(Path directory) throws IOException {
      Sizes sizes = new Sizes(directory);
      Files.walkFileTree(directory, sizes);
      return sizes;
    }

    @Override
    public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
      boolean inSnapshot = false;
      for (Path part : root.relativize(file)) {
        inSnapshot |= part.toString().equals(RaftStorageDirectory.STATE_MACHINE_DIR_NAME);
      }
      if (inSnapshot) {
        snapshots += attributes.size();
      } else {
        other += attributes.size();
      }
      return FileVisitResult.CONTINUE;
    }

    @Override
    public FileVisitResult visitFileFailed(Path file, IOException e) {
      return FileVisitResult.CONTINUE;
    }

    @Override
    public FileVisitResult postVisitDirectory(Path dir, @Nullable IOException e) {
      return FileVisitResult.CONTINUE;
    }
  }
}
