package io.leasehold.store.folder;

import io.leasehold.concurrent.Threads;
import io.leasehold.store.StoreFigures.DiskUse;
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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures a node's disk usage on demand. Callers get the cached value while a stale one is
 * refreshed in the background, so a stalled disk never blocks them. Thread-safe.
 */
public final class DiskMeasure {

  private static final Logger LOG = LoggerFactory.getLogger(DiskMeasure.class);

  private static final Duration PAUSE = Duration.ofSeconds(10);

  /** Less than this may not hold two snapshots and the log between them. */
  private static final long BYTES_WANTED = 64 << 20;

  private final String node;
  private final DataDirectory directory;
  private final Ticker ticker;
  private final AtomicBoolean looking = new AtomicBoolean();
  private volatile long lookedNanos;
  private volatile DiskUse found = DiskUse.NOT_MEASURED;

  public DiskMeasure(String node, DataDirectory directory, Ticker ticker) {
    this.node = node;
    this.directory = directory;
    this.ticker = ticker;
    this.lookedNanos = ticker.nanos() - PAUSE.toNanos();
  }

  /**
   * Returns the latest measurement.
   *
   * @param lookAgain whether to refresh a stale value; false once the node is closed
   */
  public DiskUse use(boolean lookAgain) {
    if (lookAgain
        && ticker.nanos() - lookedNanos >= PAUSE.toNanos()
        && looking.compareAndSet(false, true)) {
      Threads.daemon("leasehold-" + node + "-disk", this::look).start();
    }
    return found;
  }

  /** Returns a warning if the latest measurement found little free space. */
  public Optional<String> warning() {
    double free = found.free();
    return free < BYTES_WANTED // false if unmeasured
        ? Optional.of(
            "the disk of %s has %s MiB left, and this node stops when it is full: free some space"
                .formatted(directory.root(), (long) (free / (1 << 20))))
        : Optional.empty();
  }

  private void look() {
    try {
      Sizes raft = Sizes.of(directory.raft());
      Sizes table = Sizes.of(directory.table());
      boolean told = warning().isPresent();
      found =
          new DiskUse(
              raft.other,
              table.other,
              raft.snapshots,
              Files.getFileStore(directory.root()).getUsableSpace());
      if (!told) {
        warning().ifPresent(warning -> LOG.warn("node {}: {}", node, warning));
      }
    } catch (IOException e) {
      LOG.debug("Cannot measure the disk usage of node {}", node, e);
    } finally {
      lookedNanos = ticker.nanos();
      looking.set(false);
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
