package io.leasehold.raft.internal.network;

import static java.util.Objects.requireNonNull;

import io.leasehold.Subscription;
import io.leasehold.raft.internal.remote.Network;
import io.leasehold.raft.internal.remote.StreamFailure;
import io.leasehold.store.protocol.ClientProtocol;
import io.leasehold.store.protocol.proto.ClientProtos.Request;
import io.leasehold.store.protocol.proto.ClientProtos.Response;
import io.leasehold.store.tls.ClientTls;
import io.leasehold.time.Ticker;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;

/** One gRPC stream on its own channel. It may be closed before it has started. Thread-safe. */
final class GrpcConnection extends ClientCall.Listener<Response> implements Network.Connection {

  private final Network.Listener listener;
  private final Optional<ClientTls> tls;
  private final CompletableFuture<ManagedChannel> channel = new CompletableFuture<>();
  private final CompletableFuture<Void> closed = new CompletableFuture<>();
  private final long openedNanos;
  private final Ticker ticker;
  private volatile @Nullable ClientCall<Request, Response> call;
  private volatile boolean responded;
  private volatile boolean established;

  /** A part of connecting. */
  interface Step {
    void run() throws IOException;
  }

  GrpcConnection(Network.Listener listener, Optional<ClientTls> tls, Ticker ticker) {
    this.listener = listener;
    this.tls = tls;
    this.ticker = ticker;
    this.openedNanos = ticker.nanos();
  }

  /** Runs a step unless the connection has been closed, and reports its failure to the listener. */
  void attempt(Step step) {
    if (closed.isDone()) {
      return;
    }
    try {
      step.run();
    } catch (IOException e) {
      listener.onClosed(StreamFailure.other(String.valueOf(e.getMessage())));
    } catch (RuntimeException | LinkageError e) {
      listener.onClosed(StreamFailure.other("gRPC cannot start: " + e));
    }
  }

  void cancelOnClose(Subscription queued) {
    var _ = closed.thenRun(queued::close);
  }

  void start(ManagedChannel opened, List<Request> first) {
    channel.complete(opened);
    ClientCall<Request, Response> started =
        opened.newCall(ClientProtocol.CONNECT, CallOptions.DEFAULT);
    call = started;
    started.start(this, new Metadata());
    first.forEach(started::sendMessage);
    // Accept responses only now, so that no request they trigger is sent concurrently with those.
    started.request(1);
  }

  @Override
  public void send(Request request) {
    requireNonNull(call).sendMessage(request);
  }

  @Override
  public void close() {
    closed.complete(null);
    var _ = channel.thenAccept(ManagedChannel::shutdownNow);
  }

  @Override
  public void onHeaders(Metadata headers) {
    responded = true;
  }

  @Override
  public void onMessage(Response response) {
    established = true;
    listener.onResponse(response);
    requireNonNull(call).request(1);
  }

  @Override
  public void onClose(Status status, Metadata trailers) {
    String reason =
        established
            ? ConnectFailures.detail(status)
            : ConnectFailures.explain(
                status,
                responded || !trailers.keys().isEmpty(),
                tls,
                Duration.ofNanos(ticker.nanos() - openedNanos));
    listener.onClosed(ConnectFailures.classify(status, trailers, reason));
  }
}
