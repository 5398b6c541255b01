package io.leasehold.server.http;

import com.sun.management.UnixOperatingSystemMXBean;
import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.time.Timer;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Limits a port's open connections, because the store fails if the process runs out of file
 * descriptors. Only idle connections are evicted, never a request in progress or a stream. Confined
 * to the event loop.
 */
final class Connections<C> {

  /** A quarter of the process' file descriptors, but at least 200 and at most 2,000. */
  static final int OPEN_MAX = Math.clamp(descriptorLimit() / 4, 200, 2_000);

  /**
   * The idle connections that are kept, so that new ones do not evict each other before their first
   * request.
   */
  static final int NEW_MAX = OPEN_MAX / 10;

  /** The time that a new connection has to send the headers of its first request. */
  static final Duration HEADER_TIMEOUT = Duration.ofSeconds(10);

  private static final QueuedLogger LOG = QueuedLogger.of(Connections.class);
  private static final Duration WARNING_INTERVAL = Duration.ofMinutes(1);

  private final Timer timer;
  private final Consumer<C> abort;
  private final Map<C, State> open = new HashMap<>();

  /** Connections without a pending request, longest idle first. */
  private final Set<C> idle = new LinkedHashSet<>();

  /** The same for holders, which would need a handshake for their next renewal. */
  private final Set<C> idleHolders = new LinkedHashSet<>();

  private boolean hasWarned;

  /**
   * Creates an empty set of connections.
   *
   * @param timer runs its tasks on the event loop
   * @param abort closes a connection immediately
   */
  Connections(Timer timer, Consumer<C> abort) {
    this.timer = timer;
    this.abort = abort;
  }

  private static long descriptorLimit() {
    return ModuleLayer.boot().findModule("jdk.management").isPresent()
            && ManagementFactory.getOperatingSystemMXBean()
                instanceof UnixOperatingSystemMXBean unix
        ? unix.getMaxFileDescriptorCount()
        : Long.MAX_VALUE;
  }

  private static final class State {
    private final Timer.Cancellable headerTimeout;
    private int requests;
    private boolean servesHolder;

    State(Timer.Cancellable headerTimeout) {
      this.headerTimeout = headerTimeout;
    }
  }

  /** Registers a connection. At the limit, closes the longest idle one, or else the new one. */
  void opened(C connection) {
    if (open.size() >= OPEN_MAX) {
      warn();
      Set<C> evictable = idle.size() > NEW_MAX || idleHolders.isEmpty() ? idle : idleHolders;
      if (evictable.isEmpty()) {
        abort.accept(connection);
        return;
      }
      close(evictable.iterator().next());
    }
    open.put(connection, new State(timer.schedule(HEADER_TIMEOUT, () -> close(connection))));
    idle.add(connection);
  }

  void headersReceived(C connection) {
    State state = open.get(connection);
    if (state != null) {
      state.headerTimeout.cancel();
    }
  }

  /** Called once the whole request has arrived, so that a slow upload counts as idle. */
  void requestStarted(C connection) {
    State state = open.get(connection);
    if (state != null) {
      state.requests++;
      idleHolders.remove(connection);
      idle.remove(connection);
    }
  }

  void requestEnded(C connection) {
    State state = open.get(connection);
    if (state != null && --state.requests == 0) {
      idle.remove(connection);
      (state.servesHolder ? idleHolders : idle).add(connection);
    }
  }

  /** A request that waits for admission has had no effect, so its connection counts as idle. */
  void setQueued(C connection, boolean queued) {
    if (queued && open.containsKey(connection)) {
      idle.add(connection);
    } else {
      idle.remove(connection);
    }
  }

  /** Makes a connection among the last to be evicted, from the end of its current request on. */
  void servesHolder(C connection) {
    State state = open.get(connection);
    if (state != null) {
      state.servesHolder = true;
    }
  }

  /** Called when either side has closed the connection. */
  void closed(C connection) {
    State state = open.remove(connection);
    if (state != null) {
      state.headerTimeout.cancel();
      idle.remove(connection);
      idleHolders.remove(connection);
    }
  }

  int size() {
    return open.size();
  }

  private void close(C connection) {
    closed(connection);
    abort.accept(connection);
  }

  private void warn() {
    if (hasWarned) {
      return;
    }
    hasWarned = true;
    var _ = timer.schedule(WARNING_INTERVAL, () -> hasWarned = false);
    LOG.warn(
        "HTTP connection limit of {} reached. Each new connection closes the longest"
            + " idle one, or is closed if none is idle. Find the client with `ss -tnp`."
            + " Logged at most once a minute",
        OPEN_MAX);
  }
}
