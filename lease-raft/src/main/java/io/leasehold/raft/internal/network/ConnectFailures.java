package io.leasehold.raft.internal.network;

import io.leasehold.text.Quoted;
import java.net.ConnectException;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;

/** Turns the status of a failed stream into a cause and a remedy. */
final class ConnectFailures {

  private static final String CHECK_PORT =
      "check that this is a member's client port, not its Raft or HTTP port";

  private ConnectFailures() {}

  /** Explains a failure before the member's first response. */
  static String explain(Status status, boolean tls) {
    if (status.getCode() == Status.Code.FAILED_PRECONDITION
        || status.getCode() == Status.Code.RESOURCE_EXHAUSTED) {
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
