package io.leasehold.store.tls;

import io.leasehold.store.member.connections.HandshakeQueue;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSessionContext;
import org.apache.ratis.thirdparty.com.google.common.base.Optional;
import org.apache.ratis.thirdparty.io.grpc.internal.FixedObjectPool;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalNettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiator.ProtocolNegotiator;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiators;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBufAllocator;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandler;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelInboundHandlerAdapter;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.ApplicationProtocolNames;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.ApplicationProtocolNegotiator;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.jspecify.annotations.Nullable;

/**
 * The TLS context for one connection of a client that backs off from a busy member. It generates
 * the ClientHello's keys in advance, because Netty would do so on the event loop. Thread-safe.
 */
public final class PreparedHandshake extends SslContext {

  /** Offered through ALPN and never selected; see {@link HandshakeQueue}. */
  public static final String BACKOFF_PROTOCOL = "leasehold-backoff";

  private final SslContext context;
  private final AtomicReference<@Nullable SSLEngine> prepared;

  /** Takes milliseconds of CPU time. The host and port select the session to resume. */
  public PreparedHandshake(SslContext context, String host, int port) throws SSLException {
    SSLEngine engine = context.newEngine(ByteBufAllocator.DEFAULT, host, port);
    SSLParameters parameters = engine.getSSLParameters();
    parameters.setApplicationProtocols(
        new String[] {ApplicationProtocolNames.HTTP_2, BACKOFF_PROTOCOL});
    engine.setSSLParameters(parameters);
    engine.beginHandshake();
    this.context = context;
    this.prepared = new AtomicReference<>(engine);
  }

  /** Makes a channel use this handshake, and compute its later steps on an executor. */
  public NettyChannelBuilder applyTo(NettyChannelBuilder builder, Executor steps) {
    ProtocolNegotiator ofGrpc =
        InternalProtocolNegotiators.tls(
            this, new FixedObjectPool<>(steps), Optional.absent(), null, null);
    InternalNettyChannelBuilder.setProtocolNegotiatorFactory(
        builder,
        () -> new WrappedNegotiator(ofGrpc, grpc -> new SendHello(ofGrpc.newHandler(grpc))));
    return builder;
  }

  @Override
  public SSLEngine newEngine(ByteBufAllocator allocator) {
    return context.newEngine(allocator);
  }

  /**
   * Returns the prepared engine on the first call, and a new one afterwards. gRPC calls this again
   * if it reconnects before a failed channel is closed.
   */
  @Override
  public SSLEngine newEngine(ByteBufAllocator allocator, String peerHost, int peerPort) {
    SSLEngine engine = prepared.getAndSet(null);
    return engine == null ? context.newEngine(allocator, peerHost, peerPort) : engine;
  }

  @Override
  public boolean isClient() {
    return true;
  }

  @Override
  public List<String> cipherSuites() {
    return context.cipherSuites();
  }

  @Override
  @SuppressWarnings("deprecation") // The method is abstract, and gRPC calls it.
  public ApplicationProtocolNegotiator applicationProtocolNegotiator() {
    return context.applicationProtocolNegotiator();
  }

  @Override
  public SSLSessionContext sessionContext() {
    return context.sessionContext();
  }

  /**
   * Flushes a new connection. If an engine has already begun its handshake, Netty sends the
   * ClientHello only on a flush.
   */
  private static final class SendHello extends ChannelInboundHandlerAdapter {

    private final ChannelHandler ofGrpc;

    SendHello(ChannelHandler ofGrpc) {
      this.ofGrpc = ofGrpc;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
      context.pipeline().addBefore(context.name(), null, ofGrpc);
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
      context.flush().fireChannelActive();
      context.pipeline().remove(this);
    }
  }
}
