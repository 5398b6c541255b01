package io.leasehold.server.http;

import io.leasehold.Subscription;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Limits the memory of responses that callers have not read, by closing the connection of the
 * oldest. That one is not counted, so a response of any size can be sent. Confined to the event
 * loop.
 */
final class UnsentResponses<C> {

  static final int BYTES_MAX = 64 << 20;

  /** The headers, and the objects that a pending write retains. */
  private static final int OVERHEAD_BYTES = 4 << 10;

  private final Consumer<C> abort;
  private final Set<Unsent> unsent = new LinkedHashSet<>();
  private long total;

  UnsentResponses(Consumer<C> abort) {
    this.abort = abort;
  }

  /** Counts a response until the result is closed. */
  Subscription add(C connection, int bodyBytes) {
    Unsent added = new Unsent(connection, (long) bodyBytes + OVERHEAD_BYTES);
    unsent.add(added);
    total += added.bytes;
    while (total > BYTES_MAX) {
      Unsent oldest = unsent.iterator().next();
      if (total - Math.max(oldest.bytes, added.bytes) <= BYTES_MAX) {
        break;
      }
      oldest.close();
      abort.accept(oldest.connection);
    }
    return added;
  }

  private final class Unsent implements Subscription {
    final C connection;
    final long bytes;

    Unsent(C connection, long bytes) {
      this.connection = connection;
      this.bytes = bytes;
    }

    @Override
    public void close() {
      if (unsent.remove(this)) {
        total -= bytes;
      }
    }
  }
}
