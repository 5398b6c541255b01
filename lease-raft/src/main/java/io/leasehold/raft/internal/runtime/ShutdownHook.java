package io.leasehold.raft.internal.runtime;

import io.leasehold.internal.concurrent.Threads;

/** Runs a provider's close on JVM shutdown. Closing this object removes the hook. */
public final class ShutdownHook implements AutoCloseable {

  private final Thread thread;

  private ShutdownHook(Thread thread) {
    this.thread = thread;
  }

  public static ShutdownHook install(Runnable close, String nodeId) {
    Thread thread = Threads.named("lease-shutdown-" + nodeId, close);
    Runtime.getRuntime().addShutdownHook(thread);
    return new ShutdownHook(thread);
  }

  @Override
  public void close() {
    try {
      Runtime.getRuntime().removeShutdownHook(thread);
    } catch (IllegalStateException e) {
      // The JVM is already shutting down, possibly in this hook.
    }
  }
}
