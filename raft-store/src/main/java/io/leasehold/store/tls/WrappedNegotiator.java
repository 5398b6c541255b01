package io.leasehold.store.tls;

import java.util.function.Function;
import org.apache.ratis.thirdparty.io.grpc.netty.GrpcHttp2ConnectionHandler;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiator.ProtocolNegotiator;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandler;
import org.apache.ratis.thirdparty.io.netty.util.AsciiString;

/** Wraps a gRPC protocol negotiator to replace the channel handler that it creates. */
public record WrappedNegotiator(
    ProtocolNegotiator ofGrpc, Function<GrpcHttp2ConnectionHandler, ChannelHandler> handlers)
    implements ProtocolNegotiator {

  @Override
  public AsciiString scheme() {
    return ofGrpc.scheme();
  }

  @Override
  public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpc) {
    return handlers.apply(grpc);
  }

  @Override
  public void close() {
    ofGrpc.close();
  }
}
