package io.leasehold.store.protocol;

import io.leasehold.store.protocol.proto.AdminProtos.AdminRequest;
import io.leasehold.store.protocol.proto.AdminProtos.AdminResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.apache.ratis.thirdparty.io.grpc.protobuf.lite.ProtoLiteUtils;

/** The gRPC method and the fixed limits of {@code admin.proto}. */
public final class AdminProtocol {

  /** The wire name of the method. On the Raft port, members forward requests through it. */
  public static final String METHOD_NAME = "leasehold.admin.v1.Admin/Call";

  /** Part of the Raft port's response to a non-member. Callers look for this text. */
  public static final String MEMBERS_ONLY = "is restricted to members";

  /**
   * How long a member waits for another member to report its status. The request needs a new
   * connection. Before it responds, that member connects to each voter, which may have vanished,
   * and then confirms its open connections.
   */
  public static final Duration REPORT_TIMEOUT =
      RoundTrips.CONNECT_LIMIT.multipliedBy(2).plus(RoundTrips.CONFIRM_LIMIT);

  /** How long a member waits for another member's snapshot or digest. */
  public static final Duration FORWARD_TIMEOUT = Duration.ofMinutes(2);

  /** The size of a backup's chunks. */
  public static final int CHUNK_BYTES = 256 << 10;

  public static final int REQUEST_BYTES_MAX = 4_096;

  /**
   * The maximum number of concurrent administrative requests per port. On the client port, it
   * applies to admins and to monitors separately.
   */
  public static final int IN_FLIGHT_MAX = 32;

  public static final String SERVICE = "leasehold.admin.v1.Admin";

  public static final MethodDescriptor<AdminRequest, AdminResponse> CALL =
      MethodDescriptor.newBuilder(
              ProtoLiteUtils.marshaller(AdminRequest.getDefaultInstance()),
              ProtoLiteUtils.marshaller(AdminResponse.getDefaultInstance()))
          .setType(MethodDescriptor.MethodType.SERVER_STREAMING)
          .setFullMethodName(METHOD_NAME)
          .build();

  private AdminProtocol() {}

  /**
   * Sends a request that has one response.
   *
   * @return fails with a {@link StatusRuntimeException} that has the call's trailers
   */
  public static CompletableFuture<AdminResponse> call(
      Channel channel, AdminRequest request, Duration timeout) {
    CompletableFuture<AdminResponse> result = new CompletableFuture<>();
    ClientCall<AdminRequest, AdminResponse> call = channel.newCall(CALL, within(timeout));
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(AdminResponse response) {
            result.complete(response);
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            result.completeExceptionally(status.asRuntimeException(trailers));
          }
        },
        new Metadata());
    call.request(1);
    call.sendMessage(request);
    call.halfClose();
    return result;
  }

  private static CallOptions within(Duration timeout) {
    return CallOptions.DEFAULT.withDeadlineAfter(timeout.toNanos(), TimeUnit.NANOSECONDS);
  }
}
