package io.leasehold.server.http;

import io.leasehold.Subscription;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.nio.NioChannelOption;
import java.io.IOException;
import java.net.SocketOption;
import java.nio.channels.SocketChannel;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Makes a connection close when its caller has gone. Otherwise a departed waiter would be granted
 * the lease. Confined to the event loop.
 */
final class DisconnectDetector {

  /** Limits the memory of a connection's pipelined requests, beyond those that Vert.x reads. */
  static final int READ_AHEAD_BYTES_MAX = 8 * 1024;

  /** Closes a connection 25 s after its host has vanished, instead of after two hours. */
  static final Map<ChannelOption<Integer>, Integer> KEEP_ALIVE =
      supported(Map.of("TCP_KEEPIDLE", 10, "TCP_KEEPINTERVAL", 5, "TCP_KEEPCOUNT", 3));

  private DisconnectDetector() {}

  /** Finds the options by name, because a runtime may lack the module {@code jdk.net}. */
  @SuppressWarnings("unchecked") // each of these options has an integer value
  private static Map<ChannelOption<Integer>, Integer> supported(Map<String, Integer> values) {
    try (SocketChannel socket = SocketChannel.open()) {
      return socket.supportedOptions().stream()
          .filter(option -> values.containsKey(option.name()))
          .collect(
              Collectors.toUnmodifiableMap(
                  option -> NioChannelOption.of((SocketOption<Integer>) option),
                  option -> values.getOrDefault(option.name(), 0)));
    } catch (IOException _) {
      return Map.of();
    }
  }

  static void keepAlive(Channel connection) {
    try {
      connection.config().setOption(ChannelOption.SO_KEEPALIVE, true);
      KEEP_ALIVE.forEach(connection.config()::setOption);
    } catch (ChannelException closed) {
      // The caller has already reset the connection.
    }
  }

  /** Keeps reading while Vert.x has paused for pipelined requests, to see the end of the input. */
  static Subscription readAhead(Channel connection) {
    ReadAhead handler = new ReadAhead();
    connection.pipeline().addFirst(handler);
    return () -> {
      if (connection.pipeline().context(handler) != null) {
        connection.pipeline().remove(handler);
      }
    };
  }

  private static final class ReadAhead extends ChannelInboundHandlerAdapter {

    private long bytes;

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
      readIfPaused(context);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object input) {
      bytes += input instanceof ByteBuf buffer ? buffer.readableBytes() : 0;
      context.fireChannelRead(input);
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
      context.fireChannelReadComplete();
      readIfPaused(context);
    }

    private void readIfPaused(ChannelHandlerContext context) {
      if (!context.channel().config().isAutoRead() && bytes <= READ_AHEAD_BYTES_MAX) {
        context.read();
      }
    }
  }
}
