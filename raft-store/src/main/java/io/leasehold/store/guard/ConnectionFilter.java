package io.leasehold.store.guard;

import io.leasehold.time.Ticker;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerStreamTracer;
import org.apache.ratis.thirdparty.io.grpc.netty.GrpcHttp2ConnectionHandler;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiator;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiators;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.netty.channel.AdaptiveRecvByteBufAllocator;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandler;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelInboundHandlerAdapter;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelOption;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.apache.ratis.thirdparty.io.netty.util.AsciiString;

/**
 * A member's port: refuses connections that are not a member's before anything of them is read, and
 * says so. Without it gRPC closes them as well, but tells nobody who they were, or at length, and
 * takes as many as come. Safe for many threads.
 */
public final class ConnectionFilter {

  /** How long a caller may take to say who it is. */
  private static final long HANDSHAKE_SECONDS_MAX = 10;

  /**
   * Far more than members have, and far fewer than files that a process may open. The moment is
   * what the first bytes need on a busy machine.
   */
  private static final ConnectionLimits.Bounds CONNECTIONS =
      new ConnectionLimits.Bounds(64, Duration.ofMillis(500), 500, 1_000);

  /**
   * On a connection members have one call that lasts, and beside it votes, snapshots and questions,
   * each for seconds at most. One too many would wait until another ends.
   */
  private static final int CALLS_MAX = 64;

  /**
   * A request has at most 3 MB, as much as Ratis puts into one append; 1 MB more is for what is
   * around that, and Ratis wants it.
   */
  public static final int REQUEST_BYTES_MAX = 4 << 20;

  /** Room for the largest messages of many members at the same moment, and a part of any heap. */
  private static final long UNFINISHED_BYTES_MAX = 32 << 20;

  private final Optional<SslContext> tls;
  private final RefusalLog refusals;
  private final ConnectionLimits<Connection> limits;
  private final UnfinishedMessages<CallWatch> unfinished =
      new UnfinishedMessages<>(UNFINISHED_BYTES_MAX);
  private final OutOfMemoryLog memory;

  /**
   * @param node this node
   * @param tls what a caller has to speak; empty for none
   * @param ticker says how long it has taken to say who it is
   */
  public ConnectionFilter(
      String node, Optional<MemberTls> tls, RefusalLog refusals, Ticker ticker) {
    this.tls = tls.map(MemberTls::forBeingCalled);
    this.refusals = refusals;
    this.limits = new ConnectionLimits<>(CONNECTIONS, ticker);
    this.memory = new OutOfMemoryLog(node, ticker);
  }

  /** Has a server's connections come in here. */
  public NettyServerBuilder applyTo(NettyServerBuilder builder) {
    InternalProtocolNegotiator.ProtocolNegotiator negotiator =
        tls.map(context -> negotiator(InternalProtocolNegotiators.serverTls(context), true))
            .orElseGet(() -> negotiator(InternalProtocolNegotiators.serverPlaintext(), false));
    return builder
        .protocolNegotiator(negotiator)
        .fallbackHandlerRegistry(new UnknownMethods())
        .handshakeTimeout(HANDSHAKE_SECONDS_MAX, TimeUnit.SECONDS)
        .maxConcurrentCallsPerConnection(CALLS_MAX)
        .withChildOption(
            ChannelOption.RCVBUF_ALLOCATOR,
            new AdaptiveRecvByteBufAllocator(64, 2_048, CallWatch.PIECE_BYTES))
        .addStreamTracerFactory(
            new ServerStreamTracer.Factory() {
              @Override
              public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
                return new CallWatch(method, refusals, unfinished);
              }
            });
  }

  private InternalProtocolNegotiator.ProtocolNegotiator negotiator(
      InternalProtocolNegotiator.ProtocolNegotiator ofGrpc, boolean isTls) {
    return new InternalProtocolNegotiator.ProtocolNegotiator() {
      @Override
      public AsciiString scheme() {
        return ofGrpc.scheme();
      }

      @Override
      public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpc) {
        return new Placed(ofGrpc.newHandler(grpc), isTls);
      }

      @Override
      public void close() {
        ofGrpc.close();
      }
    };
  }

  /** Gives its place to gRPC's handler, and puts the watches beside it. */
  private final class Placed extends ChannelInboundHandlerAdapter {

    private final ChannelHandler ofGrpc;
    private final boolean isTls;

    Placed(ChannelHandler ofGrpc, boolean isTls) {
      this.ofGrpc = ofGrpc;
      this.isTls = isTls;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
      Connection connection = new Connection(context.channel(), limits, refusals);
      if (!connection.opened()) {
        return;
      }
      context.pipeline().addFirst(new ConnectionTagger(connection, memory));
      if (isTls) {
        context
            .pipeline()
            .addBefore(context.name(), null, new HandshakeWatch.Beginning(connection))
            .addAfter(context.name(), null, new HandshakeWatch(connection)); // hears of failures
      } else {
        context.pipeline().addBefore(context.name(), null, new PrefaceCheck(connection));
      }
      context.pipeline().replace(context.name(), null, ofGrpc);
    }
  }
}
