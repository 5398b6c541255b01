package io.leasehold.harness.neighbours;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseDecoder;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;

/** A connection of the faulty application to the HTTP port. It discards the responses' bodies. */
final class HttpConnection extends Connection {

  private static final int FEW = 2_000;

  private final Call.Http call;
  private final boolean varies;
  private byte[] request = {};
  private LoadConnections.Outcome outcome = LoadConnections.Outcome.REJECTED;

  HttpConnection(LoadConnections group, Channel channel, int caller, Call.Http call) {
    super(group, channel, caller);
    this.call = call;
    String text = call.target() + call.body();
    this.varies = text.contains("{new}") || text.contains("{few}");
  }

  @Override
  void open() {
    var decoder =
        new HttpResponseDecoder() {
          @Override
          protected boolean isContentAlwaysEmpty(HttpMessage message) {
            return call.method().equals("HEAD");
          }
        };
    channel.pipeline().addBefore(channel.pipeline().context(this).name(), null, decoder);
    ready();
  }

  @Override
  void write(int count) {
    if (count == 0 || varies) {
      long serial = group.shared.serials().incrementAndGet();
      request =
          HttpCaller.encode(
              call.method(),
              fill(call.target(), serial),
              group.identity.token(),
              fill(call.body(), serial));
    }
    var _ = channel.writeAndFlush(Unpooled.wrappedBuffer(request));
  }

  private String fill(String template, long serial) {
    return template
        .replace("{new}", Long.toString(serial))
        .replace("{few}", Long.toString(serial % FEW))
        .replace("{leader}", group.order.leader())
        .replace("{address}", group.order.address());
  }

  @Override
  boolean isWritable() {
    return channel.isWritable();
  }

  @Override
  void stopReading() {
    channel.config().setAutoRead(false);
  }

  @Override
  int depth() {
    return 1;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object part) {
    ReferenceCountUtil.release(part);
    if (part instanceof HttpResponse response) {
      if (response.decoderResult().isFailure()) {
        close();
        return;
      }
      outcome =
          switch (response.status().code()) {
            case 200 -> LoadConnections.Outcome.SERVED;
            case 503 -> LoadConnections.Outcome.REJECTED;
            default -> LoadConnections.Outcome.INVALID;
          };
      if (response.headers().get("Content-Type", "").startsWith("text/event-stream")) {
        responded(outcome, true);
      }
    } else if (part instanceof LastHttpContent) {
      responded(outcome, false);
    }
  }
}
