package io.leasehold.raft.internal.network;

import io.leasehold.store.guard.ClientTls;
import io.leasehold.time.Timer;
import java.util.concurrent.Executor;

/**
 * Refreshes a client's TLS files periodically, since an established connection never reads them.
 * The next check is scheduled after the last, so a stalled file system occupies one thread.
 * Thread-safe.
 */
final class TlsRefresh implements AutoCloseable {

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
    blocking.execute(this::refresh);
  }

  private void refresh() {
    var pause = tls.refresh();
    synchronized (this) {
      if (!closed) {
        next = timer.schedule(pause, this::start);
      }
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    next.cancel();
  }
}
