package io.leasehold.raft.internal.network;

import io.leasehold.text.Quoted;
import java.net.ConnectException;
import java.util.Set;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;

/** Turns the status of a failed stream into a cause and a remedy. */
final class ConnectFailures {

  private static final String CHECK_PORT =
      "check that this is a member's client port, not its Raft or HTTP port";

  private static final Set<Status.Code> MEMBER_CODES =
      Set.of(
          Status.Code.FAILED_PRECONDITION, Status.Code.RESOURCE_EXHAUSTED, Status.Code.UNAVAILABLE);

  private ConnectFailures() {}

  /**
   * Explains a failure before the member's first response.
   *
   * @param fromServer whether a gRPC server has responded
   */
  static String explain(Status status, boolean fromServer, boolean tls) {
    if (fromServer && MEMBER_CODES.contains(status.getCode())) {
      return detail(status); // the member has given the remedy
    }
    if (rootCause(status) instanceof ConnectException) {
      return detail(status)
          + "; check that the member is running with a client port at this address";
    }
    return detail(status)
        + "; "
        + CHECK_PORT
        + (tls
            ? ", that it uses TLS, and that each side trusts the other's certificate for this cluster"
            : ", and that it does not require TLS");
  }

  static String detail(Status status) {
    Throwable cause = rootCause(status);
    String text =
        cause == null || cause.getMessage() == null ? status.getDescription() : cause.getMessage();
    return Quoted.line(
        text == null ? status.getCode().name() : text.lines().findFirst().orElse(""));
  }

  private static @Nullable Throwable rootCause(Status status) {
    Throwable cause = status.getCause();
    while (cause != null && cause.getCause() != null) {
      cause = cause.getCause();
    }
    return cause;
  }
}
