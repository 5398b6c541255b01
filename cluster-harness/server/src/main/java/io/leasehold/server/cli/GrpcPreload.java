package io.leasehold.server.cli;

import io.leasehold.internal.concurrent.Threads;
import io.leasehold.store.logging.QueuedLogger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.netty.channel.DefaultChannelId;
import org.apache.ratis.thirdparty.io.netty.handler.codec.http2.DefaultHttp2FrameReader;
import org.apache.ratis.thirdparty.io.netty.handler.codec.http2.DefaultHttp2FrameWriter;
import org.jspecify.annotations.Nullable;

/**
 * Initializes gRPC's classes on a second core while picocli builds its model, which takes about as
 * long. It opens no connection.
 */
final class GrpcPreload {

  private static final QueuedLogger LOG = QueuedLogger.of(GrpcPreload.class);

  /** Stays idle and open, because closing it would start a thread to close gRPC's event loops. */
  @SuppressWarnings("UnusedVariable") // gRPC reports an open channel that is garbage collected
  private static @Nullable ManagedChannel idle;

  private GrpcPreload() {}

  /**
   * Join the result before the command executes: two threads that initialize the same classes in
   * different orders can deadlock, and {@code run} must see only the file descriptors that it
   * inherited.
   */
  static CompletableFuture<?> start(String... args) {
    // Without the launcher's option, Java would warn about Unsafe before `run` can prevent that.
    if (!"allow".equals(System.getProperty("sun.misc.unsafe.memory.access"))
        || Runtime.getRuntime().availableProcessors() < 2
        || !expectsClientPort(List.of(args), System.getenv())) {
      return CompletableFuture.completedFuture(false);
    }
    return CompletableFuture.runAsync(
        GrpcPreload::load, task -> Threads.daemons("grpc-preload").newThread(task).start());
  }

  /** Guesses without parsing. A wrong guess costs only time. */
  static boolean expectsClientPort(List<String> args, Map<String, String> environment) {
    return !args.isEmpty()
        && !args.getFirst().equals("node")
        && !hasOption(args, "--http")
        && (hasOption(args, "--connect") || environment.containsKey("LEASEHOLD_CONNECT"));
  }

  private static boolean hasOption(List<String> args, String name) {
    return args.stream().anyMatch(arg -> arg.equals(name) || arg.startsWith(name + "="));
  }

  private static void load() {
    try {
      idle =
          NettyChannelBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
              .usePlaintext()
              .directExecutor()
              .build();
      var _ = DefaultChannelId.newInstance();
      new DefaultHttp2FrameReader().close();
      new DefaultHttp2FrameWriter().close();
    } catch (RuntimeException | LinkageError e) {
      LOG.debug("cannot preload gRPC; the command's connection will report the failure", e);
    }
  }
}
