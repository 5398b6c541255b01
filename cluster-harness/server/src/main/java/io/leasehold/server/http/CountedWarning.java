package io.leasehold.server.http;

import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts one kind of failed request, and logs at most one a minute. Confined to the event loop,
 * except for {@link #count}.
 */
final class CountedWarning {

  private static final QueuedLogger LOG = QueuedLogger.of(CountedWarning.class);
  private static final Duration WARNING_INTERVAL = Duration.ofMinutes(1);

  private final Timer timer;
  private final String format;
  private final AtomicLong count = new AtomicLong();
  private boolean isSuppressed;

  /**
   * @param format the warning, with {@code {}} for the details
   */
  CountedWarning(Timer timer, String format) {
    this.format = format + ". Further ones are counted but not logged for one minute";
    this.timer = timer;
  }

  void record(String details) {
    count.incrementAndGet();
    if (!isSuppressed) {
      isSuppressed = true;
      var _ = timer.schedule(WARNING_INTERVAL, () -> isSuppressed = false);
      LOG.warn(format, details);
    }
  }

  long count() {
    return count.get();
  }
}
