package io.leasehold.store;

import static java.util.Objects.requireNonNull;
import static org.awaitility.Awaitility.await;

import io.leasehold.store.core.Batch;
import io.leasehold.store.core.BatchReply;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.SessionId;
import io.leasehold.store.member.port.clients.Requests;
import io.leasehold.store.protocol.ClientProtocol;
import io.leasehold.store.protocol.proto.ClientProtos.Request;
import io.leasehold.store.protocol.proto.ClientProtos.Response;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;

/** One stream to a port on loopback, which reads only on demand. */
public final class RawClient extends ClientCall.Listener<Response> implements AutoCloseable {

  private final ManagedChannel channel;
  private final ClientCall<Request, Response> call;

  /** The received responses. An empty element marks the end of the stream. */
  private final BlockingQueue<Optional<Response>> received = new LinkedBlockingQueue<>();

  private final CompletableFuture<Status> status = new CompletableFuture<>();
  private long lastId;

  public RawClient(int port, Optional<SslContext> tls) {
    channel = channel(port, tls);
    call = channel.newCall(ClientProtocol.CONNECT, CallOptions.DEFAULT);
    call.start(this, new Metadata());
  }

  public static ManagedChannel channel(int port, Optional<SslContext> tls) {
    NettyChannelBuilder builder =
        NettyChannelBuilder.forAddress(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), port))
            .directExecutor()
            .flowControlWindow(64 << 10);
    tls.ifPresentOrElse(builder::sslContext, builder::usePlaintext);
    return builder.build();
  }

  void send(Request.Builder request) {
    call.sendMessage(request.setId(++lastId).build());
  }

  public Response ask(Request.Builder request) throws InterruptedException {
    send(request);
    return next(response -> response.getId() == lastId);
  }

  Response next(Predicate<Response> wanted) throws InterruptedException {
    while (true) {
      call.request(1);
      Response response =
          requireNonNull(
                  received.poll(StoreCluster.LIMIT.toSeconds(), TimeUnit.SECONDS), "no response")
              .orElseThrow(() -> status.join().asRuntimeException());
      if (wanted.test(response)) {
        return response;
      }
    }
  }

  /** Retries through elections. */
  public BatchReply commit(SessionId session, long sequence, Command... commands) {
    Request.Builder request = Requests.propose(Batch.of(session, sequence, List.of(commands)));
    return Requests.reply(
        await()
            .atMost(StoreCluster.LIMIT)
            .pollDelay(Duration.ZERO)
            .until(() -> ask(request), Response::hasReply));
  }

  /** Reads to the end of the stream. */
  Status end() throws ExecutionException, TimeoutException {
    call.request(Integer.MAX_VALUE);
    return StoreCluster.get(status, StoreCluster.LIMIT);
  }

  @Override
  public void onMessage(Response response) {
    received.add(Optional.of(response));
  }

  @Override
  public void onClose(Status result, Metadata trailers) {
    status.complete(result);
    received.add(Optional.empty());
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }
}
