package io.leasehold.raft.internal.runtime;

import io.leasehold.Subscription;
import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.time.Ticker;
import io.leasehold.time.Timer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Detects a machine suspend, after which the uptime is ahead of the monotonic clock. A grant may
 * appear valid for up to one polling period after the resume. Not needed on Java 22 and later. Runs
 * on the timer thread.
 */
final class SuspendDetector implements Subscription {

  private static final QueuedLogger LOG = QueuedLogger.of(SuspendDetector.class);
  private static final Duration PERIOD = Duration.ofMillis(100);
  private static final long TOLERANCE_NANOS = 50_000_000L;
  private static final long NANOS_PER_CENTISECOND = 10_000_000L;
  private static final int UPTIME_BYTES_MAX = 64;

  private final Path uptime;
  private final Ticker monotonic;
  private final Timer timer;
  private final Consumer<String> onSuspend;
  private final ByteBuffer text = ByteBuffer.allocateDirect(UPTIME_BYTES_MAX);
  private @Nullable FileChannel file;
  private long aheadNanos;
  private volatile boolean closed;
  private volatile Timer.@Nullable Cancellable next;

  private SuspendDetector(Path uptime, Ticker monotonic, Timer timer, Consumer<String> onSuspend) {
    this.uptime = uptime;
    this.monotonic = monotonic;
    this.timer = timer;
    this.onSuspend = onSuspend;
  }

  /**
   * @param uptime a file that starts with the seconds since boot, with two decimals
   * @param onSuspend receives a description of the suspend
   */
  static SuspendDetector begin(
      Path uptime, Ticker monotonic, Timer timer, Consumer<String> onSuspend) {
    SuspendDetector watch = new SuspendDetector(uptime, monotonic, timer, onSuspend);
    try {
      long beforeNanos = monotonic.nanos();
      watch.aheadNanos = watch.readUptimeNanos() - beforeNanos;
      watch.schedule();
    } catch (IOException | NumberFormatException e) {
      LOG.warn("Cannot read {}; machine suspends will not be detected", uptime, e);
    }
    return watch;
  }

  private void schedule() {
    if (!closed) {
      next = timer.schedule(PERIOD, this::check);
    }
  }

  private void check() {
    try {
      long bootNanos = readUptimeNanos();
      // Read the monotonic clock after the uptime, so that a pause between the two reads cannot
      // cause a false alarm.
      long nowAheadNanos = bootNanos - monotonic.nanos();
      if (nowAheadNanos - aheadNanos > TOLERANCE_NANOS) {
        long suspendedMillis = (nowAheadNanos - aheadNanos) / 1_000_000;
        LOG.warn(
            "This machine was suspended for {} ms; all leases of this node are lost",
            suspendedMillis);
        onSuspend.accept("The machine was suspended for " + suspendedMillis + " ms");
        // Updated last, so that the next check repeats a failed notification.
        aheadNanos = nowAheadNanos + NANOS_PER_CENTISECOND;
      }
    } catch (IOException | NumberFormatException | ArithmeticException e) {
      LOG.debug("{} could not be read this time", uptime, e);
    } finally {
      schedule();
    }
  }

  /** Reuses the open file and buffer, because this runs ten times a second. */
  private long readUptimeNanos() throws IOException {
    FileChannel open = file;
    if (open == null) {
      open = FileChannel.open(uptime, StandardOpenOption.READ);
      file = open;
    }
    text.clear();
    int read = open.read(text, 0);
    long centiseconds = 0;
    int digits = 0;
    for (int i = 0; i < read && text.get(i) != ' ' && text.get(i) != '\n'; i++) {
      byte character = text.get(i);
      if (character == '.') {
        continue;
      }
      if (character < '0' || character > '9') {
        throw new NumberFormatException("the uptime is not a number");
      }
      centiseconds = Math.addExact(Math.multiplyExact(centiseconds, 10L), character - '0');
      digits++;
    }
    if (digits == 0) {
      throw new NumberFormatException("the uptime is empty");
    }
    return centiseconds * NANOS_PER_CENTISECOND;
  }

  @Override
  public void close() {
    closed = true;
    Timer.Cancellable scheduled = next;
    if (scheduled != null) {
      scheduled.cancel();
    }
    // The file is confined to the timer thread.
    timer.schedule(Duration.ZERO, this::closeFile);
  }

  private void closeFile() {
    FileChannel open = file;
    file = null;
    if (open != null) {
      try {
        open.close();
      } catch (IOException e) {
        LOG.debug("{} could not be closed", uptime, e);
      }
    }
  }
}
