package io.leasehold.raft.internal.runtime;

import io.leasehold.concurrent.Threads;
import java.util.concurrent.CountDownLatch;

/** Keeps the JVM running after its main thread has ended, for as long as it is open. */
public final class JvmExitBlocker implements AutoCloseable {

  private final CountDownLatch closed = new CountDownLatch(1);
  private final Thread thread;

  private JvmExitBlocker(String nodeId) {
    thread = Threads.nonDaemon("lease-node-" + nodeId, this::stay);
  }

  public static JvmExitBlocker start(String nodeId) {
    JvmExitBlocker started = new JvmExitBlocker(nodeId);
    started.thread.start();
    return started;
  }

  private void stay() {
    while (closed.getCount() > 0) {
      try {
        closed.await();
      } catch (InterruptedException e) {
        // Only closing ends it.
      }
    }
  }

  @Override
  public void close() {
    closed.countDown();
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // it ends by itself now
    }
  }
}
