package io.leasehold.store.ratis;

import io.leasehold.store.core.Event;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells whose leases have expired: a line for each node and log entry, however many they were. One
 * thread says where to begin, and one applies.
 */
final class ExpiryLog {

  private static final Logger LOG = LoggerFactory.getLogger(ExpiryLog.class);

  private static final long NOT_BEGUN = Long.MAX_VALUE;

  private final String node;
  private volatile long lastOldIndex = NOT_BEGUN;

  /**
   * @param node this node
   */
  ExpiryLog(String node) {
    this.node = node;
  }

  /**
   * What expired while this node was away is no news. Only the first call counts.
   *
   * @param lastIndex the last entry that it knows of, now that it has heard from a leader
   */
  void beginAfter(LongSupplier lastIndex) {
    if (lastOldIndex == NOT_BEGUN) {
      lastOldIndex = lastIndex.getAsLong();
    }
  }

  /** What has happened by one entry. */
  void applied(long index, List<Event> events) {
    if (index <= lastOldIndex || events.isEmpty() || !LOG.isInfoEnabled()) {
      return;
    }
    Map<String, Expiries> byHolder = new LinkedHashMap<>();
    for (Event event : events) {
      if (event instanceof Event.Expired expired) {
        byHolder.computeIfAbsent(expired.holder().node(), unused -> new Expiries(expired)).count++;
      }
    }
    byHolder.forEach((holder, expiries) -> LOG.info("node {}: {}", node, expiries.text(holder)));
  }

  private static final class Expiries {

    private final Event.Expired first;
    private int count;

    Expiries(Event.Expired first) {
      this.first = first;
    }

    String text(String holder) {
      String others = count == 1 ? "" : " and " + (count - 1) + " more";
      return "%s did not renew in time: lease '%s' of '%s'%s expired and may be granted to others"
          .formatted(holder, first.name(), first.holder().owner(), others);
    }
  }
}
