package io.leasehold.harness.http;

import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The open connections of a port, of which there are never more than a limit: each is a file of the
 * process, and a store that can open none ends. One that has a call under way, be it a long wait or
 * a stream, is closed for no other. Confined to the loop.
 */
final class Connections<C> {

  static final int OPEN_MAX = 200;

  /** From a connection's opening until the whole head of its first request is there. */
  static final Duration HEAD_MAX = Duration.ofSeconds(10);

  private static final Logger LOG = LoggerFactory.getLogger(Connections.class);
  private static final Duration BETWEEN_WARNINGS = Duration.ofMinutes(1);

  private final Timer timer;
  private final Consumer<C> breakOff;
  private final Map<C, Open> open = new HashMap<>();

  /** Those without a call, the one that has been so for longest first. */
  private final Set<C> idle = new LinkedHashSet<>();

  private boolean hasWarned;

  /**
   * @param timer whose tasks run on the loop
   * @param breakOff closes a connection at once
   */
  Connections(Timer timer, Consumer<C> breakOff) {
    this.timer = timer;
    this.breakOff = breakOff;
  }

  /** What is known of an open connection. */
  private static final class Open {
    private final Timer.Cancellable headLimit;
    private int calls;

    Open(Timer.Cancellable headLimit) {
      this.headLimit = headLimit;
    }
  }

  /** One was opened; it, or another one for it, is closed if there are too many. */
  void opened(C connection) {
    if (open.size() >= OPEN_MAX) {
      warn();
      if (idle.isEmpty()) {
        breakOff.accept(connection);
        return;
      }
      close(idle.iterator().next());
    }
    open.put(connection, new Open(timer.schedule(HEAD_MAX, () -> close(connection))));
    idle.add(connection);
  }

  /** The whole head of a request has come. */
  void asked(C connection) {
    Open known = open.get(connection);
    if (known != null) {
      known.headLimit.cancel();
    }
  }

  /** A call begins; a request that has yet to come to its end is none. */
  void callBegan(C connection) {
    Open known = open.get(connection);
    if (known != null) {
      known.calls++;
      idle.remove(connection);
    }
  }

  /** A call was answered. */
  void callEnded(C connection) {
    Open known = open.get(connection);
    if (known != null && --known.calls == 0) {
      idle.add(connection);
    }
  }

  /** One is closed, whoever did it. */
  void closed(C connection) {
    Open known = open.remove(connection);
    if (known != null) {
      known.headLimit.cancel();
      idle.remove(connection);
    }
  }

  /** How many are open. */
  int size() {
    return open.size();
  }

  private void close(C connection) {
    closed(connection);
    breakOff.accept(connection);
  }

  private void warn() {
    if (hasWarned) {
      return;
    }
    hasWarned = true;
    var unused = timer.schedule(BETWEEN_WARNINGS, () -> hasWarned = false);
    LOG.warn(
        "HTTP connection limit of {} reached. Each new connection closes the longest"
            + " idle one, or is closed if none is idle. Find the client with `ss -tnp`."
            + " Logged at most once a minute",
        OPEN_MAX);
  }
}
