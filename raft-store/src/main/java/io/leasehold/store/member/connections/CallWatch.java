package io.leasehold.store.member.connections;

import io.leasehold.store.PeerRefusal;
import io.leasehold.store.member.patches.UnreadableMessages;
import org.apache.ratis.thirdparty.io.grpc.Grpc;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerStreamTracer;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;

/** Tracks a call's buffer usage and reports rejected messages. Thread-safe. */
final class CallWatch extends ServerStreamTracer {

  /** The minimum charge per fragment: even one byte retains its whole receive buffer. */
  static final int PIECE_BYTES = 16 << 10;

  private final String method;
  private final RefusalLog refusals;
  private final UnfinishedMessages<CallWatch> unfinished;
  private volatile @Nullable ServerCallInfo<?, ?> call;

  CallWatch(String method, RefusalLog refusals, UnfinishedMessages<CallWatch> unfinished) {
    this.method = method;
    this.refusals = refusals;
    this.unfinished = unfinished;
  }

  @Override
  public void serverCallStarted(ServerCallInfo<?, ?> started) {
    call = started;
  }

  /** Called for each fragment, only after the call has started. */
  @Override
  public void inboundWireSize(long bytes) {
    Connection connection = connection();
    if (connection != null) {
      for (CallWatch each :
          unfinished.came(this, connection.from(), Math.max(bytes, PIECE_BYTES))) {
        each.evict();
      }
    }
  }

  private @Nullable Connection connection() {
    ServerCallInfo<?, ?> known = call;
    return known == null ? null : known.getAttributes().get(Connection.ATTRIBUTE);
  }

  private void evict() {
    Connection connection = connection();
    if (connection != null) {
      connection.evict(PeerRefusal.UNFINISHED, method);
    }
  }

  /**
   * Stops counting a complete message's memory, except for a unary request, which gRPC buffers
   * until the client half-closes.
   */
  @Override
  public void inboundMessageRead(int number, long wireSize, long size) {
    ServerCallInfo<?, ?> known = call;
    if (known == null
        || known.getMethodDescriptor().getType() != MethodDescriptor.MethodType.UNARY) {
      unfinished.over(this);
    }
  }

  @Override
  public void streamClosed(Status status) {
    unfinished.over(this);
    String description = String.valueOf(status.getDescription());
    // Check the description too: the client port also uses RESOURCE_EXHAUSTED for its own limits,
    // and reports those rejections itself.
    if (status.getCode() == Status.Code.RESOURCE_EXHAUSTED
        && description.contains("exceeds maximum size")) {
      refuse(PeerRefusal.TOO_LARGE, description);
    } else if (status.getCode() == Status.Code.UNIMPLEMENTED) {
      refuse(PeerRefusal.NOT_OFFERED, description);
    } else {
      UnreadableMessages.in(status).ifPresent(what -> refuse(PeerRefusal.UNREADABLE, what));
    }
  }

  private void refuse(PeerRefusal kind, String detail) {
    ServerCallInfo<?, ?> known = call;
    refusals.refused(
        kind,
        known == null ? null : known.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR),
        method + ": " + detail);
  }
}
