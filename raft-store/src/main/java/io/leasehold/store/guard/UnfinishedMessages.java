package io.leasehold.store.guard;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What the beginnings of messages take whose ends have not come, of all callers together: gRPC
 * keeps them, and bounds only how large one may become. When it is too much those go that have
 * begun first, from the address with most first: a member's message is there in a moment, and who
 * begins many pushes itself out. Safe for many threads.
 *
 * @param <C> a call
 */
final class UnfinishedMessages<C> {

  private final long bytesMax;
  private final Object lock = new Object();

  /** Who has begun first comes first. */
  @GuardedBy("lock")
  private final Map<C, Beginning> beginnings = new LinkedHashMap<>();

  @GuardedBy("lock")
  private long bytes;

  private record Beginning(Object host, long size) implements Quota {

    Beginning and(Beginning more) {
      return new Beginning(host, size + more.size);
    }
  }

  /**
   * @param bytesMax that they may take
   */
  UnfinishedMessages(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  /**
   * More of a message has come.
   *
   * @param more the bytes that it takes
   * @return which calls have to go for it, and are forgotten; this one may be among them
   */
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

  /** The message is finished, or the call has ended. */
  void over(C call) {
    synchronized (lock) {
      Beginning beginning = beginnings.remove(call);
      if (beginning != null) {
        bytes -= beginning.size;
      }
    }
  }
}
