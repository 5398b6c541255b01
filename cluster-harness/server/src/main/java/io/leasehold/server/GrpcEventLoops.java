package io.leasehold.server;

import io.leasehold.store.logging.QueuedLogger;
import java.lang.reflect.Field;
import java.util.Iterator;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.thirdparty.io.grpc.internal.SharedResourceHolder;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.util.concurrent.EventExecutor;

/**
 * Speeds up the exit of a command. HotSpot waits 300 ms for threads that are in native code, and
 * gRPC's shared event loops stay in their selectors for a second after the last channel has closed.
 */
final class GrpcEventLoops {

  private static final QueuedLogger LOG = QueuedLogger.of(GrpcEventLoops.class);

  /** gRPC's default group has the second name where there is no epoll, as on Windows and macOS. */
  private static final String THREAD_NAMES = "grpc-(default|nio)-worker-ELG.*";

  private static final String OWNER = "org.apache.ratis.thirdparty.io.grpc.netty.Utils";
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private GrpcEventLoops() {}

  /**
   * Briefly parks the loops that have started, and returns their number. Unlike a shutdown, this
   * rejects no task, so a shutdown hook can still use them.
   */
  static int pause() {
    long started =
        Thread.getAllStackTraces().keySet().stream()
            .filter(thread -> thread.getName().matches(THREAD_NAMES))
            .count();
    int paused = 0;
    try {
      if (started > 0) {
        // gRPC assigns loops to channels in iteration order, so the started loops come first. The
        // others are skipped, because submitting a task would start their threads.
        Iterator<EventExecutor> loops = sharedGroup().iterator();
        for (; paused < started && loops.hasNext(); paused++) {
          loops.next().execute(() -> LockSupport.parkNanos(PAUSE_NANOS));
        }
      }
    } catch (ReflectiveOperationException | RuntimeException e) {
      LOG.debug("cannot pause gRPC's event loops", e);
    }
    return paused;
  }

  private static EventLoopGroup sharedGroup() throws ReflectiveOperationException {
    Field resource = Class.forName(OWNER).getField("DEFAULT_WORKER_EVENT_LOOP_GROUP");
    resource.setAccessible(true);
    return (EventLoopGroup)
        SharedResourceHolder.get((SharedResourceHolder.Resource<?>) resource.get(null));
  }
}
