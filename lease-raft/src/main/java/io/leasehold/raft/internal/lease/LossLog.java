package io.leasehold.raft.internal.lease;

import io.leasehold.LeaseLost;
import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.time.Ticker;
import io.leasehold.time.Timer;
import java.time.Duration;

/** Logs lost leases: a limited number per interval, then a count. Confined to the strand. */
final class LossLog {

  private static final int LINES_MAX = 20;
  private static final Duration INTERVAL = Duration.ofSeconds(10);

  /** Applications configure this logger by name, so the name does not follow the class. */
  private static final QueuedLogger LOG = QueuedLogger.of("io.leasehold.raft.Claimant");

  private static final String LINE = "Lost lease '{}' of '{}': {} ({})";

  private final Ticker ticker;
  private final Timer timer;
  private long intervalStartNanos;
  private int lines;
  private long suppressed;

  /**
   * @param timer runs its tasks on the strand
   */
  LossLog(Ticker ticker, Timer timer) {
    this.ticker = ticker;
    this.timer = timer;
  }

  void lost(LeaseLost loss) {
    long nowNanos = ticker.nanos();
    if (lines == 0 || nowNanos - intervalStartNanos >= INTERVAL.toNanos()) {
      intervalStartNanos = nowNanos;
      lines = 0;
    }
    if (lines < LINES_MAX) {
      lines++;
      LOG.warn(LINE, loss.lease(), loss.owner(), loss.reason(), loss.message());
      return;
    }
    LOG.debug(LINE, loss.lease(), loss.owner(), loss.reason(), loss.message());
    if (suppressed++ == 0) {
      var _ = timer.schedule(INTERVAL.minusNanos(nowNanos - intervalStartNanos), this::flush);
    }
  }

  /** Logs the number of losses that had no warning of their own. */
  void flush() {
    if (suppressed > 0) {
      LOG.warn("Lost {} more leases; set this logger to DEBUG to list each one", suppressed);
      suppressed = 0;
    }
  }
}
