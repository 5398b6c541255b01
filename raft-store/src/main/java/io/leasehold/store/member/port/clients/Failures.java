package io.leasehold.store.member.port.clients;

import io.leasehold.internal.concurrent.Futures;
import io.leasehold.store.protocol.ProposeException;
import io.leasehold.store.protocol.proto.ClientProtos.Failure;
import io.leasehold.store.protocol.proto.ClientProtos.Response;

/** Builds the responses to failed requests. */
final class Failures {

  private Failures() {}

  /** Returns the failure response for a request that had no effect. */
  static Response.Builder of(Failure.Code code, String message) {
    return response(code, message, true);
  }

  /** Returns the failure response for an exception from the store. */
  static Response.Builder of(Throwable failure) {
    Throwable cause = Futures.unwrap(failure);
    return cause instanceof ProposeException known
        ? response(
            Failure.Code.UNAVAILABLE,
            String.valueOf(known.getMessage()),
            known.certainlyNotApplied())
        : response(Failure.Code.UNAVAILABLE, "the member failed with " + cause, false);
  }

  private static Response.Builder response(Failure.Code code, String message, boolean notApplied) {
    return Response.newBuilder()
        .setFailure(
            Failure.newBuilder().setCode(code).setMessage(message).setNotApplied(notApplied));
  }
}
