package io.leasehold.store.member.connections;

import static io.leasehold.store.member.connections.HandshakeAdmission.BYTES_MAX;

import io.leasehold.store.PeerRefusal;
import io.leasehold.store.tls.PreparedHandshake;
import java.nio.charset.StandardCharsets;
import javax.net.ssl.SSLException;
import org.apache.ratis.thirdparty.io.grpc.Attributes;
import org.apache.ratis.thirdparty.io.grpc.Grpc;
import org.apache.ratis.thirdparty.io.grpc.SecurityLevel;
import org.apache.ratis.thirdparty.io.grpc.internal.GrpcAttributes;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiationEvent;
import org.apache.ratis.thirdparty.io.grpc.netty.ProtocolNegotiationEvent;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBuf;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBufUtil;
import org.apache.ratis.thirdparty.io.netty.buffer.Unpooled;
import org.apache.ratis.thirdparty.io.netty.channel.Channel;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandler;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelInboundHandlerAdapter;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.ApplicationProtocolNames;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslHandler;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslHandshakeCompletionEvent;

/**
 * The member's side of one TLS handshake on the client port. It replaces gRPC's handler, which
 * gives a custom negotiator no way to move the computation off the event loop. Confined to the
 * connection's event loop.
 */
final class QueuedHandshake extends ChannelInboundHandlerAdapter {

  private static final byte[] BACKOFF =
      PreparedHandshake.BACKOFF_PROTOCOL.getBytes(StandardCharsets.US_ASCII);

  private final SslContext tls;
  private final HandshakeAdmission admission;
  private final Connection connection;
  private final ChannelHandler next;
  private final Input input = new Input();
  private ProtocolNegotiationEvent negotiation = InternalProtocolNegotiationEvent.getDefault();
  private boolean offered;
  private boolean backsOff;

  /**
   * @param next replaces this handler after a successful handshake
   */
  QueuedHandshake(
      SslContext tls, HandshakeAdmission admission, Connection connection, ChannelHandler next) {
    this.tls = tls;
    this.admission = admission;
    this.connection = connection;
    this.next = next;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    Channel channel = context.channel();
    SslHandler handler =
        new SslHandler(tls.newEngine(context.alloc()), step -> submit(channel, step));
    context
        .pipeline()
        .addBefore(context.name(), null, input)
        .addBefore(context.name(), null, handler);
  }

  /**
   * Schedules a task of the TLS engine. Only the first, which follows a complete ClientHello, can
   * be rejected because the port is busy.
   */
  private void submit(Channel channel, Runnable step) {
    if (offered) {
      admission.proceed(() -> {
        if (channel.isActive()) {
          step.run();
        }
      });
      return;
    }
    offered = true;
    var hello = new HandshakeAdmission.Hello(step, connection::rejectAsBusy);
    admission.offer(hello, connection.from(), backsOff);
    connection.closeAtEnd(() -> admission.withdraw(hello));
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof ProtocolNegotiationEvent started) {
      negotiation = started;
    } else if (!(event instanceof SslHandshakeCompletionEvent handshake)) {
      context.fireUserEventTriggered(event);
    } else if (handshake.isSuccess()) {
      completed(context);
    } else {
      context.fireExceptionCaught(handshake.cause());
    }
  }

  private void completed(ChannelHandlerContext context) {
    SslHandler handler = context.pipeline().get(SslHandler.class);
    if (!ApplicationProtocolNames.HTTP_2.equals(handler.applicationProtocol())) {
      context.fireExceptionCaught(new SSLException("the peer does not offer HTTP/2"));
      return;
    }
    Attributes attributes =
        InternalProtocolNegotiationEvent.getAttributes(negotiation).toBuilder()
            .set(GrpcAttributes.ATTR_SECURITY_LEVEL, SecurityLevel.PRIVACY_AND_INTEGRITY)
            .set(Grpc.TRANSPORT_ATTR_SSL_SESSION, handler.engine().getSession())
            .build();
    context.pipeline().remove(input).replace(context.name(), null, next);
    context.fireUserEventTriggered(
        InternalProtocolNegotiationEvent.withAttributes(negotiation, attributes));
  }

  /** Inspects the bytes of the handshake before the engine does. */
  private final class Input extends ChannelInboundHandlerAdapter {

    private long received;

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      ByteBuf bytes = (ByteBuf) message;
      received += bytes.readableBytes();
      if (received > BYTES_MAX) {
        bytes.release();
        connection.evict(
            PeerRefusal.TOO_LARGE,
            "more than %s KB during the TLS handshake".formatted(BYTES_MAX >> 10));
        return;
      }
      // The search misses the ALPN protocol name if it is split between two reads. The client then
      // only gets the higher queue limits of a peer without backoff.
      backsOff |= !offered && ByteBufUtil.indexOf(Unpooled.wrappedBuffer(BACKOFF), bytes) >= 0;
      context.fireChannelRead(message);
    }
  }
}
