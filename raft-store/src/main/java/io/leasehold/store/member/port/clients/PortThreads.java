package io.leasehold.store.member.port.clients;

import io.leasehold.internal.concurrent.Pools;
import io.leasehold.internal.concurrent.Threads;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.channel.nio.NioEventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.util.concurrent.EventExecutor;

/**
 * The threads of a client port. They are separate from the Raft port's, so that clients cannot
 * delay heartbeats. Tasks submitted after closing are dropped. Thread-safe.
 */
final class PortThreads implements Executor, Timer, AutoCloseable {

  final EventLoopGroup loop;

  /**
   * The event loops for network I/O: the port's thread for plaintext, and separate threads for TLS,
   * so that encryption does not delay requests.
   */
  final EventLoopGroup io;

  final ExecutorService reader;
  final ExecutorService counter;

  PortThreads(String node, boolean tls) {
    String name = "leasehold-" + node + "-clients";
    this.loop = new NioEventLoopGroup(1, Threads.daemons(name));
    this.io =
        tls
            ? new NioEventLoopGroup(
                Math.min(4, Runtime.getRuntime().availableProcessors()),
                Threads.numberedDaemons(name + "-tls"))
            : loop;
    this.reader = Pools.single(Threads.daemons(name + "-reads"));
    this.counter = Pools.single(Threads.daemons(name + "-quotas"));
    // Start the threads now, so that no request depends on the process having one to spare.
    reader.execute(() -> {});
    counter.execute(() -> {});
  }

  @Override
  public void execute(Runnable task) {
    try {
      loop.execute(task);
    } catch (RejectedExecutionException _) {
      // The port is closed, and so are the streams that the task would serve.
    }
  }

  /** Must be called on the port's thread. */
  @Override
  public Cancellable schedule(Duration delay, Runnable task) {
    var scheduled = loop.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
    return () -> scheduled.cancel(false);
  }

  /** Whether an event loop has ended, as it does after some errors. */
  boolean hasEnded() {
    for (EventExecutor each : io) {
      if (each.isShuttingDown()) {
        return true;
      }
    }
    return loop.isShuttingDown();
  }

  @Override
  public void close() {
    reader.shutdown();
    counter.shutdown();
    for (EventLoopGroup group : List.of(io, loop)) {
      group.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(1, TimeUnit.SECONDS);
    }
  }
}
