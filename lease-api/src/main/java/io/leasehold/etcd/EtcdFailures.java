package io.leasehold.etcd;

import io.etcd.jetcd.common.exception.ErrorCode;
import io.etcd.jetcd.common.exception.EtcdException;
import io.etcd.jetcd.common.exception.EtcdExceptionFactory;
import io.grpc.StatusRuntimeException;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.internal.claims.RequestRejectedException;
import io.leasehold.internal.text.Quoted;

/** Classifies the client's failures by their gRPC status code. */
final class EtcdFailures {

  private EtcdFailures() {}

  static boolean isLeaseNotFound(Throwable failure) {
    return unwrap(failure).getErrorCode() == ErrorCode.NOT_FOUND;
  }

  /** Whether another member might serve the request. */
  static boolean isMemberUnavailable(Throwable failure) {
    return unwrap(failure).getErrorCode() == ErrorCode.UNAVAILABLE;
  }

  /** Whether access was denied. etcd reports missing or wrong credentials as invalid arguments. */
  static boolean isRejection(Throwable failure) {
    return switch (unwrap(failure).getErrorCode()) {
      case UNAUTHENTICATED, PERMISSION_DENIED, INVALID_ARGUMENT -> true;
      default -> false;
    };
  }

  /** Returns the exception for an acquire that certainly left no key behind. */
  static RuntimeException withoutEffect(Throwable failure) {
    EtcdException cause = unwrap(failure);
    String reason = Quoted.line(cause.getErrorCode() + ", " + cause.getMessage());
    return isRejection(cause)
        ? new RequestRejectedException(
            "etcd rejected the request ("
                + reason
                + "); check the client's credentials and its readwrite permission on the prefix",
            cause)
        : new LeaseUnavailableException(
            "etcd is unavailable (" + reason + "); the lease was not acquired", cause);
  }

  /**
   * Takes the innermost status: jetcd wraps every failed login, even an outage, as UNAUTHENTICATED.
   */
  private static EtcdException unwrap(Throwable failure) {
    Throwable innermost = failure;
    for (Throwable next = failure; next != null; next = next.getCause()) {
      if (next instanceof StatusRuntimeException || next instanceof EtcdException) {
        innermost = next;
      }
    }
    return EtcdExceptionFactory.toEtcdException(innermost);
  }
}
