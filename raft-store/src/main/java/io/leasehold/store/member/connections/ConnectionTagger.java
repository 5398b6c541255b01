package io.leasehold.store.member.connections;

import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiationEvent;
import org.apache.ratis.thirdparty.io.grpc.netty.ProtocolNegotiationEvent;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelInboundHandlerAdapter;

/**
 * The first handler in the pipeline: tags calls with their {@link Connection} and reports buffer
 * allocation failures. Confined to the connection's event loop.
 */
final class ConnectionTagger extends ChannelInboundHandlerAdapter {

  private final Connection connection;
  private final OutOfMemoryLog memory;

  ConnectionTagger(Connection connection, OutOfMemoryLog memory) {
    this.connection = connection;
    this.memory = memory;
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    context.fireUserEventTriggered(
        event instanceof ProtocolNegotiationEvent negotiation ? named(negotiation) : event);
  }

  private ProtocolNegotiationEvent named(ProtocolNegotiationEvent event) {
    return InternalProtocolNegotiationEvent.withAttributes(
        event,
        InternalProtocolNegotiationEvent.getAttributes(event).toBuilder()
            .set(Connection.ATTRIBUTE, connection)
            .build());
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
    if (failure instanceof OutOfMemoryError) {
      memory.isOut(failure);
    }
    context.fireExceptionCaught(failure);
  }
}
