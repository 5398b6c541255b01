package io.leasehold.store.member.port.clients;

import io.leasehold.store.Member;
import io.leasehold.store.config.ClientPortConfig;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.member.connections.Caller;
import io.leasehold.store.member.port.admission.Accounts;
import io.leasehold.store.member.port.admission.Overload;
import io.leasehold.store.protocol.ClientProtocol;
import io.leasehold.store.protocol.proto.ClientProtos.Request;
import io.leasehold.store.protocol.proto.ClientProtos.Response;
import io.leasehold.time.Timer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.Status;

/** The production client port without gRPC and threads, for the simulation. Not thread-safe. */
public final class InMemoryPort {

  private final PortContext port;
  private final ClientHub hub;

  /** Creates a port on which every client may revoke. The loop must run its tasks in order. */
  public InMemoryPort(
      String cluster, String node, Backend backend, Executor loop, Timer timer, Overload overload) {
    StoreConfig store =
        StoreConfig.of(cluster, node, List.of(Member.at(node, node + ":1")), Path.of("unused"));
    ClientPortConfig config =
        ClientPortConfig.of(2).withRevokers(Set.of("*")).withMaxConnections(20_000);
    port =
        new PortContext(
            store.withClientPort(config),
            backend,
            new Accounts(config, backend::state, overload),
            loop,
            timer,
            loop,
            loop,
            new AtomicLong());
    hub = new ClientHub(port, () -> 0);
    var _ = backend.watch(hub);
  }

  /** Accepts a stream and returns the receiver of its requests. */
  public ServerCall.Listener<Request> accept(Consumer<Response> responses, Runnable onClose) {
    Call call = new Call(responses, onClose);
    return new ClientStream(port, hub, call, call);
  }

  /** Completes when the clients have moved, or when the member would disconnect the rest. */
  public CompletableFuture<Void> drain() {
    return hub.drain("it is shutting down");
  }

  public void skipEventsUpTo(long index) {
    hub.replaced(index);
  }

  public int connected() {
    return hub.size();
  }

  private static final class Call extends ServerCall<Request, Response> implements Caller {
    private final Consumer<Response> responses;
    private final Runnable onClose;

    Call(Consumer<Response> responses, Runnable onClose) {
      this.responses = responses;
      this.onClose = onClose;
    }

    @Override
    public Optional<String> identity() {
      return Optional.empty();
    }

    @Override
    public void rejected(String why) {}

    @Override
    public void disconnect() {
      onClose.run();
    }

    @Override
    public void request(int messages) {}

    @Override
    public void sendHeaders(Metadata headers) {}

    @Override
    public void sendMessage(Response response) {
      responses.accept(response);
    }

    @Override
    public void close(Status status, Metadata trailers) {
      onClose.run();
    }

    @Override
    public boolean isCancelled() {
      return false;
    }

    @Override
    public MethodDescriptor<Request, Response> getMethodDescriptor() {
      return ClientProtocol.CONNECT;
    }
  }
}
