package io.leasehold.store.member.connections;

import io.leasehold.internal.concurrent.Futures;
import io.leasehold.store.protocol.ConnectCause;
import io.leasehold.store.protocol.Release;
import java.util.Optional;
import org.apache.ratis.thirdparty.io.grpc.Status;

/** Turns a failed request to another member into a cause and a remedy. */
public final class MemberFailures {

  private static final String CHECK_PORT = "check that its address names its Raft port";
  private static final String CHECK_PORT_AND_TLS =
      CHECK_PORT + ", and that both nodes use TLS or neither";

  private MemberFailures() {}

  /** A member has responded, but its release is too old to run beside this one. */
  public static final class OutdatedMemberException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    public OutdatedMemberException() {
      super("its release is too old for this member: " + Release.COLD_UPGRADE);
    }
  }

  /** Whether the failure is normal for a member that has not started yet. */
  public static boolean isDown(Throwable failure) {
    ConnectCause cause = ConnectCause.of(Status.fromThrowable(failure));
    return cause == ConnectCause.REFUSED || cause == ConnectCause.UNKNOWN_HOST;
  }

  /**
   * Returns the cause and remedy as a clause about the member, such as "it uses plaintext: ...".
   * Empty for a timeout, an unreachable host or an unknown failure, which have many causes.
   */
  public static Optional<String> explain(Throwable failure) {
    if (Futures.unwrap(failure) instanceof OutdatedMemberException outdated) {
      return Optional.ofNullable(outdated.getMessage());
    }
    Status status = Status.fromThrowable(failure);
    String detail = ConnectCause.detail(status);
    return Optional.ofNullable(
        switch (ConnectCause.of(status)) {
          case NOT_CONNECTED, SILENT, OTHER -> null;
          case UNKNOWN_HOST ->
              "its host name does not resolve: check that it is running, and the spelling";
          case REFUSED -> "nothing listens on its port: check that it is running and reachable";
          case CLOSED ->
              "it closes the connection without a response: check that it is running, that its address names its Raft port, and that both nodes use TLS or neither";
          case OTHER_PROTOCOL ->
              "its port uses another protocol, such as HTTP/1.1 or TLS: " + CHECK_PORT_AND_TLS;
          case OTHER_SERVICE, BUSY ->
              "its address is a client port or another service: " + CHECK_PORT;
          case NOT_TLS -> "it uses plaintext: " + CHECK_PORT_AND_TLS;
          case HANDSHAKE ->
              "the TLS handshake fails (%s): read its log, and %s".formatted(detail, CHECK_PORT);
          case HANDSHAKE_TIMEOUT -> ConnectCause.SLOW_HANDSHAKE;
          case OWN_CERTIFICATE ->
              "it rejects this node's certificate, and its log says why: check the TLS files of both nodes, and that its address is not a client port";
          case PEER_CERTIFICATE -> ConnectCause.certificateProblem(status);
        });
  }
}
