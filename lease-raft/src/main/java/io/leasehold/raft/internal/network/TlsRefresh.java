package io.leasehold.raft.internal.network;

import io.leasehold.store.tls.ClientTls;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.concurrent.Executor;

/**
 * Refreshes a client's TLS files periodically, since an established connection never reads them.
 * The next check is scheduled after the last, so a stalled file system occupies one thread.
 * Thread-safe.
 */
final class TlsRefresh implements AutoCloseable {

  private static final Duration RETRY_DELAY = Duration.ofMinutes(1);

  private final ClientTls tls;
  private final Timer timer;
  private final Executor blocking;
  private Timer.Cancellable next = () -> {};
  private boolean closed;

  TlsRefresh(ClientTls tls, Timer timer, Executor blocking) {
    this.tls = tls;
    this.timer = timer;
    this.blocking = blocking;
  }

  /** Checks now, and then until closed. */
  void start() {
    try {
      blocking.execute(() -> schedule(tls.refresh()));
    } catch (OutOfMemoryError noThread) { // if uncaught on the timer, it would stop the client
      schedule(RETRY_DELAY);
    }
  }

  private synchronized void schedule(Duration pause) {
    if (!closed) {
      next = timer.schedule(pause, this::start);
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    next.cancel();
  }
}
