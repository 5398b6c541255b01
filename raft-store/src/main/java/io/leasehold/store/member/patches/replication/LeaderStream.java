package io.leasehold.store.member.patches.replication;

import io.leasehold.store.logging.QueuedLogger;
import java.io.IOException;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;

/** A leader's stream of requests, which a workaround can fail without Ratis' knowledge. */
class LeaderStream<Q, R> extends SimpleForwardingServerCall<Q, R> {

  private static final QueuedLogger LOG = QueuedLogger.of(LeaderStream.class);

  private volatile boolean over;

  LeaderStream(ServerCall<Q, R> call) {
    super(call);
  }

  @SuppressWarnings("unchecked") // Every request of a method has the same type.
  final Q cast(Object request) {
    return (Q) request;
  }

  /** Fails the stream, so that the leader reconnects and retries from this call. */
  final synchronized void fail(String why, long callId) {
    if (!over) {
      LOG.info("Closing the {} stream: {}", getMethodDescriptor().getBareMethodName(), why);
      over = true;
      StatusRuntimeException failure = GrpcUtil.wrapException(new IOException(why), callId);
      super.close(failure.getStatus(), failure.getTrailers());
    }
  }

  @Override
  public void sendMessage(R message) {
    if (!over) {
      super.sendMessage(message);
    }
  }

  @Override
  public void close(Status status, Metadata trailers) {
    if (!over) {
      super.close(status, trailers);
    }
  }
}
