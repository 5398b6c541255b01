package io.leasehold.store.guard;

import io.leasehold.store.PeerRefusal;
import java.net.SocketAddress;
import org.apache.ratis.thirdparty.io.grpc.Attributes;
import org.apache.ratis.thirdparty.io.netty.channel.Channel;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.jspecify.annotations.Nullable;

/** A connection to a member's port. Safe for many threads. */
final class Connection {

  /** Which connection a call has come by. */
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

  /**
   * It has been opened. For it another one may have to go.
   *
   * @return whether it may stay
   */
  boolean opened() {
    for (Connection each : limits.opened(this, from)) {
      each.evict(
          PeerRefusal.TOO_MANY,
          each == this
              ? "established connections have reached the limit"
              : "evicted for a newer connection");
    }
    var unused = channel.closeFuture().addListener(closed -> limits.closed(this, isKnown));
    return !isEvicted;
  }

  /** Closes it. Not by way of gRPC's handler, which says goodbye and waits for an answer. */
  void evict(PeerRefusal kind, String why) {
    isEvicted = true;
    refused(kind, why);
    ChannelHandlerContext outermost = channel.pipeline().firstContext();
    if (outermost != null) { // or it has ended
      var unused = outermost.close();
    }
  }

  /** The other side's address. */
  @Nullable SocketAddress from() {
    return from;
  }

  /** It has begun to say who it is. */
  void spoke() {
    limits.spoke(this);
  }

  /** It has shown who it is. */
  void known() {
    isKnown = isKnown || limits.shown(this);
  }

  /** Counts it as refused. */
  void refused(PeerRefusal kind, String detail) {
    refusals.refused(kind, from, detail);
  }

  /** Whether it had to make room. */
  boolean isEvicted() {
    return isEvicted;
  }
}
