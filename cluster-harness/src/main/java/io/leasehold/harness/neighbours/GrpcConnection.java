package io.leasehold.harness.neighbours;

import io.leasehold.server.HostPort;
import io.leasehold.store.Member;
import io.leasehold.store.protocol.AdminProtocol;
import io.leasehold.store.protocol.ClientProtocol;
import io.leasehold.store.protocol.SessionRange;
import io.leasehold.store.protocol.proto.AdminProtos.AdminResponse;
import io.leasehold.store.protocol.proto.ClientProtos.Failure;
import io.leasehold.store.protocol.proto.ClientProtos.Request;
import io.leasehold.store.protocol.proto.ClientProtos.Response;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.netty.handler.codec.http2.DefaultHttp2DataFrame;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersFrame;
import io.netty.handler.codec.http2.Http2DataFrame;
import io.netty.handler.codec.http2.Http2FrameCodec;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2MultiplexHandler;
import io.netty.handler.codec.http2.Http2StreamChannelBootstrap;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.util.Objects;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.jspecify.annotations.Nullable;

/**
 * A connection of the faulty application to the client port. It speaks gRPC itself, because the
 * real client would back off, and would spend the members' processors on parsing listings.
 */
final class GrpcConnection extends Connection {

  private static final int PREFIX_BYTES = 5;
  private static final int LOOP_DEPTH = 32;

  /** Larger messages are neither failures nor worth parsing. */
  private static final int PARSED_BYTES_MAX = 1_024;

  private final Call call;
  private final Http2FrameCodec codec = Http2FrameCodecBuilder.forClient().build();
  private final byte[] secret = new byte[ClientProtocol.SECRET_BYTES];
  private final SessionRange sessions;
  private @Nullable Channel stream;
  private boolean reads = true;

  /** The requests that are still to be answered before the repetitions begin. */
  private int preparations;

  GrpcConnection(LoadConnections group, Channel channel, int caller) {
    super(group, channel, caller);
    this.call = group.load.call();
    group.shared.random().nextBytes(secret);
    this.sessions = SessionRange.derive(secret);
  }

  @Override
  void open() {
    String self = channel.pipeline().context(this).name();
    channel
        .pipeline()
        .addBefore(self, null, codec)
        .addBefore(self, null, new Http2MultiplexHandler(new ChannelInboundHandlerAdapter()));
    if (call instanceof Call.Admin) {
      ready();
      return;
    }
    stream = newStream(ClientProtocol.CONNECT.getFullMethodName(), new ClientResponses());
    preparations = call.traits().contains(Call.Trait.IN_SESSION) ? 2 : 1;
    write(Calls.hello(secret));
  }

  @Override
  void write(int count) {
    if (call instanceof Call.Client client) {
      long serial = group.shared.serials().incrementAndGet();
      write(client.request().apply(new Call.Turn(serial, count, sessions)));
    } else if (call instanceof Call.Admin admin) {
      Member leader = Member.at(group.order.leader(), group.order.address());
      Channel own = newStream(AdminProtocol.CALL.getFullMethodName(), new AdminResponses());
      var _ = own.writeAndFlush(frame(admin.request().apply(leader).build(), true));
    }
  }

  private void write(Request.Builder request) {
    var _ = Objects.requireNonNull(stream).writeAndFlush(frame(request.setId(1).build(), false));
  }

  private static Http2DataFrame frame(MessageLite message, boolean last) {
    byte[] bytes = message.toByteArray();
    ByteBuf framed = Unpooled.buffer(PREFIX_BYTES + bytes.length);
    return new DefaultHttp2DataFrame(
        framed.writeByte(0).writeInt(bytes.length).writeBytes(bytes), last);
  }

  private Channel newStream(String method, SimpleChannelInboundHandler<ByteBuf> responses) {
    var messages =
        new LengthFieldBasedFrameDecoder(Integer.MAX_VALUE, 1, Integer.BYTES, 0, PREFIX_BYTES) {
          @Override
          public void channelRead(ChannelHandlerContext context, Object frame) throws Exception {
            if (frame instanceof Http2DataFrame data) {
              super.channelRead(context, data.content());
            }
          }
        };
    // On the event loop, the stream opens immediately.
    Channel opened =
        new Http2StreamChannelBootstrap(channel)
            .handler(
                new ChannelInitializer<>() {
                  @Override
                  protected void initChannel(Channel created) {
                    created.config().setAutoRead(reads);
                    created.pipeline().addLast(messages, responses);
                  }
                })
            .open()
            .getNow();
    var headers =
        new DefaultHttp2Headers()
            .method("POST")
            .scheme(group.identity.tls().isPresent() ? "https" : "http")
            .authority(HostPort.LOOPBACK)
            .path("/" + method)
            .add("content-type", "application/grpc")
            .add("te", "trailers");
    var _ = opened.write(new DefaultHttp2HeadersFrame(headers));
    return opened;
  }

  /** A member permits one call at a time on a connection. */
  @Override
  boolean isWritable() {
    return stream == null ? codec.connection().numActiveStreams() == 0 : stream.isWritable();
  }

  /** Stops as a gRPC application does: the socket is read, but the stream's window stays shut. */
  @Override
  void stopReading() {
    reads = false;
    if (stream != null) {
      stream.config().setAutoRead(false);
    }
  }

  @Override
  int depth() {
    return call instanceof Call.Admin ? 1 : LOOP_DEPTH;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object controlFrame) {
    ReferenceCountUtil.release(controlFrame);
  }

  private static LoadConnections.Outcome outcomeOf(Failure failure) {
    return failure.getCode() == Failure.Code.INVALID || failure.getCode() == Failure.Code.DENIED
        ? LoadConnections.Outcome.INVALID
        : LoadConnections.Outcome.REJECTED;
  }

  private abstract class Responses extends SimpleChannelInboundHandler<ByteBuf> {
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
      close();
    }
  }

  private final class ClientResponses extends Responses {

    /** The first byte of a response that has an id, and so is not pushed. */
    private static final int ID_TAG = Response.ID_FIELD_NUMBER << 3;

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf message) throws IOException {
      if (!message.isReadable() || message.getByte(message.readerIndex()) != ID_TAG) {
        return;
      }
      Response response =
          message.readableBytes() > PARSED_BYTES_MAX
              ? Response.getDefaultInstance()
              : Response.parseFrom(ByteBufUtil.getBytes(message));
      if (preparations == 0) {
        responded(
            response.hasFailure()
                ? outcomeOf(response.getFailure())
                : LoadConnections.Outcome.SERVED,
            false);
      } else if (response.hasFailure() || --preparations > 0) {
        write(Calls.open(sessions.id(0)));
      } else {
        ready();
      }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
      close();
    }
  }

  private final class AdminResponses extends Responses {
    private LoadConnections.Outcome outcome = LoadConnections.Outcome.REJECTED;

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf message) throws IOException {
      AdminResponse response =
          message.readableBytes() > PARSED_BYTES_MAX
              ? AdminResponse.getDefaultInstance()
              : AdminResponse.parseFrom(ByteBufUtil.getBytes(message));
      outcome =
          response.hasFailure() ? outcomeOf(response.getFailure()) : LoadConnections.Outcome.SERVED;
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
      if (channel.isActive()) {
        responded(outcome, false);
      }
    }
  }
}
