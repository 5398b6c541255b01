package io.leasehold.store.member.port.admin;

import io.leasehold.internal.text.DurationText;
import io.leasehold.store.Member;
import io.leasehold.store.member.peers.MemberChannels;
import io.leasehold.store.protocol.AdminCodec;
import io.leasehold.store.protocol.AdminProtocol;
import io.leasehold.store.protocol.Release;
import io.leasehold.store.protocol.proto.AdminProtos.AdminRequest;
import io.leasehold.store.protocol.proto.AdminProtos.AdminResponse;
import io.leasehold.store.protocol.proto.ClientProtos.Failure;
import java.net.ConnectException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Status;

/** Sends administrative requests to other members, each on a connection of its own. Thread-safe. */
public record MemberCalls(
    MemberChannels channels, Function<String, Optional<String>> clientAddresses)
    implements Administration.Peers {

  @Override
  public Optional<String> clientAddress(String member) {
    return clientAddresses.apply(member);
  }

  @Override
  public CompletableFuture<AdminResponse> call(
      Member member, AdminRequest request, Duration timeout) {
    ManagedChannel channel = channels.open(member);
    return AdminProtocol.call(channel, request, timeout)
        .whenComplete((_, _) -> channel.shutdown())
        .exceptionally(failure -> {
          Status status = Status.fromThrowable(failure);
          String message =
              "member %s at %s %s"
                  .formatted(member.id(), member.address(), explain(status, timeout));
          return request.hasSnapshot() && mayHaveRun(status)
              ? AdminCodec.indeterminate(message)
              : AdminCodec.rejection(Failure.Code.UNAVAILABLE, message);
        });
  }

  private static boolean mayHaveRun(Status status) {
    return status.getCode() != Status.Code.UNIMPLEMENTED
        && status.getCode() != Status.Code.PERMISSION_DENIED
        && !(status.getCause() instanceof ConnectException);
  }

  private static String explain(Status status, Duration timeout) {
    String detail = String.valueOf(status.getDescription());
    return switch (status.getCode()) {
      case DEADLINE_EXCEEDED ->
          "did not respond within %s; check that it is running and reachable"
              .formatted(DurationText.of(timeout));
      case UNIMPLEMENTED, PERMISSION_DENIED ->
          detail.contains(AdminProtocol.MEMBERS_ONLY)
              ? "does not accept this node as a member"
              : "does not support administration; if its release is too old, "
                  + Release.COLD_UPGRADE;
      default -> "cannot be reached; check that it is running and reachable";
    };
  }
}
