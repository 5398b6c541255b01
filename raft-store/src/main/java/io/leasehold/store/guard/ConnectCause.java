package io.leasehold.store.guard;

import io.leasehold.store.tls.RejectedCertificateException;
import io.leasehold.text.Quoted;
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
import org.apache.ratis.thirdparty.io.netty.channel.ConnectTimeoutException;
import org.apache.ratis.thirdparty.io.netty.channel.unix.Errors;
import org.apache.ratis.thirdparty.io.netty.handler.codec.http2.Http2Exception;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.NotSslRecordException;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslClosedEngineException;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslHandshakeTimeoutException;

/** Why an outgoing gRPC call failed. gRPC and Netty tell most of these apart only in their text. */
public enum ConnectCause {
  UNKNOWN_HOST,
  /** Nothing listens on the port. */
  REFUSED,
  UNREACHABLE,
  /** Either of the two above. The system has given the reason only in another language. */
  NOT_CONNECTED,
  /** The call timed out. */
  SILENT,
  /** The connection ended without a response, which is how a TLS port treats plaintext. */
  CLOSED,
  /** An HTTP server or proxy responded. */
  HTTP,
  /** A plaintext HTTP/2 server responded to a TLS handshake. */
  PLAINTEXT,
  /** A TLS server responded to plaintext. */
  TLS,
  OTHER_PROTOCOL,
  /** A gRPC server without the requested method responded. */
  OTHER_SERVICE,
  OWN_CERTIFICATE,
  PEER_CERTIFICATE,
  /** The TLS handshake failed for a reason other than a certificate, a limit or a timeout. */
  HANDSHAKE,
  /** The peer's part of the TLS handshake exceeds a limit of this JDK. */
  HANDSHAKE_LIMIT,
  /** The peer aborted the TLS handshake with an alert that gives no reason. */
  HANDSHAKE_ABORTED,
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

  static final String ALERT = "Received fatal alert";

  private static final Pattern SYSTEM_CALL =
      Pattern.compile("\\w+\\(\\.\\.\\) failed( with error\\(-?\\d+\\))?: ");

  /** Linux' ECONNREFUSED, as Netty's epoll transport reports it. */
  private static final String REFUSED_ERRNO = "error(-111)";

  private static final Pattern CERTIFICATE_ALERT =
      Pattern.compile(ALERT + ": (\\w*certificate|unknown_ca|access_denied)");

  /** Depending on its version, the JDK sends one of these alerts if a peer exceeds its limits. */
  private static final Pattern ABORT_ALERT =
      Pattern.compile(ALERT + ": (handshake_failure|internal_error|unexpected_message)");

  private static final Pattern LIMIT = Pattern.compile("exceeds the maximum allowed (size|length)");

  /**
   * Matches a fatal {@code user_canceled} alert. The JDK misnames it a fatal {@code close_notify},
   * and uses that text for nothing else.
   */
  private static final Pattern BUSY_ALERT =
      Pattern.compile("Received fatal (close_notify alert|.*user_canceled)");

  /** Netty dumps the first bytes in hex: "HTTP", an HTTP/2 SETTINGS frame, or a TLS alert. */
  private static final Pattern HTTP_BYTES = Pattern.compile(": 48545450");

  private static final Pattern SETTINGS_BYTES = Pattern.compile(": 0000\\p{XDigit}{2}04");
  private static final Pattern ALERT_BYTES = Pattern.compile(": 1503");

  public static ConnectCause of(Status status) {
    String text = text(status);
    if (status.getCause() != null) {
      Throwable cause = Throwables.getRootCause(status.getCause());
      return isClosed(cause) || isSocketFailure(status) ? CLOSED : of(cause, text);
    } else if (text.startsWith("HTTP status code")) {
      return HTTP;
    } else if (status.getCode() == Status.Code.UNIMPLEMENTED || text.endsWith("is not offered")) {
      return OTHER_SERVICE;
    } else if (status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
      return SILENT;
    }
    return text.matches("(Network|Connection) closed.*") ? CLOSED : OTHER;
  }

  /**
   * Whether the connection was closed. Also checks the message, because NIO reports a broken pipe
   * as a plain I/O exception.
   */
  private static boolean isClosed(Throwable cause) {
    return cause instanceof ClosedChannelException
        || cause instanceof SslClosedEngineException
        || cause instanceof Errors.NativeIoException
        || String.valueOf(cause.getMessage()).matches("Broken pipe|Connection reset.*");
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

  /**
   * The system translates its text, so the type and the errno come first. Without epoll there is no
   * errno, and the JDK has one exception for a refusal and a timeout.
   */
  private static ConnectCause ofConnect(Throwable cause, String text) {
    if (cause instanceof NoRouteToHostException || cause instanceof ConnectTimeoutException) {
      return UNREACHABLE;
    } else if (text.contains(REFUSED_ERRNO) || text.contains("Connection refused")) {
      return REFUSED;
    }
    return text.contains("error(-") || text.contains("timed out") ? UNREACHABLE : NOT_CONNECTED;
  }

  private static ConnectCause of(Throwable cause, String text) {
    if (cause instanceof UnknownHostException) {
      return UNKNOWN_HOST;
    } else if (cause instanceof ConnectException || cause instanceof NoRouteToHostException) {
      return ofConnect(cause, text);
    } else if (cause instanceof NotSslRecordException || cause instanceof Http2Exception) {
      return ofFirstBytes(text);
    } else if (cause instanceof GeneralSecurityException) {
      return PEER_CERTIFICATE;
    } else if (cause instanceof SslHandshakeTimeoutException) {
      return HANDSHAKE_TIMEOUT;
    } else if (BUSY_ALERT.matcher(text).find()) {
      return BUSY;
    } else if (exceedsLimit(cause)) {
      return HANDSHAKE_LIMIT;
    } else if (ABORT_ALERT.matcher(text).find()) {
      return HANDSHAKE_ABORTED;
    } else if (cause instanceof SSLException) {
      return CERTIFICATE_ALERT.matcher(text).find() ? OWN_CERTIFICATE : HANDSHAKE;
    }
    return OTHER;
  }

  /** Whether the JDK rejected the size of a handshake message or the length of a chain. */
  static boolean exceedsLimit(Throwable cause) {
    return cause instanceof SSLException
        && LIMIT.matcher(String.valueOf(cause.getMessage())).find();
  }

  /** Explains a {@link #HANDSHAKE_LIMIT} with the remedy, for either side. */
  public static String limitProblem(String detail) {
    return "the peer's TLS handshake exceeds a limit of the JDK (%s): remove unneeded certificates from the peer's certificate file and trusted file"
        .formatted(detail);
  }

  /** Explains a {@link #HANDSHAKE_ABORTED} with the remedy. */
  public static String abortProblem(String detail) {
    return "the peer aborted the TLS handshake (%s), and its log says why: check that the peer is a member, and that the local certificate chain is within the limits of its JDK"
        .formatted(detail);
  }

  private static ConnectCause ofFirstBytes(String text) {
    if (HTTP_BYTES.matcher(text).find()) {
      return HTTP;
    } else if (SETTINGS_BYTES.matcher(text).find()) {
      return PLAINTEXT;
    }
    return ALERT_BYTES.matcher(text).find() ? TLS : OTHER_PROTOCOL;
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
