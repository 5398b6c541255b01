package io.leasehold.raft.internal.runtime;

import io.leasehold.internal.concurrent.Threads;
import java.util.concurrent.CountDownLatch;

/** A non-daemon thread that keeps the JVM running until this is closed. */
public final class JvmExitBlocker implements AutoCloseable {

  private final CountDownLatch closed = new CountDownLatch(1);
  private final Thread thread;

  private JvmExitBlocker(String nodeId) {
    thread = Threads.nonDaemon("lease-node-" + nodeId, this::awaitClose);
  }

  public static JvmExitBlocker start(String nodeId) {
    JvmExitBlocker started = new JvmExitBlocker(nodeId);
    started.thread.start();
    return started;
  }

  private void awaitClose() {
    while (closed.getCount() > 0) {
      try {
        closed.await();
      } catch (InterruptedException _) {
        // Only close() ends this thread.
      }
    }
  }

  @Override
  public void close() {
    closed.countDown();
    try {
      thread.join();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt(); // the thread ends without being joined
    }
  }
}
