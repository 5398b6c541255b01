package io.leasehold.store.member.expiry;

import io.leasehold.internal.provider.TimedOwner;
import io.leasehold.internal.time.Ticks;
import io.leasehold.store.core.Event;
import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.time.Ticker;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Logs expired leases: one line per holder node and entry, up to a limit per interval, and then one
 * line with the count of the rest. Confined to the apply thread, except for {@link #beginAfter}.
 */
public final class ExpiryLog {

  /** Operators configure this logger by the name that docs/troubleshooting.md gives. */
  private static final QueuedLogger LOG = QueuedLogger.of("io.leasehold.store.replica.ExpiryLog");

  private static final long NOT_BEGUN = Long.MAX_VALUE;

  private static final int LINES_MAX = 10;
  private static final Duration INTERVAL = Duration.ofMinutes(1);

  private final String node;
  private final Ticker ticker;
  private long intervalStartNanos;
  private int lines;
  private long suppressed;
  private volatile long lastOldIndex = NOT_BEGUN;

  public ExpiryLog(String node) {
    this(node, System::nanoTime);
  }

  ExpiryLog(String node, Ticker ticker) {
    this.node = node;
    this.ticker = ticker;
  }

  /**
   * Skips expiries that occurred while this node was down. Only the first call has an effect.
   *
   * @param lastIndex the last known entry after contact with a leader
   */
  public void beginAfter(LongSupplier lastIndex) {
    if (lastOldIndex == NOT_BEGUN) {
      lastOldIndex = lastIndex.getAsLong();
    }
  }

  public void applied(long index, List<Event> events) {
    endIntervalIfDue();
    if (index <= lastOldIndex || events.isEmpty() || !LOG.isInfoEnabled()) {
      return;
    }
    Map<String, Expiries> byHolder = new LinkedHashMap<>();
    for (Event event : events) {
      if (!(event instanceof Event.Expired expired)) {
        continue;
      }
      if (isRoutine(expired)) {
        LOG.debug("node {}: '{}' of '{}' expired", node, expired.name(), expired.holder().owner());
      } else {
        byHolder.computeIfAbsent(expired.holder().node(), _ -> new Expiries(expired)).count++;
      }
    }
    byHolder.forEach(this::log);
  }

  /**
   * A healthy job leaves its tick's claim to expire, and its ShedLock lock at {@code
   * lockAtLeastFor}. Their lines would use up the limit.
   */
  private static boolean isRoutine(Event.Expired expired) {
    String owner = expired.holder().owner();
    return Ticks.isClaim(expired.name(), owner) || TimedOwner.isShedLock(owner);
  }

  private void log(String holder, Expiries expiries) {
    if (lines == 0) {
      intervalStartNanos = ticker.nanos();
    }
    if (lines < LINES_MAX) {
      lines++;
      LOG.info("node {}: {}", node, expiries.text(holder));
    } else {
      suppressed += expiries.count;
    }
  }

  private void endIntervalIfDue() {
    if (lines > 0 && ticker.nanos() - intervalStartNanos >= INTERVAL.toNanos()) {
      if (suppressed > 0) {
        LOG.info("node {}: {} more leases expired", node, suppressed);
      }
      lines = 0;
      suppressed = 0;
    }
  }

  private static final class Expiries {

    private final Event.Expired first;
    private int count;

    Expiries(Event.Expired first) {
      this.first = first;
    }

    String text(String holder) {
      String others = count == 1 ? "" : " and " + (count - 1) + " more";
      // The event has no cause: a revoked or timed lease expires although its holder is healthy.
      // The node is not the subject: for an HTTP caller, it is the member that granted the lease.
      return "lease '%s' of '%s'%s, acquired through %s, expired and may be granted to others"
          .formatted(first.name(), first.holder().owner(), others, holder);
    }
  }
}
