package io.leasehold.raft.internal.network;

import io.leasehold.raft.internal.remote.Network;
import io.leasehold.raft.internal.remote.StreamFailure;
import io.leasehold.store.protocol.AdminProtocol;
import io.leasehold.store.protocol.ClientProtocol;
import io.leasehold.store.protocol.ConnectCause;
import io.leasehold.store.protocol.Release;
import io.leasehold.store.tls.ClientTls;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.Status;

/** Turns the status of a failed call into a kind of failure, a cause and a remedy. */
final class ConnectFailures {

  private static final String CHECK_PORT =
      "check that this is a member's client port, not its Raft or HTTP port";
  private static final String GIVE_TLS = "give the client TLS files (leasehold.tls.key, --tls-key)";

  /** How a member's rejection of this client's certificate can appear. */
  private static final Set<ConnectCause> MAY_BE_REJECTION =
      Set.of(ConnectCause.OWN_CERTIFICATE, ConnectCause.HANDSHAKE, ConnectCause.CLOSED);

  private ConnectFailures() {}

  static StreamFailure classify(Status status, Metadata trailers, String reason) {
    Optional<String> full = ClientProtocol.fullMember(trailers);
    StreamFailure.Kind kind =
        switch (ConnectCause.of(status)) {
          case BUSY -> StreamFailure.Kind.BUSY;
          case SILENT -> StreamFailure.Kind.TIMEOUT;
          default -> full.isPresent() ? StreamFailure.Kind.FULL : StreamFailure.Kind.OTHER;
        };
    return new StreamFailure(kind, reason, full.orElse(""));
  }

  /**
   * Explains a failure before the member's first response. The member's rejection of a certificate
   * carries no reason, so this checks the dates and the length of the client's chain.
   *
   * @param fromServer whether a gRPC server has responded
   * @param elapsed the time since the connection attempt began
   */
  static String explain(
      Status status, boolean fromServer, Optional<ClientTls> tls, Duration elapsed) {
    ConnectCause cause = ConnectCause.of(status);
    // A client finishes its half of a handshake first, and then sees the member's timeout only as a
    // close.
    if (tls.isPresent()
        && !fromServer
        && (cause == ConnectCause.CLOSED || cause == ConnectCause.HANDSHAKE)
        && elapsed.compareTo(ConnectCause.HANDSHAKE_TIME_MAX) >= 0) {
      return ConnectCause.SLOW_HANDSHAKE;
    }
    return tls.filter(_ -> MAY_BE_REJECTION.contains(cause))
        .flatMap(own -> own.problem().or(own::chainProblem))
        .orElseGet(() -> explain(status, fromServer, tls.isPresent()));
  }

  /**
   * Explains a failure before the member's first response.
   *
   * @param fromServer whether a gRPC server has responded
   */
  static String explain(Status status, boolean fromServer, boolean tls) {
    String detail = ConnectCause.detail(status);
    if (detail.contains(ClientProtocol.CONNECT.getFullMethodName() + " is not offered")
        || detail.contains(AdminProtocol.MEMBERS_ONLY)) {
      return "this is a member's Raft port; " + CHECK_PORT;
    }
    return switch (ConnectCause.of(status)) {
      case UNKNOWN_HOST -> Network.UNKNOWN_HOST;
      case REFUSED ->
          "nothing listens on this port; check that the member is running with a client port at this address";
      case NOT_CONNECTED ->
          "cannot connect (%s); check the address, the network and firewalls, and that the member is running"
              .formatted(detail);
      case BUSY -> StreamFailure.BUSY.reason();
      case SILENT -> StreamFailure.TIMEOUT.reason();
      case CLOSED -> closed(fromServer, tls);
      case NOT_TLS ->
          "this port uses plaintext, but the client uses TLS; %s, and configure TLS on both sides or neither"
              .formatted(CHECK_PORT);
      case OTHER_PROTOCOL ->
          "this port uses another protocol, such as HTTP/1.1 or TLS; %s, and configure TLS on both sides or neither"
              .formatted(CHECK_PORT);
      case OTHER_SERVICE ->
          "this port does not offer the request (%s); %s; if the member's release is too old, %s"
              .formatted(detail, CHECK_PORT, Release.COLD_UPGRADE);
      case OWN_CERTIFICATE ->
          "the server rejected this client's certificate, and its log says why; check that this is a client port, not a Raft port, and that the certificate names a client of this cluster and comes from a CA that the members trust";
      case PEER_CERTIFICATE -> ConnectCause.certificateProblem(status);
      case HANDSHAKE ->
          "the TLS handshake failed (%s); read the member's log, and %s"
              .formatted(detail, CHECK_PORT);
      case HANDSHAKE_TIMEOUT -> ConnectCause.SLOW_HANDSHAKE;
      // A member's own error message already includes the remedy.
      case OTHER -> fromServer ? detail : detail + "; " + CHECK_PORT;
    };
  }

  private static String closed(boolean fromServer, boolean tls) {
    if (fromServer) {
      return "the connection was closed; check the member's log and the network";
    }
    return tls
        ? "the server closed the connection without a response; see the member's log, and "
            + CHECK_PORT
        : "the server closed the connection without a response, as a TLS port does for a plaintext client; %s, or %s"
            .formatted(GIVE_TLS, CHECK_PORT);
  }

  /** Explains the end of an established call. */
  static String detail(Status status) {
    return ConnectCause.of(status) == ConnectCause.CLOSED
        ? "the member or the network closed the connection"
        : ConnectCause.detail(status);
  }
}
