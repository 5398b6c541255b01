package io.leasehold.store.member.port.clients;

import io.leasehold.internal.text.DurationText;
import io.leasehold.store.config.Resource;
import io.leasehold.store.core.Batch;
import io.leasehold.store.core.BatchReply;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.Limits;
import io.leasehold.store.member.port.admission.Throttle;
import io.leasehold.store.protocol.AuditLog;
import io.leasehold.store.protocol.ProposeException;
import io.leasehold.store.protocol.codec.BatchCodec;
import io.leasehold.store.protocol.codec.MalformedBatchException;
import io.leasehold.store.protocol.codec.ReplyCodec;
import io.leasehold.store.protocol.proto.ClientProtos.Failure;
import io.leasehold.store.protocol.proto.ClientProtos.Propose;
import io.leasehold.store.protocol.proto.ClientProtos.Response;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/** Authorizes and proposes one client's batches. Confined to the port's thread. */
final class ClientProposals {

  /** An attempt may never complete if the leader is partitioned. */
  static final Duration TIMEOUT = Duration.ofSeconds(10);

  /** Limits how long a batch, which is also a renewal, waits for other sessions to close. */
  static final Duration CLOSE_WAIT = Duration.ofMillis(500);

  private static final long DELAY_NANOS_MAX = Duration.ofSeconds(1).toNanos();
  private static final BatchCodec BATCHES = new BatchCodec(Limits.DEFAULT);
  private static final ReplyCodec REPLIES = new ReplyCodec();

  private final PortContext port;
  private final CommandPolicy policy;
  private final ClientWork work;
  private final Consumer<String> rejected;
  private final ClientQuota quota;
  private final AuditLog audit;
  private final ProposalOrder order;

  /**
   * Maps each batch in flight to its result from {@link CommandPolicy#restrict}. A retry reuses
   * that result, so the quota is charged only once.
   */
  private final Map<Batch, Batch> inFlight = new HashMap<>();

  /**
   * The batches in flight that close a session. The quota that they free is known only after the
   * client's rows are counted again.
   */
  private final Map<Batch, CompletableFuture<?>> closes = new HashMap<>();

  private CompletableFuture<Void> count = CompletableFuture.completedFuture(null);

  ClientProposals(
      PortContext port,
      CommandPolicy policy,
      ClientWork work,
      ProposalOrder order,
      Consumer<String> rejected) {
    this.order = order;
    this.port = port;
    this.policy = policy;
    this.work = work;
    this.rejected = rejected;
    this.quota = new ClientQuota(port.config());
    this.audit = AuditLog.ofClient(port.store().nodeId(), policy.node());
  }

  /** Completes on the port's thread. */
  CompletableFuture<Response.Builder> propose(Propose request) {
    long number = order.start();
    return check(request, number).whenComplete((_, _) -> order.end(number, OptionalLong.empty()));
  }

  private CompletableFuture<Response.Builder> check(Propose request, long number) {
    if (!RequestParser.isSafeToDecode(request.getBatch())) {
      return CompletableFuture.completedFuture(
          Failures.of(
              Failure.Code.INVALID,
              "the batch is malformed, or has fields unknown to this member's version"));
    }
    Batch batch;
    try {
      batch = BATCHES.decode(request.getBatch());
    } catch (MalformedBatchException e) {
      return CompletableFuture.completedFuture(
          Failures.of(Failure.Code.INVALID, String.valueOf(e.getMessage())));
    }
    Optional<String> fault = policy.faultIn(batch);
    if (fault.isPresent()) {
      return CompletableFuture.completedFuture(Failures.of(Failure.Code.DENIED, fault.get()));
    }
    return work.propose(batch, () -> propose(request, batch, number));
  }

  private CompletableFuture<Response.Builder> propose(Propose request, Batch batch, long number) {
    int attempt = Math.max(0, request.getAttempt());
    Duration delay = Duration.ofNanos(Math.clamp(request.getMaxDelayNanos(), 0, DELAY_NANOS_MAX));
    CompletableFuture<BatchReply> reply =
        quota.fits(batch) || inFlight.containsKey(batch)
            ? admit(batch, attempt, delay)
            : afterCloses()
                .thenCompose(_ -> recount())
                .thenCompose(_ -> admit(batch, attempt, delay));
    return reply
        .thenApply(applied -> {
          order.end(number, OptionalLong.of(applied.index()));
          return REPLIES.encode(applied);
        })
        .thenApply(bytes -> Response.newBuilder().setReply(UnsafeByteOperations.unsafeWrap(bytes)));
  }

  /**
   * Invalidates the client's counted quota usage, since it may have acquired leases through another
   * member.
   */
  void discardCount() {
    quota.discardCount();
  }

  private CompletableFuture<Void> afterCloses() {
    CompletableFuture<Void> closed = new CompletableFuture<>();
    Timer.Cancellable timeout = port.timer().schedule(CLOSE_WAIT, () -> closed.complete(null));
    var _ =
        CompletableFuture.allOf(closes.values().toArray(CompletableFuture<?>[]::new))
            .whenComplete((_, _) -> {
              timeout.cancel();
              closed.complete(null);
            });
    return closed;
  }

  /**
   * Counts the client's sessions and claims in the table, including the effects of every batch
   * completed so far.
   */
  private CompletableFuture<Void> recount() {
    return count.isDone()
        ? startOrJoinCount()
        : count.exceptionally(_ -> null).thenCompose(_ -> startOrJoinCount());
  }

  private CompletableFuture<Void> startOrJoinCount() {
    if (count.isDone()) {
      quota.counting();
      count =
          onLoop(
                  port.backend()
                      .readAt(quota.index())
                      .thenApplyAsync(_ -> port.backend().usage(policy.sessions()), port.counter()))
              .whenComplete((usage, _) -> quota.counted(usage))
              .thenAccept(_ -> {});
    }
    return count;
  }

  private CompletableFuture<BatchReply> admit(Batch batch, int attempt, Duration delay) {
    Batch charged = inFlight.get(batch);
    if (charged != null) {
      return commit(charged, delay)
          .thenApply(reply -> policy.explain(batch, reply, true, Optional.empty(), rejected));
    }
    ClientQuota.Use demand = ClientQuota.Use.of(batch);
    Optional<String> sessionLimit = demand.sessions() == 0 ? Optional.empty() : sessionLimit(batch);
    boolean mayOpen = sessionLimit.isEmpty();
    // Reject only a first attempt here. A retry's session may already be open and counted against
    // the limit, in which case the retry must get the stored reply.
    if (!mayOpen && attempt == 0) {
      sessionLimit.ifPresent(rejected);
      return CompletableFuture.completedFuture(
          new BatchReply(BatchReply.Status.REFUSED, quota.index(), List.of(), false, List.of(), 0));
    }
    int clientRoom = quota.claimsLeft(batch);
    long identityRoom = demand.claims() == 0 ? 0 : roomOfIdentity(batch);
    Optional<String> identityLimit =
        identityRoom < Math.min(clientRoom, demand.claims())
            ? Optional.of(port.accounts().rejection(policy.rights(), Resource.LEASES))
            : Optional.empty();
    Batch restricted =
        policy.restrict(
            batch,
            (int) Math.min(clientRoom, identityRoom),
            mayOpen,
            port.accounts().mayAddCheckpoints(policy.rights()));
    audit.commands(restricted);
    quota.proposed(restricted);
    ClientQuota.Use use = ClientQuota.Use.of(restricted);
    inFlight.put(batch, restricted);
    CompletableFuture<BatchReply> result =
        commit(restricted, delay)
            .whenComplete((reply, _) -> {
              inFlight.remove(batch);
              addPending(use, -1);
              quota.completed(restricted, reply);
              if (!mayOpen && reply != null && reply.status() == BatchReply.Status.REFUSED) {
                sessionLimit.ifPresent(rejected);
              }
            });
    addPending(use, 1); // after the proposal, which may throw
    if (batch.commands().contains(new Command.CloseSession())) {
      closes.put(batch, result);
      var _ = result.whenComplete((_, _) -> closes.remove(batch, result));
    }
    return result.thenApply(
        reply -> policy.explain(batch, reply, attempt > 0, identityLimit, rejected));
  }

  private CompletableFuture<BatchReply> commit(Batch batch, Duration delay) {
    CompletableFuture<BatchReply> reply = onLoop(port.backend().propose(batch, delay));
    Throttle.Request request = work.proposed(delay);
    return reply.whenComplete((_, failure) -> request.end(failure == null));
  }

  /** Credits the batch's releases, so that an identity at its limit can exchange leases. */
  private long roomOfIdentity(Batch batch) {
    long room = port.accounts().room(policy.rights(), Resource.LEASES);
    return Math.max(0, room + ClientQuota.releases(batch) + ClientQuota.reserveOf(batch));
  }

  private Optional<String> sessionLimit(Batch batch) {
    return quota.exceedsSessions(batch)
        ? Optional.of(
            "client %s has its limit of %s sessions; use fewer timed leases, or raise the members' client-max-sessions"
                .formatted(policy.node(), port.config().maxSessionsPerClient()))
        : port.accounts().check(policy.rights(), Resource.SESSIONS);
  }

  private void addPending(ClientQuota.Use use, int sign) {
    String identity = policy.rights().identity();
    port.accounts().addPending(identity, Resource.SESSIONS, sign * use.sessions());
    port.accounts().addPending(identity, Resource.LEASES, sign * use.claims());
  }

  /** Moves a result to the port's thread, or fails there after the timeout. */
  private <T> CompletableFuture<T> onLoop(CompletionStage<T> stage) {
    CompletableFuture<T> result = new CompletableFuture<>();
    Timer.Cancellable timeout =
        port.timer().schedule(TIMEOUT, () -> result.completeExceptionally(timedOut()));
    var _ =
        stage.handleAsync(
            (value, failure) -> {
              timeout.cancel();
              return failure == null
                  ? result.complete(value)
                  : result.completeExceptionally(failure);
            },
            port.loop());
    return result;
  }

  private static ProposeException timedOut() {
    return new ProposeException(
        "the batch was not confirmed within " + DurationText.of(TIMEOUT), false, null);
  }
}
