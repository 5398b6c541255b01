package io.leasehold.store.member.storage;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.leasehold.internal.concurrent.Threads;
import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.time.Ticker;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot that is verified before Ratis sends it. Otherwise a leader with a corrupt snapshot
 * would prevent every lagging member from catching up. Thread-safe.
 *
 * <p>Each attempt requests the file list, so verification repeats only after an idle period.
 */
final class SentSnapshot implements SnapshotInfo {

  private static final QueuedLogger LOG = QueuedLogger.of(SentSnapshot.class);

  /**
   * The idle time after which the snapshot is verified again. Longer than the gap between most
   * retries, shorter than that between attempts to add a member.
   */
  private static final Duration IDLE_MAX = Duration.ofSeconds(3);

  /**
   * How long {@link #getFiles} waits for verification, during which the follower gets no heartbeat.
   * After this timeout the appender sends one and retries.
   */
  private static final Duration WAIT_MAX = Duration.ofMillis(200);

  private final TermIndex at;
  private final Path folder;
  private final List<FileInfo> files;
  private final Ticker ticker;
  private volatile boolean damaged;

  /**
   * Whether the latest verification has yet to be used. Retries may be further apart than the idle
   * time.
   */
  private volatile boolean awaited;

  /** Completes only if verification succeeds. */
  @GuardedBy("this")
  private @Nullable CompletableFuture<List<FileInfo>> verified;

  @GuardedBy("this")
  private long askedNanos;

  SentSnapshot(TermIndex at, Path folder, List<FileInfo> files, Ticker ticker) {
    this.at = at;
    this.folder = folder;
    this.files = List.copyOf(files);
    this.ticker = ticker;
  }

  @Override
  public TermIndex getTermIndex() {
    return at;
  }

  /**
   * Returns the files to send.
   *
   * @throws IllegalStateException if they are damaged or not verified within {@link #WAIT_MAX}
   */
  @Override
  public List<FileInfo> getFiles() {
    try {
      List<FileInfo> intact = verified().get(WAIT_MAX.toMillis(), TimeUnit.MILLISECONDS);
      awaited = false;
      return intact;
    } catch (TimeoutException | ExecutionException _) {
      throw new NotSentException(
          this + (damaged ? " is damaged and must be replaced" : " is still being verified"));
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new NotSentException(this + " is no longer needed");
    }
  }

  private synchronized CompletableFuture<List<FileInfo>> verified() {
    long now = ticker.nanos();
    CompletableFuture<List<FileInfo>> known = verified;
    if (known == null || (!awaited && now - askedNanos > IDLE_MAX.toNanos())) {
      CompletableFuture<List<FileInfo>> read = new CompletableFuture<>();
      if (!Threads.tryStart(Threads.daemon("leasehold-snapshot-check", () -> read(read)))) {
        throw new NotSentException(this + " cannot be verified until a thread is available");
      }
      awaited = true;
      known = read;
      verified = read;
    }
    askedNanos = now;
    return known;
  }

  private void read(CompletableFuture<List<FileInfo>> read) {
    try {
      SnapshotCheck.verify(folder, at);
      for (FileInfo file : files) {
        if (Files.notExists(file.getPath())) { // Verification does not read every file.
          throw new NoSuchFileException(file.getPath().toString());
        }
      }
      read.complete(files);
    } catch (NoSuchFileException | RuntimeException | Error e) {
      damaged = true;
      LOG.warn("Cannot verify {}; a new snapshot will be taken and sent instead", this, e);
    }
  }

  /** Whether verification has failed. */
  boolean isDamaged() {
    return damaged;
  }

  @Override
  public String toString() {
    return "the snapshot in " + folder;
  }

  /** Has no stack trace, because it is expected and frequent. */
  private static final class NotSentException extends IllegalStateException {

    private static final long serialVersionUID = 1L;

    NotSentException(String message) {
      super(message);
    }

    @Override
    public synchronized Throwable fillInStackTrace() {
      return this;
    }
  }
}
