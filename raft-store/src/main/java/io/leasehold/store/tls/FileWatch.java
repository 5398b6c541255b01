package io.leasehold.store.tls;

import io.leasehold.internal.concurrent.Threads;
import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.time.Ticker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** Polls files for changes on its own thread, since the file system may stall. Thread-safe. */
public final class FileWatch implements AutoCloseable {

  private static final QueuedLogger LOG = QueuedLogger.of(FileWatch.class);

  private static final Duration PAUSE = Duration.ofMillis(200);

  /** A poll that takes longer counts as stalled. */
  private static final long POLL_NANOS_MAX = Duration.ofSeconds(10).toNanos();

  private final String name;
  private final List<Path> files;
  private final Ticker ticker;
  private final CountDownLatch closed = new CountDownLatch(1);
  private volatile PollState pollState = new PollState(false, 0);
  private final AtomicBoolean repeated = new AtomicBoolean();
  private List<Object> seen;

  /** Whether a poll is in progress, and since when. */
  private record PollState(boolean inProgress, long sinceNanos) {}

  /**
   * Records the files' current state as the baseline.
   *
   * @param name the thread name
   */
  public FileWatch(String name, List<Path> files, Ticker ticker) {
    this.name = name;
    this.files = List.copyOf(files);
    this.ticker = ticker;
    this.seen = stamps(files);
  }

  /**
   * Starts polling.
   *
   * @param changed called once per change on the polling thread; may read the files
   */
  public void start(Runnable changed) {
    start(changed, () -> {});
  }

  /** Like {@link #start(Runnable)}, with a task that follows every poll. */
  public void start(Runnable changed, Runnable polled) {
    Runnable poll =
        () -> {
          pollOnce(changed);
          polled.run();
        };
    Threads.daemon(name, () -> run(poll)).start();
  }

  private void run(Runnable poll) {
    while (closed.getCount() > 0) {
      try {
        watch(poll);
      } catch (InterruptedException | OutOfMemoryError _) {
        // Keep polling until close(). Do not log, because that would need memory.
      }
    }
  }

  private void watch(Runnable poll) throws InterruptedException {
    while (!closed.await(PAUSE.toMillis(), TimeUnit.MILLISECONDS)) {
      pollState = new PollState(true, ticker.nanos());
      try {
        poll.run();
      } catch (RuntimeException | Error e) {
        LOG.error("Thread {} continues after a failure", name, e);
      } finally {
        pollState = new PollState(false, 0);
      }
    }
  }

  private void pollOnce(Runnable changed) {
    List<Object> now = stamps(files);
    if (repeated.getAndSet(false) || !now.equals(seen)) {
      seen = now;
      changed.run();
    }
  }

  /** Returns a value that differs once any of the files has been written or replaced. */
  static List<Object> stamps(List<Path> files) {
    List<Object> stamps = new ArrayList<>();
    for (Path file : files) {
      try {
        BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
        stamps.add(attributes.lastModifiedTime());
        stamps.add(attributes.size());
        stamps.add(String.valueOf(attributes.fileKey()));
      } catch (IOException _) {
        stamps.add("missing");
      }
    }
    return stamps;
  }

  /** Makes the next poll report a change. */
  public void repeat() {
    repeated.set(true);
  }

  public boolean isStalled() {
    PollState last = pollState;
    return last.inProgress && ticker.nanos() - last.sinceNanos > POLL_NANOS_MAX;
  }

  /** Ends the thread without waiting for it. */
  @Override
  public void close() {
    closed.countDown();
  }
}
