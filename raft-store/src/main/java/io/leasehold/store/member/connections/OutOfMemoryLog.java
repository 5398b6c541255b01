package io.leasehold.store.member.connections;

import io.leasehold.internal.text.Quoted;
import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.time.Ticker;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/** Logs failures to allocate network buffers, at most once a minute. Thread-safe. */
final class OutOfMemoryLog {

  private static final QueuedLogger LOG = QueuedLogger.of(OutOfMemoryLog.class);
  private static final long QUIET_NANOS = Duration.ofMinutes(1).toNanos();

  private final String node;
  private final Ticker ticker;
  private final AtomicLong loggedNanos;

  OutOfMemoryLog(String node, Ticker ticker) {
    this.node = node;
    this.ticker = ticker;
    this.loggedNanos = new AtomicLong(ticker.nanos() - QUIET_NANOS);
  }

  void isOut(Throwable failure) {
    long now = ticker.nanos();
    long logged = loggedNanos.get();
    if (now - logged >= QUIET_NANOS && loggedNanos.compareAndSet(logged, now)) {
      LOG.error(
          "node {} is out of memory for network buffers ({}), so connections fail and it cannot lead; raise -XX:MaxDirectMemorySize or -Xmx",
          node,
          Quoted.line(String.valueOf(failure.getMessage())));
    }
  }
}
