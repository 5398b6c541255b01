package io.leasehold.store.member.connections;

import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.Status;

/** An in-memory call that records the server's responses. */
public abstract class RecordedCall<Q, R> extends ServerCall<Q, R> {

  public final List<R> sent = new ArrayList<>();
  public final List<Status.Code> closed = new ArrayList<>();
  private final MethodDescriptor<Q, R> method;

  protected RecordedCall(MethodDescriptor<Q, R> method) {
    this.method = method;
  }

  @Override
  public void request(int numMessages) {}

  @Override
  public void sendHeaders(Metadata headers) {}

  @Override
  public void sendMessage(R message) {
    sent.add(message);
  }

  @Override
  public void close(Status status, Metadata trailers) {
    closed.add(status.getCode());
  }

  @Override
  public boolean isCancelled() {
    return false;
  }

  @Override
  public MethodDescriptor<Q, R> getMethodDescriptor() {
    return method;
  }
}
