package io.leasehold.internal.provider;

import io.leasehold.internal.concurrent.ShutdownSafeLogger;
import io.leasehold.internal.provider.SuspendDetector.Suspend;
import io.leasehold.time.Ticker;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * Measures suspends by Linux' uptime, which is ahead of the monotonic clock after one. Reading the
 * boot time clock instead needs native access, of which the JVM would warn users of etcd and
 * Kubernetes.
 */
final class UptimeGauge implements SuspendDetector.Gauge {

  private static final System.Logger LOGGER = ShutdownSafeLogger.of(UptimeGauge.class);
  private static final long TOLERANCE_NANOS = 50_000_000L;
  private static final long NANOS_PER_CENTISECOND = 10_000_000L;
  private static final int UPTIME_BYTES_MAX = 64;

  /** Enough for 31 years, and too few for an overflow. */
  private static final int DIGITS_MAX = 11;

  /** Not a channel, which an interrupt would close. */
  private final RandomAccessFile file;

  private final Ticker monotonic;
  private final byte[] text = new byte[UPTIME_BYTES_MAX];
  private long aheadNanos;

  private UptimeGauge(RandomAccessFile file, Ticker monotonic) {
    this.file = file;
    this.monotonic = monotonic;
  }

  /**
   * @param uptime a file that starts with the seconds since boot, with two decimals
   */
  static UptimeGauge open(Path uptime, Ticker monotonic) throws IOException {
    UptimeGauge gauge = new UptimeGauge(new RandomAccessFile(uptime.toFile(), "r"), monotonic);
    try {
      long beforeNanos = monotonic.nanos();
      gauge.aheadNanos = gauge.readUptimeNanos() - beforeNanos;
      return gauge;
    } catch (IOException e) {
      gauge.close();
      throw e;
    }
  }

  @Override
  public void check(Consumer<Suspend> onSuspend) throws IOException {
    long bootNanos = readUptimeNanos();
    // Read the monotonic clock after the uptime, so that a pause between the two reads cannot
    // cause a false alarm.
    long nowAheadNanos = bootNanos - monotonic.nanos();
    if (nowAheadNanos - aheadNanos > TOLERANCE_NANOS) {
      Duration gap = Duration.ofNanos(nowAheadNanos - aheadNanos);
      onSuspend.accept(new Suspend(gap, "The machine was suspended for " + gap.toMillis() + " ms"));
      aheadNanos = nowAheadNanos + NANOS_PER_CENTISECOND;
    }
  }

  /** Reuses the open file and buffer, because this runs ten times a second. */
  private synchronized long readUptimeNanos() throws IOException {
    file.seek(0);
    int read = file.read(text);
    long centiseconds = 0;
    int digits = 0;
    for (int i = 0; i < read && text[i] != ' ' && text[i] != '\n'; i++) {
      byte character = text[i];
      if (character == '.') {
        continue;
      }
      if (character < '0' || character > '9' || ++digits > DIGITS_MAX) {
        throw new IOException("the uptime is not a number of seconds");
      }
      centiseconds = centiseconds * 10 + (character - '0');
    }
    if (digits == 0) {
      throw new IOException("the uptime is empty");
    }
    return centiseconds * NANOS_PER_CENTISECOND;
  }

  @Override
  public synchronized void close() {
    try {
      file.close();
    } catch (IOException e) {
      LOGGER.log(System.Logger.Level.DEBUG, "The uptime file could not be closed", e);
    }
  }
}
