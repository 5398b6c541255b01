package io.leasehold.raft.internal.runtime;

import io.leasehold.concurrent.Threads;

/**
 * Closes a provider when the JVM shuts down, and keeps the JVM until it is closed, also by another
 * thread; closing it takes the provider's hook away again.
 */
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
      // The JVM is shutting down, and it may be this very hook that closes the provider.
    }
  }
}
