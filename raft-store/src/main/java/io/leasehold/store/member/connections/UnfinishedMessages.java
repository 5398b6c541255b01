package io.leasehold.store.member.connections;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Limits the total memory of partially received messages; gRPC limits only their individual size.
 * Evicts the oldest from the host with the highest usage, which spares members, whose messages
 * complete quickly. Thread-safe.
 *
 * @param <C> a call
 */
final class UnfinishedMessages<C> {

  private final long bytesMax;
  private final Object lock = new Object();

  /** The calls with a partially received message, oldest first. */
  @GuardedBy("lock")
  private final Map<C, Beginning> beginnings = new LinkedHashMap<>();

  @GuardedBy("lock")
  private long bytes;

  private record Beginning(Object host, long size) implements Quota {

    Beginning and(Beginning more) {
      return new Beginning(host, size + more.size);
    }
  }

  UnfinishedMessages(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  /** Charges a call for {@code more} bytes and returns the calls evicted, which may include it. */
  List<C> came(C call, @Nullable SocketAddress from, long more) {
    synchronized (lock) {
      beginnings.merge(call, new Beginning(Quota.host(from), more), Beginning::and);
      bytes += more;
      List<C> gone = new ArrayList<>();
      while (bytes > bytesMax) {
        C first = Quota.firstOfMost(beginnings);
        over(first);
        gone.add(first);
      }
      return gone;
    }
  }

  /** Stops counting a call's bytes, once its message is complete or the call has ended. */
  void over(C call) {
    synchronized (lock) {
      Beginning beginning = beginnings.remove(call);
      if (beginning != null) {
        bytes -= beginning.size;
      }
    }
  }
}
