package io.leasehold.store.member.patches;

import java.util.List;
import java.util.stream.Stream;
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

  private final List<SharedResourceHolder.Resource<?>> groups =
      Stream.of(RatisNames.ACCEPTOR_LOOPS, RatisNames.WORKER_LOOPS)
          .flatMap(EventLoops::find)
          .toList();

  private static Stream<SharedResourceHolder.Resource<?>> find(PrivateName group) {
    try {
      return Stream.of((SharedResourceHolder.Resource<?>) group.asField().get(null));
    } catch (ReflectiveOperationException _) {
      return Stream.empty(); // RatisNames has warned.
    }
  }

  /** Throws {@link IllegalStateException} if a loop has ended. */
  public void check() {
    for (SharedResourceHolder.Resource<?> group : groups) {
      check(group);
    }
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
