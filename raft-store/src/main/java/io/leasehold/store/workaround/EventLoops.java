package io.leasehold.store.workaround;

import java.lang.reflect.Field;
import org.apache.ratis.thirdparty.io.grpc.internal.SharedResourceHolder;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.util.concurrent.EventExecutor;

/**
 * Checks the Netty event loops that carry all traffic between members. An {@link Error} ends a loop
 * permanently, and Netty keeps assigning connections to it. Thread-safe.
 *
 * <p>Ratis' copy of gRPC shares the loops between all nodes in a class loader, and offers no public
 * way to reach them.
 */
public final class EventLoops {

  private final SharedResourceHolder.Resource<?> acceptors = find("DEFAULT_BOSS_EVENT_LOOP_GROUP");
  private final SharedResourceHolder.Resource<?> workers = find("DEFAULT_WORKER_EVENT_LOOP_GROUP");

  private static SharedResourceHolder.Resource<?> find(String name) {
    try {
      Field field =
          Class.forName("org.apache.ratis.thirdparty.io.grpc.netty.Utils").getDeclaredField(name);
      field.setAccessible(true);
      return (SharedResourceHolder.Resource<?>) field.get(null);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("ratis-thirdparty-misc lacks " + name + "; use version 1.1.0", e);
    }
  }

  /** Throws {@link IllegalStateException} if a loop has ended. */
  public void check() {
    check(acceptors);
    check(workers);
  }

  private static <T> void check(SharedResourceHolder.Resource<T> resource) {
    T group = SharedResourceHolder.get(resource);
    try {
      for (EventExecutor loop : (EventLoopGroup) group) {
        if (loop.isShuttingDown()) {
          throw new IllegalStateException(
              "a network event loop has ended", loop.terminationFuture().cause());
        }
      }
    } finally {
      SharedResourceHolder.release(resource, group);
    }
  }
}
