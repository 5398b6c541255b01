package io.leasehold.store.protocol;

import io.leasehold.internal.text.Quoted;
import io.leasehold.store.tls.RejectedCertificateException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.channels.ClosedChannelException;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import org.apache.ratis.thirdparty.com.google.common.base.Throwables;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.netty.channel.unix.Errors;
import org.apache.ratis.thirdparty.io.netty.handler.codec.http2.Http2Exception;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.NotSslRecordException;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslClosedEngineException;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslHandshakeTimeoutException;

/**
 * Why an outgoing gRPC call failed, by exception type and status code. An errno and a TLS alert are
 * codes too, but Netty and the JDK give them only in their text.
 */
public enum ConnectCause {
  UNKNOWN_HOST,
  /** Nothing listens on the port. */
  REFUSED,
  /** Connecting failed, and the failure is not known to be a refusal. */
  NOT_CONNECTED,
  /** The call timed out. */
  SILENT,
  /** The connection ended without a response, which is how a TLS port treats plaintext. */
  CLOSED,
  /** The response to a TLS handshake is not TLS. */
  NOT_TLS,
  /** The response is not HTTP/2. */
  OTHER_PROTOCOL,
  /** A server without the requested method responded. */
  OTHER_SERVICE,
  OWN_CERTIFICATE,
  PEER_CERTIFICATE,
  /** The TLS handshake failed for a reason other than a certificate or a timeout. */
  HANDSHAKE,
  HANDSHAKE_TIMEOUT,
  /** A client port has too many TLS handshakes waiting. */
  BUSY,
  OTHER;

  /** Netty's default, which gRPC keeps on both sides of a connection. */
  public static final Duration HANDSHAKE_TIME_MAX = Duration.ofSeconds(10);

  /** The cause and the remedy of a {@link #HANDSHAKE_TIMEOUT}, for either side. */
  public static final String SLOW_HANDSHAKE =
      "the TLS handshake timed out after %s s; check both hosts for CPU overload and pauses, and the network for packet loss"
          .formatted(HANDSHAKE_TIME_MAX.toSeconds());

  public static final String ALERT = "Received fatal alert";

  private static final Pattern SYSTEM_CALL =
      Pattern.compile("\\w+\\(\\.\\.\\) failed( with error\\(-?\\d+\\))?: ");

  /**
   * Linux' ECONNREFUSED from Netty's epoll transport, or the system's text. Without epoll there is
   * no errno, and the JDK has one exception for a refusal and a timeout.
   */
  private static final Pattern REFUSAL = Pattern.compile("error\\(-111\\)|Connection refused");

  private static final Pattern CERTIFICATE_ALERT =
      Pattern.compile(ALERT + ": (\\w*certificate|unknown_ca|access_denied)");

  /**
   * Matches a fatal {@code user_canceled} alert. The JDK misnames it a fatal {@code close_notify},
   * and uses that text for nothing else.
   */
  private static final Pattern BUSY_ALERT =
      Pattern.compile("Received fatal (close_notify alert|.*user_canceled)");

  public static ConnectCause of(Status status) {
    String text = text(status);
    if (status.getCause() != null) {
      Throwable cause = Throwables.getRootCause(status.getCause());
      return isClosed(cause) || isSocketFailure(status) ? CLOSED : of(cause, text);
    } else if (status.getCode() == Status.Code.UNIMPLEMENTED || text.endsWith("is not offered")) {
      return OTHER_SERVICE;
    } else if (status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
      return SILENT;
    }
    // gRPC gives a closed connection the same code as a member's own errors, and no cause.
    return text.matches("(Network|Connection) closed.*") ? CLOSED : OTHER;
  }

  private static boolean isClosed(Throwable cause) {
    return cause instanceof ClosedChannelException
        || cause instanceof SslClosedEngineException
        || cause instanceof Errors.NativeIoException;
  }

  /**
   * Whether a read or write failed without epoll, in any language. gRPC passes the JDK's exception
   * on as it is, whereas Netty wraps one from an attempt to connect.
   */
  private static boolean isSocketFailure(Status status) {
    Throwable cause = status.getCause();
    return status.getCode() == Status.Code.UNAVAILABLE
        && cause != null
        && cause.getCause() == null
        && (cause.getClass() == IOException.class || cause.getClass() == SocketException.class);
  }

  private static ConnectCause of(Throwable cause, String text) {
    if (cause instanceof UnknownHostException) {
      return UNKNOWN_HOST;
    } else if (cause instanceof ConnectException || cause instanceof NoRouteToHostException) {
      return REFUSAL.matcher(text).find() ? REFUSED : NOT_CONNECTED;
    } else if (cause instanceof NotSslRecordException) {
      return NOT_TLS;
    } else if (cause instanceof Http2Exception) {
      return OTHER_PROTOCOL;
    } else if (cause instanceof GeneralSecurityException) {
      return PEER_CERTIFICATE;
    } else if (cause instanceof SslHandshakeTimeoutException) {
      return HANDSHAKE_TIMEOUT;
    } else if (BUSY_ALERT.matcher(text).find()) {
      return BUSY;
    } else if (cause instanceof SSLException) {
      return CERTIFICATE_ALERT.matcher(text).find() ? OWN_CERTIFICATE : HANDSHAKE;
    }
    return OTHER;
  }

  /** Returns the first line of the root cause, escaped, and without system call and errno. */
  public static String detail(Status status) {
    return Quoted.line(SYSTEM_CALL.matcher(text(status)).replaceFirst(""));
  }

  /** Explains a {@link #PEER_CERTIFICATE} failure, with the remedy. */
  public static String certificateProblem(Status status) {
    Throwable cause = status.getCause();
    return cause != null && Throwables.getRootCause(cause) instanceof RejectedCertificateException
        ? detail(status)
        : "the server's certificate is not trusted (%s): check that the trusted file contains the members' CA"
            .formatted(detail(status));
  }

  private static String text(Status status) {
    Throwable cause = status.getCause();
    String message = cause == null ? null : Throwables.getRootCause(cause).getMessage();
    String text = message == null ? status.getDescription() : message;
    return text == null ? status.getCode().name() : text.lines().findFirst().orElse("");
  }
}
