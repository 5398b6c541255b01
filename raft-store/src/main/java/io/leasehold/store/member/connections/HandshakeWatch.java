package io.leasehold.store.member.connections;

import io.leasehold.Subscription;
import io.leasehold.store.PeerRefusal;
import io.leasehold.store.protocol.ConnectCause;
import java.security.cert.CertificateException;
import java.util.Optional;
import java.util.function.Function;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import org.apache.ratis.thirdparty.com.google.common.base.Throwables;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelInboundHandlerAdapter;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.NotSslRecordException;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslHandler;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslHandshakeTimeoutException;

/** Reports the outcome of a TLS handshake. Confined to the connection's event loop. */
final class HandshakeWatch extends ChannelInboundHandlerAdapter {

  private final Connection connection;
  private boolean reported;

  HandshakeWatch(Connection connection) {
    this.connection = connection;
  }

  /** Precedes gRPC's handlers to observe the handshake, which they do not expose. */
  static final class Beginning extends ChannelInboundHandlerAdapter {

    private final Connection connection;
    private final Function<SSLSession, Subscription> onSession;

    /**
     * @param onSession receives the established session; its result is closed with the connection
     */
    Beginning(Connection connection, Function<SSLSession, Subscription> onSession) {
      this.connection = connection;
      this.onSession = onSession;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      SslHandler tls = context.pipeline().get(SslHandler.class);
      if (tls != null) {
        connection.handshakeStarted();
        var _ =
            tls.handshakeFuture()
                .addListener(handshake -> {
                  if (handshake.isSuccess()) {
                    connection.known();
                    connection.closeAtEnd(onSession.apply(tls.engine().getSession()));
                  } else if (handshake.cause() instanceof SslHandshakeTimeoutException) {
                    connection.handshakeTimedOut();
                  }
                });
        context.pipeline().remove(this);
      }
      context.fireChannelRead(message);
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
    Throwable cause = Throwables.getRootCause(failure);
    Optional<PeerRefusal> kind = kind(failure, cause);
    if (kind.isPresent() && !reported && !connection.isEvicted()) {
      reported = true;
      // The JDK has no type for a handshake message or a chain that is too long.
      if (cause instanceof SSLException && text(cause).contains("exceeds the maximum allowed")) {
        connection.handshakeExceededLimit(text(cause));
      } else {
        connection.refused(kind.get(), text(cause));
      }
    }
    var _ = context.close();
  }

  /**
   * Classifies a handshake failure. Empty if the peer disconnected or rejected this node, and for a
   * timeout, which {@link Beginning} reports.
   */
  static Optional<PeerRefusal> kind(Throwable failure, Throwable cause) {
    String message = String.valueOf(cause.getMessage());
    if (cause instanceof NotSslRecordException) {
      // Netty dumps the bytes in hex; these are "PRI" of the HTTP/2 preface.
      return Optional.of(
          message.contains(": 505249") ? PeerRefusal.PLAIN_TEXT : PeerRefusal.UNREADABLE);
    } else if (message.contains(ConnectCause.ALERT)
        || cause instanceof SslHandshakeTimeoutException) {
      return Optional.empty();
    } else if (isOfCertificate(failure) || message.endsWith("Empty client certificate chain")) {
      return Optional.of(PeerRefusal.CERTIFICATE);
    }
    return cause instanceof SSLException ? Optional.of(PeerRefusal.UNREADABLE) : Optional.empty();
  }

  private static boolean isOfCertificate(Throwable failure) {
    for (Throwable each = failure; each != null; each = each.getCause()) {
      if (each instanceof CertificateException) {
        return true;
      }
    }
    return false;
  }

  private static String text(Throwable cause) {
    return cause instanceof NotSslRecordException
        ? "the first bytes are not a TLS record"
        : String.valueOf(cause.getMessage());
  }
}
