package io.leasehold.store.member.port.clients;

import io.leasehold.LeaseLimits;
import io.leasehold.internal.text.DurationText;
import io.leasehold.internal.text.Quoted;
import io.leasehold.store.member.connections.Caller;
import io.leasehold.store.member.port.admission.Rights;
import io.leasehold.store.protocol.ClientProtocol;
import io.leasehold.store.protocol.SessionRange;
import io.leasehold.store.protocol.proto.ClientProtos.Failure;
import io.leasehold.store.protocol.proto.ClientProtos.Hello;
import io.leasehold.store.protocol.proto.ClientProtos.Request;
import io.leasehold.store.protocol.proto.ClientProtos.Response;
import io.leasehold.store.protocol.proto.ClientProtos.ResponseOrBuilder;
import io.leasehold.store.protocol.proto.ClientProtos.Watch;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;

/** One client's call: the handshake and the dispatch of requests. Confined to the port's thread. */
final class ClientStream extends ServerCall.Listener<Request> {

  static final Duration HELLO_TIMEOUT = Duration.ofSeconds(10);

  private final PortContext port;
  private final ClientHub hub;
  private final ServerCall<Request, Response> call;
  private final Caller caller;
  private final Outbound out;
  private final PendingRequests pendingProposals;
  private final PendingRequests pendingReads;
  private final Timer.Cancellable helloTimeout;
  private @Nullable Joined joined;
  private boolean standby;

  private record Joined(SessionRange sessions, ClientProposals proposals, ClientReads reads) {}

  ClientStream(PortContext port, ClientHub hub, ServerCall<Request, Response> call, Caller caller) {
    this.port = port;
    this.hub = hub;
    this.call = call;
    this.caller = caller;
    this.out = new Outbound(call, caller, rights("").names(), port.timer(), hub.backlog);
    this.pendingProposals = new PendingRequests(port.pendingBytes());
    this.pendingReads = new PendingRequests(port.pendingBytes());
    this.helloTimeout =
        port.timer()
            .schedule(
                HELLO_TIMEOUT,
                () ->
                    out.reject(
                        Status.UNAVAILABLE,
                        "no Hello arrived within " + DurationText.of(HELLO_TIMEOUT)));
    call.sendHeaders(new Metadata());
    call.request(1);
  }

  @Override
  public void onMessage(Request request) {
    if (out.isClosed()) {
      return;
    }
    if (joined == null) {
      standby = request.getStandby();
      greet(request.getId(), request.getHello());
    } else {
      setRole(request.getStandby(), joined);
      if (!out.isClosed()) { // a stopping member evicts a stream that becomes a standby
        dispatch(request, joined);
      }
    }
    // In a new task, so that a client with many buffered requests takes turns with the others.
    port.loop().execute(() -> call.request(1));
  }

  private void setRole(boolean isStandby, Joined client) {
    if (standby != isStandby) {
      standby = isStandby;
      hub.setStandby(client.sessions(), out, standby);
      client.proposals().discardCount();
    }
  }

  private void greet(long id, Hello hello) {
    helloTimeout.cancel();
    Optional<String> fault =
        hello.getSecret().size() == ClientProtocol.SECRET_BYTES
            ? ClientProtocol.faultInName(hello.getName())
            : Optional.of(
                "the first request must be a Hello with a secret of %s bytes"
                    .formatted(ClientProtocol.SECRET_BYTES));
    String cluster = port.store().cluster();
    if (fault.isPresent()) {
      out.reject(Status.INVALID_ARGUMENT, fault.get());
    } else if (!hello.getCluster().isEmpty() && !hello.getCluster().equals(cluster)) {
      out.reject(
          Status.FAILED_PRECONDITION,
          "this member belongs to cluster %s, not %s; correct the cluster name or the address"
              .formatted(Quoted.text(cluster), Quoted.text(hello.getCluster())));
    } else if (!standby && isForAnotherMember(hello)) {
      out.close(Status.UNAVAILABLE.withDescription("this is member " + port.store().nodeId()));
    } else {
      CommandPolicy policy = policy(hello);
      ClientWork work = new ClientWork(hub.budget, policy.rights().identity());
      ProposalOrder order = new ProposalOrder();

      joined =
          new Joined(
              policy.sessions(),
              new ClientProposals(port, policy, work, order, caller::rejected),
              new ClientReads(port, policy, work, order, hub.queues, out));
      hub.join(policy.sessions(), policy.rights(), out, standby)
          .ifPresent(welcome ->
              out.send(
                  Response.newBuilder()
                      .setId(id)
                      .setCommits(hub.commits)
                      .setWelcome(welcome.setNode(policy.node()))
                      .build()));
    }
  }

  private boolean isForAnotherMember(Hello hello) {
    String self = port.store().nodeId();
    return hello.getAvoidedMember().equals(self)
        || !(hello.getMember().isEmpty() || hello.getMember().equals(self));
  }

  private Rights rights(String name) {
    return Rights.of(caller.identity(), name, port.config());
  }

  private CommandPolicy policy(Hello hello) {
    return new CommandPolicy(
        SessionRange.derive(hello.getSecret().toByteArray()),
        rights(hello.getName()),
        hello.getName(),
        port.config().maxLeasesPerClient());
  }

  private void dispatch(Request request, Joined client) {
    long id = request.getId();
    int bytesMax =
        request.hasPropose()
            ? ClientProtocol.REQUEST_BYTES_MAX
            : ClientProtocol.SMALL_REQUEST_BYTES_MAX;
    if (request.getSerializedSize() > bytesMax) {
      respond(
          id,
          Failures.of(
              Failure.Code.INVALID,
              "the request has %s bytes, more than the limit of %s; send smaller requests"
                  .formatted(request.getSerializedSize(), bytesMax)));
      return;
    }
    switch (request.getBodyCase()) {
      case PROPOSE ->
          start(
              request,
              pendingProposals,
              respond -> {
                var _ =
                    client
                        .proposals()
                        .propose(request.getPropose())
                        .exceptionally(Failures::of)
                        .thenAccept(respond);
              });
      case READ ->
          start(request, pendingReads, respond -> client.reads().read(request.getRead(), respond));
      case WATCH -> respond(id, watch(request.getWatch()));
      case UNWATCH -> {
        hub.watches.remove(out, request.getUnwatch().getName(), request.getUnwatch().getPrefix());
        respond(id, Response.newBuilder());
      }
      case PING -> respond(id, Response.newBuilder().setCommits(hub.commits));
      case HELLO, BODY_NOT_SET ->
          respond(
              id,
              Failures.of(
                  Failure.Code.INVALID,
                  "the request is a second Hello, or unknown to this member's version"));
    }
  }

  /** Starts an asynchronous request, whose handler must respond exactly once. */
  private void start(
      Request request, PendingRequests pending, Consumer<Consumer<Response.Builder>> handler) {
    long id = request.getId();
    int size = request.getSerializedSize();
    if (!pending.tryAdd(size)) {
      respond(
          id,
          Failures.of(
              Failure.Code.LIMIT,
              "unanswered requests exceed %s for this client, or their memory limit; retry later"
                  .formatted(ClientProtocol.IN_FLIGHT_MAX)));
      return;
    }
    try {
      handler.accept(response -> {
        pending.remove(size);
        respond(id, response);
      });
    } catch (RuntimeException | Error e) {
      pending.remove(size);
      throw e; // gRPC ends the stream
    }
  }

  /**
   * Accepts any name, since a client drops a stream that rejects a watch. The hub filters the
   * events.
   */
  private Response.Builder watch(Watch watch) {
    if (watch.getName().length() > LeaseLimits.NAME_BYTES_MAX) {
      return Failures.of(
          Failure.Code.INVALID,
          "the watched name exceeds " + LeaseLimits.NAME_BYTES_MAX + " bytes");
    }
    return hub.watches.add(out, watch.getName(), watch.getPrefix())
        ? Response.newBuilder()
        : Failures.of(
            Failure.Code.LIMIT,
            "the limit of %s watches per client is reached; watch a prefix instead"
                .formatted(ClientProtocol.WATCHES_MAX));
  }

  private void respond(long id, Response.Builder response) {
    noteRejection(response);
    response.getLookups().getResultsList().forEach(this::noteRejection);
    hub.commits += response.hasReply() ? 1 : 0;
    hub.reportGap();
    hub.topology.push(out);
    out.send(response.setId(id).build());
  }

  private void noteRejection(ResponseOrBuilder response) {
    if (response.hasFailure() && response.getFailure().getCode() != Failure.Code.UNAVAILABLE) {
      caller.rejected(response.getFailure().getMessage());
    }
  }

  @Override
  public void onReady() {
    out.flush();
    if (joined != null) {
      joined.reads().resume();
    }
  }

  @Override
  public void onHalfClose() {
    out.close(Status.OK);
  }

  @Override
  public void onCancel() {
    onComplete();
  }

  @Override
  public void onComplete() {
    helloTimeout.cancel();
    out.ended();
    if (joined != null) {
      hub.leave(joined.sessions(), out);
      joined.reads().resume();
    }
  }
}
