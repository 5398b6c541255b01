package io.leasehold.store.member.port.admin;

import io.leasehold.internal.concurrent.Threads;
import io.leasehold.internal.text.Quoted;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.member.connections.Caller;
import io.leasehold.store.member.connections.CallerGuard;
import io.leasehold.store.protocol.AdminCodec;
import io.leasehold.store.protocol.AdminEndpoint;
import io.leasehold.store.protocol.AdminProtocol;
import io.leasehold.store.protocol.AuditLog;
import io.leasehold.store.protocol.proto.AdminProtos.AdminRequest;
import io.leasehold.store.protocol.proto.AdminProtos.AdminResponse;
import io.leasehold.store.protocol.proto.ClientProtos.Failure;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.thirdparty.io.grpc.Grpc;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.Status;

/** Serves {@code admin.proto} on one port. Thread-safe. */
public final class AdminService {

  private final Administration administration;
  private final Executor executor;
  private final Semaphore requests = new Semaphore(AdminProtocol.IN_FLIGHT_MAX);

  /**
   * Creates the service of one port. Each request starts on a thread of its own, because it may
   * block on a name lookup or the log.
   */
  public AdminService(String node, Administration administration) {
    this.administration = administration;
    this.executor = task -> Threads.daemon("leasehold-" + node + "-admin", task).start();
  }

  /** Returns the service for the Raft port, on which {@link CallerGuard} admits only members. */
  public ServerServiceDefinition forMembers() {
    return define((call, _) ->
        new Exchange(call, requests) {
          @Override
          CompletableFuture<AdminResponse> execute(AdminRequest request) {
            return administration.forwarded(request);
          }
        });
  }

  /** Returns the service for the client port, which admins may use, and monitors for the status. */
  public ServerServiceDefinition forClients(StoreConfig store, BackupSender backups) {
    // Monitors have their own limit, so that their requests cannot block an admin.
    Semaphore monitorRequests = new Semaphore(AdminProtocol.IN_FLIGHT_MAX);
    return define((call, _) -> {
      Caller caller = Caller.of(call, store);
      boolean isAdmin = caller.isIn(store.clients().admins());
      if (!isAdmin && !caller.isIn(store.clients().monitors())) {
        call.sendHeaders(new Metadata());
        finish(call, deny(caller, noRight(store, caller)));
        return new ServerCall.Listener<>() {};
      }
      return new Exchange(call, isAdmin ? requests : monitorRequests) {
        @Override
        CompletableFuture<AdminResponse> execute(AdminRequest request) {
          if (!isAdmin && !request.hasStatus() && !request.hasClients()) {
            return CompletableFuture.completedFuture(deny(caller, noRight(store, caller)));
          }
          if (!request.getCluster().equals(store.cluster())) {
            return CompletableFuture.completedFuture(
                AdminCodec.rejection(
                    Failure.Code.DENIED,
                    "this member belongs to cluster %s, not %s; correct the cluster name or the address"
                        .formatted(
                            Quoted.text(store.cluster()), Quoted.text(request.getCluster()))));
          }
          AdminEndpoint session =
              administration.as(AuditLog.ofClient(store.nodeId(), describe(caller, call, request)));
          return request.hasBackup() ? backups.send(session, this) : session.call(request);
        }
      };
    });
  }

  private static AdminResponse deny(Caller caller, String why) {
    caller.rejected(why);
    return AdminCodec.rejection(Failure.Code.DENIED, why);
  }

  private static String noRight(StoreConfig store, Caller caller) {
    return caller
        .identity()
        .map(identity ->
            "client %s has no right to administer member %s; use an admin's certificate, or add its identity to the members' client-monitors (status only) or client-admins"
                .formatted(identity, store.nodeId()))
        .orElse(
            "plaintext clients have no right to administer member %s; set the members' client-monitors (status only) or client-admins to *, or use TLS and list an identity there"
                .formatted(store.nodeId()));
  }

  /**
   * Describes a caller for the audit log. Its identity and address are verified; its name is not.
   */
  private static String describe(Caller caller, ServerCall<?, ?> call, AdminRequest request) {
    String name = request.getName().matches("[\\w.:@-]{1,128}") ? "/" + request.getName() : "";
    return caller.identity().orElse("without TLS")
        + name
        + (call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)
                instanceof InetSocketAddress from
            ? " at " + from.getHostString()
            : "");
  }

  private static ServerServiceDefinition define(
      ServerCallHandler<AdminRequest, AdminResponse> handler) {
    return ServerServiceDefinition.builder(AdminProtocol.SERVICE)
        .addMethod(
            AdminProtocol.CALL.toBuilder().setRequestMarshaller(new SmallRequests()).build(),
            handler)
        .build();
  }

  private static void finish(ServerCall<AdminRequest, AdminResponse> call, AdminResponse last) {
    if (last.getBodyCase() != AdminResponse.BodyCase.BODY_NOT_SET) {
      call.sendMessage(last);
    }
    call.close(Status.OK, new Metadata());
  }

  /** One call. It counts against the limit until its operation ends, even if the caller leaves. */
  private abstract class Exchange extends ServerCall.Listener<AdminRequest>
      implements BackupSender.Receiver {

    private final ServerCall<AdminRequest, AdminResponse> call;
    private final Semaphore limit;
    private final Semaphore changed = new Semaphore(0);
    private final CompletableFuture<Void> cancelled = new CompletableFuture<>();

    Exchange(ServerCall<AdminRequest, AdminResponse> call, Semaphore limit) {
      this.call = call;
      this.limit = limit;
      call.sendHeaders(new Metadata());
      call.request(1);
    }

    /** Completes with the final response to send, or with one without a body if none is left. */
    abstract CompletableFuture<AdminResponse> execute(AdminRequest request);

    @Override
    public void onMessage(AdminRequest request) {
      if (!limit.tryAcquire()) {
        finish(
            call,
            AdminCodec.rejection(
                Failure.Code.LIMIT,
                "the member is handling its limit of %s administrative requests; retry later"
                    .formatted(AdminProtocol.IN_FLIGHT_MAX)));
        return;
      }
      var _ =
          CompletableFuture.completedFuture(request)
              .thenComposeAsync(this::execute, executor)
              .exceptionally(AdminCodec::failure)
              .thenAccept(last -> {
                limit.release();
                finish(call, last);
              });
    }

    @Override
    public void onReady() {
      changed.release();
    }

    @Override
    public void onCancel() {
      cancelled.complete(null);
      changed.release();
    }

    @Override
    public void whenGone(Runnable task) {
      var _ = cancelled.thenRun(task);
    }

    @Override
    public boolean send(AdminResponse response, Duration timeout) throws InterruptedException {
      while (!cancelled.isDone() && !call.isReady()) {
        if (!changed.tryAcquire(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
          return false;
        }
      }
      if (!cancelled.isDone()) {
        call.sendMessage(response);
      }
      return !cancelled.isDone();
    }
  }

  /** Rejects a request above the limit before parsing it. */
  private static final class SmallRequests implements MethodDescriptor.Marshaller<AdminRequest> {

    @Override
    public InputStream stream(AdminRequest request) {
      return request.toByteString().newInput();
    }

    @Override
    public AdminRequest parse(InputStream in) {
      try {
        byte[] bytes = in.readNBytes(AdminProtocol.REQUEST_BYTES_MAX + 1);
        if (bytes.length > AdminProtocol.REQUEST_BYTES_MAX) {
          throw new IOException("it exceeds " + AdminProtocol.REQUEST_BYTES_MAX + " bytes");
        }
        return AdminRequest.parseFrom(bytes);
      } catch (IOException e) {
        throw Status.INVALID_ARGUMENT
            .withDescription("the request is malformed: " + e.getMessage())
            .withCause(e)
            .asRuntimeException();
      }
    }
  }
}
