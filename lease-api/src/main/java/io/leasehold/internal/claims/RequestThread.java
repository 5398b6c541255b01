package io.leasehold.internal.claims;

import io.leasehold.internal.concurrent.Pools;
import io.leasehold.internal.concurrent.ThreadContext;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;

/**
 * A thread that calls a store's client library. Even an asynchronous call can block, for example in
 * an application's gRPC interceptor, and must not delay a deadline. Thread-safe.
 */
final class RequestThread implements Executor, AutoCloseable {

  /** Further requests are dropped, and time out as if the network had lost them. */
  private static final int QUEUED_MAX = 250_000;

  private final ThreadPoolExecutor thread;

  /** The thread starts with the first request. */
  RequestThread(String name) {
    thread = Pools.single(QUEUED_MAX, ThreadContext.capture().daemons(name));
    thread.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy());
  }

  @Override
  public void execute(Runnable request) {
    try {
      thread.execute(() -> runLogged(request));
    } catch (OutOfMemoryError noThread) {
      LeaseClient.logDebug("Cannot start a call of the store's client; dropping it", noThread);
    }
  }

  private static void runLogged(Runnable request) {
    try {
      request.run();
    } catch (RuntimeException | Error failure) {
      // Keep this thread, because a replacement might not start.
      LeaseClient.logDebug("A call of the store's client failed", failure);
    }
  }

  /** Ends the thread after the queued requests, so that no watch stays open. Does not wait. */
  @Override
  public void close() {
    thread.shutdown();
  }
}
