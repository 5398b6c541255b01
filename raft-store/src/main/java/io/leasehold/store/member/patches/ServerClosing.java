package io.leasehold.store.member.patches;

import io.leasehold.internal.concurrent.Threads;
import io.leasehold.store.logging.QueuedLogger;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.server.RaftServer;

/**
 * Closes a Raft server in bounded time. Confined to the thread that closes the node.
 *
 * <p>Ratis waits up to 3 s for each of its two connections to an unresponsive member. Its waiting
 * threads are not exposed, but inherit the closing thread's group. After a grace period, this class
 * interrupts only those that wait for a connection, and Ratis then drops it.
 */
public final class ServerClosing {

  private static final QueuedLogger LOG = QueuedLogger.of(ServerClosing.class);

  /** The time allowed for a graceful shutdown of connections. */
  private static final Duration GRACE = Duration.ofMillis(30);

  private static final Duration LIMIT = Duration.ofSeconds(5);
  private static final Duration STEP = Duration.ofMillis(5);

  private final ThreadGroup group;
  private final Thread thread;
  private final Runnable close;

  /**
   * @param name the closing thread's name
   * @param close closes the server and dependent resources
   */
  public ServerClosing(String name, Runnable close) {
    group = new ThreadGroup(name);
    this.close = close;
    thread = Threads.create(group, name, true, close);
  }

  /**
   * Waits for the close, which continues in the background after a timeout. If no thread can be
   * started, it closes on this one, without a timeout.
   */
  public void run() {
    if (!Threads.tryStart(thread)) {
      close.run();
      return;
    }
    try {
      for (long waited = 0; thread.isAlive() && waited < LIMIT.toMillis(); ) {
        if (waited >= GRACE.toMillis()) {
          dropConnections();
        }
        thread.join(STEP.toMillis());
        waited += STEP.toMillis();
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    if (thread.isAlive()) {
      LOG.warn("{} continues in the background", thread.getName());
    }
  }

  /**
   * Closes a server on this thread. Ratis closes its groups and its connections on new threads. If
   * it gets none, it gives up and ignores later calls, while the member still votes and
   * acknowledges entries.
   */
  public static void close(RaftServer server, ServerView local) throws IOException {
    try {
      server.close();
    } catch (OutOfMemoryError e) {
      if (!Threads.isShortage(e)) {
        throw e;
      }
      if (local.isBound()) {
        local.division().close();
      }
      server.close(); // only stops the pause monitor
      closePort(server);
    }
  }

  /** Ratis closes the port first, and needs threads only for its own connections afterwards. */
  private static void closePort(RaftServer server) throws IOException {
    try {
      server.getServerRpc().close();
    } catch (OutOfMemoryError e) {
      if (!Threads.isShortage(e)) {
        throw e;
      }
      LOG.debug("No thread closes the connections to the other members", e);
    }
  }

  private void dropConnections() {
    Thread[] threads = new Thread[group.activeCount() + 8];
    int count = group.enumerate(threads);
    Arrays.stream(threads, 0, count)
        .filter(ServerClosing::waitsForConnection)
        .forEach(Thread::interrupt);
  }

  private static boolean waitsForConnection(Thread thread) {
    // The state is checked first, because taking a stack trace pauses the JVM.
    return thread.getState() == Thread.State.TIMED_WAITING
        && Arrays.stream(thread.getStackTrace())
            .anyMatch(frame ->
                frame.getClassName().equals(GrpcUtil.class.getName())
                    && RatisNames.SHUTDOWN_CHANNEL.isNamed(frame.getMethodName()));
  }
}
