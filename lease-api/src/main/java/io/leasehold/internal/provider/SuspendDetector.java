package io.leasehold.internal.provider;

import io.leasehold.Subscription;
import io.leasehold.internal.concurrent.ShutdownSafeLogger;
import io.leasehold.time.Ticker;
import io.leasehold.time.Timer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.function.Consumer;

/**
 * Detects a machine suspend, which stops the monotonic clock on Linux and macOS, by polling a clock
 * that keeps running. A grant may appear valid for up to one polling period after the resume.
 * Thread-safe; the checks run on the timer.
 */
public final class SuspendDetector implements Subscription {

  private static final System.Logger LOGGER = ShutdownSafeLogger.of(SuspendDetector.class);
  private static final Duration PERIOD = Duration.ofMillis(100);
  private static final Path UPTIME = Path.of("/proc/uptime");

  private final Gauge gauge;
  private final Timer timer;
  private final Consumer<Suspend> onSuspend;
  private volatile boolean closed;
  private volatile Timer.Cancellable next = () -> {};

  /**
   * Time that the monotonic clock has missed.
   *
   * @param description a sentence for a loss message
   */
  public record Suspend(Duration duration, String description) {}

  /** Compares the monotonic clock with one that keeps running. */
  interface Gauge {

    /** Reports a new suspend, if any. If the handler throws, the next call reports it again. */
    void check(Consumer<Suspend> onSuspend) throws IOException;

    /** Safe on any thread. */
    default void close() {}
  }

  private SuspendDetector(Gauge gauge, Timer timer, Consumer<Suspend> onSuspend) {
    this.gauge = gauge;
    this.timer = timer;
    this.onSuspend = onSuspend;
  }

  /** Starts watching {@link System#nanoTime()}. */
  public static Subscription start(Timer timer, Consumer<Suspend> onSuspend) {
    return start(UPTIME, InstantSource.system(), System::nanoTime, timer, onSuspend);
  }

  /** Uses the wall clock only if there is no uptime, because a step of it looks like a suspend. */
  static Subscription start(
      Path uptime,
      InstantSource wallClock,
      Ticker monotonic,
      Timer timer,
      Consumer<Suspend> onSuspend) {
    SuspendDetector detector =
        new SuspendDetector(gaugeOf(uptime, wallClock, monotonic), timer, onSuspend);
    detector.schedule();
    return detector;
  }

  private static Gauge gaugeOf(Path uptime, InstantSource wallClock, Ticker monotonic) {
    if (Files.isReadable(uptime)) {
      try {
        return UptimeGauge.open(uptime, monotonic);
      } catch (IOException e) {
        LOGGER.log(
            System.Logger.Level.WARNING,
            "Cannot read " + uptime + "; a step of the wall clock will count as a suspend",
            e);
      }
    }
    return new WallClockGauge(wallClock, monotonic);
  }

  private void schedule() {
    if (!closed) {
      next = timer.schedule(PERIOD, this::check);
    }
  }

  private void check() {
    try {
      gauge.check(this::report);
    } catch (IOException e) {
      LOGGER.log(System.Logger.Level.DEBUG, "The uptime could not be read this time", e);
    } finally {
      schedule();
    }
  }

  private void report(Suspend suspend) {
    LOGGER.log(
        System.Logger.Level.WARNING,
        suspend.description() + "; the leases that this process holds may be lost");
    onSuspend.accept(suspend);
  }

  @Override
  public void close() {
    closed = true;
    next.cancel();
    gauge.close();
  }
}
