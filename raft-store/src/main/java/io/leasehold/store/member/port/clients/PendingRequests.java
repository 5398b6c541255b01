package io.leasehold.store.member.port.clients;

import io.leasehold.store.protocol.ClientProtocol;
import java.util.concurrent.atomic.AtomicLong;

/** Limits one client's unanswered requests of one kind. Confined to the port's thread. */
final class PendingRequests {

  private static final long CLIENT_BYTES_MAX = 8 << 20;
  static final long TOTAL_BYTES_MAX = 32 << 20;

  /**
   * Each client may use this much memory even if the limit for all clients is reached, so that
   * other clients cannot prevent its renewals.
   */
  private static final long RESERVED_BYTES = 8 << 10;

  private final AtomicLong total;
  private int count;
  private long bytes;

  PendingRequests(AtomicLong total) {
    this.total = total;
  }

  /** Admits a request of this encoded size unless it exceeds a limit. */
  boolean tryAdd(int size) {
    long cost = cost(size);
    if (count >= ClientProtocol.IN_FLIGHT_MAX
        || bytes + cost > CLIENT_BYTES_MAX
        || (bytes + cost > RESERVED_BYTES && total.get() + cost > TOTAL_BYTES_MAX)) {
      return false;
    }
    count++;
    bytes += cost;
    total.addAndGet(cost);
    return true;
  }

  void remove(int size) {
    count--;
    bytes -= cost(size);
    total.addAndGet(-cost(size));
  }

  /** Estimates a request's memory, including its futures and its decoded and re-encoded copies. */
  private static long cost(int size) {
    return 1_024 + 4L * size;
  }
}
