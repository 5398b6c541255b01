package io.leasehold.store.member.connections;

import io.leasehold.Subscription;
import io.leasehold.store.PeerRefusal;
import io.leasehold.store.protocol.ConnectCause;
import java.net.SocketAddress;
import org.apache.ratis.thirdparty.io.grpc.Attributes;
import org.apache.ratis.thirdparty.io.netty.buffer.Unpooled;
import org.apache.ratis.thirdparty.io.netty.channel.Channel;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.jspecify.annotations.Nullable;

/** A connection to a member's port. Thread-safe. */
final class Connection {

  /** Associates a call with its connection. */
  static final Attributes.Key<Connection> ATTRIBUTE = Attributes.Key.create("leasehold-connection");

  private final Channel channel;
  private final @Nullable SocketAddress from;
  private final ConnectionLimits<Connection> limits;
  private final RefusalLog refusals;
  private volatile boolean isEvicted;
  private volatile boolean isKnown;

  Connection(Channel channel, ConnectionLimits<Connection> limits, RefusalLog refusals) {
    this.channel = channel;
    this.from = channel.remoteAddress();
    this.limits = limits;
    this.refusals = refusals;
  }

  /** Registers the connection, evicting others if necessary; returns whether it is admitted. */
  boolean opened() {
    for (Connection each : limits.opened(this, from)) {
      each.evict(
          PeerRefusal.TOO_MANY,
          each == this
              ? "established connections have reached the limit"
              : "evicted for a newer connection");
    }
    var _ = channel.closeFuture().addListener(_ -> limits.closed(this, isKnown));
    return !isEvicted;
  }

  void evict(PeerRefusal kind, String why) {
    isEvicted = true;
    refused(kind, why);
    close();
  }

  /** Responds to a ClientHello with the alert of {@link ConnectCause#BUSY}. */
  void rejectAsBusy() {
    isEvicted = true;
    refusals.busy();
    ChannelHandlerContext outermost = channel.pipeline().firstContext();
    if (outermost != null) {
      var _ = outermost.writeAndFlush(Unpooled.wrappedBuffer(HandshakeAdmission.busyAlert()));
    }
    close();
  }

  /** Closes the connection, bypassing gRPC's handler, which would wait for a graceful shutdown. */
  void close() {
    ChannelHandlerContext outermost = channel.pipeline().firstContext();
    if (outermost != null) { // null if already closed
      var _ = outermost.close();
    }
  }

  @Nullable SocketAddress from() {
    return from;
  }

  /** Records the start of the handshake. */
  void handshakeStarted() {
    limits.handshakeStarted(this);
  }

  /** Records the completion of the handshake. */
  void known() {
    isKnown = isKnown || limits.shown(this);
  }

  /** Closes the subscription when the connection ends. */
  void closeAtEnd(Subscription subscription) {
    var _ = channel.closeFuture().addListener(_ -> subscription.close());
  }

  void refused(PeerRefusal kind, String detail) {
    refusals.refused(kind, from, detail);
  }

  void handshakeTimedOut() {
    refusals.handshakeTimedOut(from);
  }

  void handshakeExceededLimit(String detail) {
    refusals.handshakeExceededLimit(from, detail);
  }

  boolean isEvicted() {
    return isEvicted;
  }
}
