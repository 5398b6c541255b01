package io.leasehold.store.member.connections;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.leasehold.store.protocol.ConnectCause;
import io.leasehold.store.tls.RejectedCertificateException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.channels.ClosedChannelException;
import java.security.cert.CertificateException;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.netty.channel.ConnectTimeoutException;
import org.apache.ratis.thirdparty.io.netty.handler.codec.http2.Http2Error;
import org.apache.ratis.thirdparty.io.netty.handler.codec.http2.Http2Exception;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.NotSslRecordException;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslHandshakeTimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The explanations that operators get for the exceptions of gRPC, Netty and the JDK. */
final class MemberFailuresTest {

  private static Status io(Throwable cause) {
    return Status.UNAVAILABLE.withDescription("io exception").withCause(cause);
  }

  private static Status notSettings(String hex) {
    return io(
        new Http2Exception(
            Http2Error.PROTOCOL_ERROR,
            "First received frame was not SETTINGS. Hex dump for first 5 bytes: " + hex));
  }

  private static Status notTls(String hex) {
    return io(new NotSslRecordException("not an SSL/TLS record: " + hex));
  }

  static Stream<Arguments> failures() {
    return Stream.of(
        arguments(
            io(
                new ConnectException(
                    "finishConnect(..) failed with error(-111): Connection refused")),
            "nothing listens"),
        arguments(io(new UnknownHostException("n2")), "does not resolve"),
        arguments(notSettings("485454502f"), "such as HTTP/1.1"),
        arguments(notTls("485454502f312e31"), "names its Raft port"),
        arguments(Status.UNIMPLEMENTED.withDescription("HTTP status code 404"), "another service"),
        arguments(notSettings("5353482d32"), "another protocol"),
        arguments(notSettings("1503030002"), "both nodes use TLS or neither"),
        arguments(notTls("000012040000000000"), "it uses plaintext"),
        arguments(
            Status.UNAVAILABLE.withDescription("Network closed for unknown reason"),
            "both nodes use TLS or neither"),
        arguments(io(new ClosedChannelException()), "closes the connection"),
        arguments(io(new IOException("Broken pipe")), "response: check that it is running"),
        arguments(Status.UNIMPLEMENTED.withDescription("there is no such method"), "a client port"),
        arguments(
            io(new SSLException("(certificate_unknown) Received fatal alert: certificate_unknown")),
            "rejects this node's certificate"),
        arguments(
            io(new SSLException("Received fatal alert: protocol_version")), "handshake fails"),
        arguments(
            io(
                new SSLException(
                    "The certificate chain length (11) exceeds the maximum allowed length (10)")),
            "exceeds the maximum allowed length (10)): read its log"),
        arguments(
            io(
                new SSLException(
                    "The size of the handshake message (35017) exceeds the maximum allowed size (32768)")),
            "exceeds the maximum allowed size (32768)): read its log"),
        arguments(
            io(new SSLException("Received fatal alert: handshake_failure")),
            "handshake_failure): read its log"),
        arguments(
            io(new SSLException("(internal_error) Received fatal alert: internal_error")),
            "internal_error): read its log"),
        arguments(
            io(new SslHandshakeTimeoutException("handshake timed out after 10000ms")),
            "the TLS handshake timed out"),
        arguments(io(new CertificateException("no path\u202e")), "not trusted (no path\\u202e)"),
        arguments(io(new RejectedCertificateException("it expired")), "it expired"));
  }

  @ParameterizedTest
  @MethodSource("failures")
  void knownFailureIsExplainedWithoutLowLevelDetails(Status status, String expected) {
    assertThat(MemberFailures.explain(new CompletionException(status.asException())).orElseThrow())
        .contains(expected)
        .doesNotContain("error(", "Hex dump", "unknown reason", "SSL/TLS record");
  }

  @Test
  void timeoutOrUnknownFailureHasNoExplanation() {
    assertThat(MemberFailures.explain(Status.DEADLINE_EXCEEDED.asException())).isEmpty();
    assertThat(MemberFailures.explain(new IllegalStateException())).isEmpty();
  }

  static Stream<Arguments> translatedFailures() {
    String epoll = "finishConnect(..) failed with error(-%s): %s";
    String refused = "Verbindungsaufbau abgelehnt";
    return Stream.of(
        arguments(new ConnectException(epoll.formatted(111, refused)), ConnectCause.REFUSED),
        arguments(
            new ConnectException(epoll.formatted(110, "Die Wartezeit ist abgelaufen")),
            ConnectCause.NOT_CONNECTED),
        arguments(
            new NoRouteToHostException("Keine Route zum Zielrechner"), ConnectCause.NOT_CONNECTED),
        arguments(new ConnectTimeoutException("30000 ms"), ConnectCause.NOT_CONNECTED),
        arguments(new ConnectException(refused), ConnectCause.NOT_CONNECTED),
        arguments(
            new ConnectException("Connection refused: no further information"),
            ConnectCause.REFUSED),
        arguments(new ConnectException("Operation timed out"), ConnectCause.NOT_CONNECTED),
        arguments(new IOException("Daten\u00fcbergabe unterbrochen"), ConnectCause.CLOSED),
        arguments(new SocketException("Die Verbindung wurde getrennt"), ConnectCause.CLOSED),
        arguments(
            new SocketException("connect").initCause(new SocketException("Kein Netzwerk")),
            ConnectCause.OTHER));
  }

  @ParameterizedTest
  @MethodSource("translatedFailures")
  void systemsLanguageCausesNoWrongGuess(Throwable failure, ConnectCause expected) {
    assertThat(ConnectCause.of(io(failure))).isEqualTo(expected);
  }

  @Test
  void ioFailureOutsideGrpcIsNoClosedConnection() {
    assertThat(MemberFailures.explain(new IOException("the log is closed"))).isEmpty();
  }

  @Test
  void detailOmitsTheSystemCallAndErrno() {
    Status status =
        io(new NoRouteToHostException("connect(..) failed with error(-113): No route to host"));

    assertThat(ConnectCause.of(status)).isEqualTo(ConnectCause.NOT_CONNECTED);
    assertThat(ConnectCause.detail(status)).isEqualTo("No route to host");
  }
}
