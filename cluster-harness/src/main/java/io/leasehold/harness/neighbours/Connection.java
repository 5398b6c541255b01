package io.leasehold.harness.neighbours;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.util.concurrent.TimeUnit;

/**
 * Repeats a request on one connection, as its {@link LoadPattern} says. Confined to the event loop.
 */
abstract class Connection extends ChannelInboundHandlerAdapter {

  private static final int LEAKS_PER_CONNECTION = 20;
  private static final int UNREAD_INTERVAL_MILLIS = 200;
  private static final int UNREAD_BURST = 10;

  final LoadConnections group;
  final Channel channel;
  Runnable onResponse = () -> {};

  private final LoadPattern pattern;
  private final boolean reconnects;
  private int sent;
  private long sentNanos;

  Connection(LoadConnections group, Channel channel, int caller) {
    this.group = group;
    this.channel = channel;
    this.pattern = group.load.pattern();
    this.reconnects = pattern == LoadPattern.LOOP && caller % 2 == 1;
  }

  /** Sets up the protocol, and then calls {@link #ready}. */
  abstract void open();

  /** Sends the request that follows {@code count} others. */
  abstract void write(int count);

  abstract boolean isWritable();

  abstract void stopReading();

  /** Returns how many requests a loop keeps in flight. */
  abstract int depth();

  @Override
  public final void channelActive(ChannelHandlerContext context) {
    if (group.identity.tls().isEmpty()) {
      open();
    }
  }

  @Override
  public final void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof SslHandshakeCompletionEvent handshake && handshake.isSuccess()) {
      open();
    }
  }

  @Override
  public final void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
    close();
  }

  final void close() {
    LoadConnections.abort(channel);
  }

  final void ready() {
    group.countConnection();
    if (pattern == LoadPattern.UNREAD) {
      stopReading();
      flood();
      return;
    }
    for (int i = pattern == LoadPattern.LOOP && !reconnects ? depth() : 1; i > 0; i--) {
      send();
    }
  }

  /**
   * Continues after a response.
   *
   * @param endless whether the response is a stream that occupies the connection
   */
  final void responded(LoadConnections.Outcome outcome, boolean endless) {
    group.count(outcome);
    onResponse.run();
    if (pattern == LoadPattern.LOOP && (reconnects || endless)) {
      close();
    } else if (pattern == LoadPattern.CROWD && !endless) {
      long elapsed = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - sentNanos);
      group.later(Math.max(0, LoadConnections.RETRY_MILLIS - elapsed), this::send);
    } else if (pattern == LoadPattern.LOOP || (pattern == LoadPattern.LEAK && leaksMore())) {
      send();
    }
  }

  private boolean leaksMore() {
    return sent < LEAKS_PER_CONNECTION
        && group.load.call().traits().contains(Call.Trait.ACCUMULATES);
  }

  private void flood() {
    for (int i = 0; i < UNREAD_BURST && isWritable(); i++) {
      send();
    }
    if (channel.isActive()) {
      group.later(UNREAD_INTERVAL_MILLIS, this::flood);
    }
  }

  private void send() {
    if (channel.isActive()) {
      group.countRequest();
      sentNanos = System.nanoTime();
      write(sent++);
    }
  }
}
