package io.leasehold.server.http;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.ServerChannelRecvByteBufAllocator;
import io.vertx.core.impl.transports.NioTransport;
import io.vertx.core.transport.Transport;
import java.util.concurrent.ThreadFactory;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Accepts connections on the event loop that serves them. In a burst, a separate acceptor thread
 * would open file descriptors faster than {@link Connections} can limit them. Requires a {@code
 * Vertx} with one event loop.
 */
final class OneLoopTransport implements Transport {

  /**
   * With fewer, a probe waits long behind a burst of callers. With more, renewals wait for them.
   */
  static final int ACCEPTS_PER_TURN = Math.min(64, Connections.NEW_MAX);

  private final Consumer<Channel> accepted;

  /**
   * Creates the transport of one port.
   *
   * @param accepted receives each connection on the event loop, before anything is read from it
   */
  OneLoopTransport(Consumer<Channel> accepted) {
    this.accepted = accepted;
  }

  @Override
  public String name() {
    return "nio, one loop";
  }

  @Override
  public boolean available() {
    return true;
  }

  @Override
  public @Nullable Throwable unavailabilityCause() {
    return null;
  }

  @Override
  public io.vertx.core.spi.transport.Transport implementation() {
    return new OneGroup();
  }

  private final class Acceptor extends ChannelInboundHandlerAdapter {
    @Override
    public void channelRead(ChannelHandlerContext context, Object connection) {
      // The next handler registers the connection with this event loop.
      context.fireChannelRead(connection);
      accepted.accept((Channel) connection);
    }
  }

  private final class OneGroup extends NioTransport {

    private @Nullable EventLoopGroup group;

    @Override
    public ChannelFactory<? extends ServerChannel> serverChannelFactory(boolean domainSocket) {
      return () -> {
        ServerChannel server = super.serverChannelFactory(domainSocket).newChannel();
        server
            .config()
            .setRecvByteBufAllocator(
                new ServerChannelRecvByteBufAllocator().maxMessagesPerRead(ACCEPTS_PER_TURN));
        server.pipeline().addLast(new Acceptor());
        return server;
      };
    }

    @Override
    public synchronized EventLoopGroup eventLoopGroup(
        int type, int threads, ThreadFactory threadFactory, int ioRatio) {
      EventLoopGroup one = group;
      if (one == null) {
        one = super.eventLoopGroup(type, threads, threadFactory, ioRatio);
        group = one;
      }
      return one;
    }
  }
}
