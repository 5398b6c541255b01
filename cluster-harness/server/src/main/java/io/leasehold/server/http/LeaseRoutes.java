package io.leasehold.server.http;

import io.leasehold.LeaseInspector;
import io.leasehold.LeaseLimits;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseStatus;
import io.leasehold.Subscription;
import io.leasehold.internal.text.DurationFormat;
import io.leasehold.internal.text.Quoted;
import io.leasehold.raft.internal.hold.RepeatableRequest;
import io.leasehold.server.wire.AcquireAnswer;
import io.leasehold.server.wire.HandleView;
import io.leasehold.server.wire.HolderView;
import io.leasehold.server.wire.LeaseRow;
import io.leasehold.server.wire.ReleaseAnswer;
import io.leasehold.server.wire.RevokeAnswer;
import io.leasehold.store.core.Command;
import io.leasehold.store.member.port.admission.WorkBudget;
import io.leasehold.store.protocol.AuditLog;
import io.leasehold.store.protocol.Work;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/** The routes of a single lease. Confined to the event loop. */
final class LeaseRoutes {

  /** Below the connection limit, so that waiting acquires cannot block renewals and probes. */
  static final int ACQUIRES_MAX = Math.max(120, Connections.OPEN_MAX / 2);

  private static final Duration WAIT_MAX = Duration.ofHours(24);
  private static final int HOLDER_TIMEOUT_MILLIS = 1_500;

  /** The length of 128 bits in Base64. */
  private static final int REQUEST_ID_LENGTH_MIN = 22;

  private static final int REQUEST_ID_LENGTH_MAX = 256;

  private final String node;
  private final Handles handles;
  private final LeaseInspector inspector;
  private final HttpMeters meters;
  private final AuditLog audit;
  private final Optional<HoldRequests> holds;
  private final HttpAdmission admission;
  private final LongRequestLimit acquires = new LongRequestLimit(ACQUIRES_MAX, "acquires");

  LeaseRoutes(
      String node,
      Handles handles,
      Optional<HoldRequests> holds,
      LeaseInspector inspector,
      HttpMeters meters,
      AuditLog audit,
      HttpAdmission admission) {
    this.admission = admission;
    this.holds = holds;
    this.node = node;
    this.handles = handles;
    this.inspector = inspector;
    this.meters = meters;
    this.audit = audit;
  }

  void acquire(Exchange exchange) {
    exchange.query();
    RequestFields fields =
        exchange.fields(
            "owner",
            "ttl",
            "wait",
            "reclaim",
            "value",
            "renewal",
            "releaseOnShutdown",
            "requestId");
    LeaseSettings settings =
        LeaseSettings.of(exchange.name(), fields.text("owner"), fields.duration("ttl"))
            // One attempt, so that only the request's "wait" field can prolong an acquire.
            .withAcquireRetries(1)
            .withReclaim(fields.flag("reclaim", false))
            .withValue(fields.text("value", ""));
    Duration wait = fields.duration("wait", Duration.ZERO);
    if (wait.compareTo(WAIT_MAX) > 0) {
      throw Refusal.invalid(
          "wait",
          "wait must be at most "
              + DurationFormat.compact(WAIT_MAX)
              + ": "
              + DurationFormat.compact(wait));
    }

    boolean callerRenews = callerRenews(fields);
    boolean releaseOnShutdown = fields.flag("releaseOnShutdown", false);
    if (callerRenews && releaseOnShutdown) {
      throw Refusal.invalid(
          "releaseOnShutdown",
          "a lease that the caller renews belongs to no node; omit releaseOnShutdown");
    }
    Optional<String> requestId = requestIdOf(fields, callerRenews);
    exchange.caller().requireName("acquire", settings.name());
    if (exchange.isDisconnected()) { // while the request waited for its turn
      meters.acquireEnded("cancelled");
      return;
    }
    Supplier<Subscription> reserve = () -> () -> {};
    Runnable start;
    if (requestId.isPresent()) {
      // A repeat must find its grant even if that has used up its identity's limit.
      var repeatable =
          new RepeatableRequest(requestId.get(), () -> admission.reserveHold(exchange, wait));
      start = () -> holds("renewal").acquire(exchange, settings, wait, repeatable);
    } else if (callerRenews) {
      reserve = () -> admission.usage().reserveHold(exchange, settings.reclaim());
      start = () -> holds("renewal").acquire(exchange, settings, wait);
    } else {
      var request = new AcquireRequest(exchange, handles, inspector, meters);
      start = () -> request.start(settings, wait, releaseOnShutdown);
    }
    admission.acquire(
        exchange,
        Owner.of(exchange.caller().identity(), settings.name(), fields)
            .map(owner -> new WorkBudget.Ordering(owner, () -> cancelledByRelease(exchange))),
        wait,
        reserve,
        () -> {
          exchange.whenDone(acquires.take(exchange)::close);
          start.run();
        });
  }

  /** Responds as to a waiter that a release takes out of the queue. A 503 would invite a retry. */
  private void cancelledByRelease(Exchange acquire) {
    meters.acquireEnded("refused");
    acquire.answer(new AcquireAnswer(false, null, null, null));
  }

  private static Optional<String> requestIdOf(RequestFields fields, boolean callerRenews) {
    if (!fields.has("requestId")) {
      return Optional.empty();
    }
    String id = fields.text("requestId");
    if (id.strip().length() < REQUEST_ID_LENGTH_MIN || id.length() > REQUEST_ID_LENGTH_MAX) {
      throw Refusal.invalid(
          "requestId",
          "requestId is a secret and must have %s to %s characters, but has %s; use a random UUID"
              .formatted(REQUEST_ID_LENGTH_MIN, REQUEST_ID_LENGTH_MAX, id.strip().length()));
    }
    if (!callerRenews) {
      throw Refusal.invalid(
          "requestId", "requestId needs renewal by the caller; set renewal to caller");
    }
    return Optional.of(id);
  }

  private static boolean callerRenews(RequestFields fields) {
    if (!fields.has("renewal")) {
      throw Refusal.invalid(
          "renewal",
          "renewal is missing; add \"renewal\":\"caller\" for a lease that expires unless you renew it,"
              + " or \"renewal\":\"node\" for one that this node renews until it is released, even after you have gone");
    }
    String renewal = fields.text("renewal");
    if (!renewal.equals("caller") && !renewal.equals("node")) {
      throw Refusal.invalid("renewal", "renewal must be caller or node: " + Quoted.text(renewal));
    }
    return renewal.equals("caller");
  }

  private HoldRequests holds(String field) {
    return holds.orElseThrow(() ->
        Refusal.invalid(
            409,
            field,
            "caller renewal needs a replica, and this node has none; send the request to a member"));
  }

  void renew(Exchange exchange) {
    String name = checkedName(exchange);
    String holdId = exchange.fields("holdId").text("holdId");
    holds("holdId").renew(exchange, name, holdId);
  }

  void release(Exchange exchange) {
    exchange.query();
    String name = checkedName(exchange);
    RequestFields fields = exchange.fields("owner", "holdId");
    if (!fields.has("holdId")) {
      releaseForOwner(exchange, name, checkedOwner(fields.text("owner")));
    } else if (fields.has("owner")) {
      throw Refusal.invalid("owner", "holdId already identifies the holder; omit owner");
    } else {
      String holdId = fields.text("holdId");
      holds("holdId").release(exchange, name, holdId, admission.usage().hasSpareSession(exchange));
    }
  }

  private void releaseForOwner(Exchange exchange, String name, String owner) {
    if (!exchange.caller().mayUse(name)) {
      // The caller cannot have such a grant, and must not learn whether another identity has one.
      exchange.answer(new ReleaseAnswer(false));
      return;
    }
    admission.cancelAcquires(new Owner(exchange.caller().identity(), name, owner));
    Handle handle = handles.find(name, owner, exchange.caller());
    if (handle == null) {
      exchange.answer(new ReleaseAnswer(false));
      return;
    }
    if (handle.lastAcquire > exchange.arrival()) {
      // The shared token can release an identity's grant, but is not ordered with its requests.
      // The caller may have given up on this release, and be working under the later acquire.
      throw Refusal.unavailable(
          "a later acquire by this owner has overtaken the release; repeat the release if it is still wanted");
    }
    boolean held = handle.lease.checkAlive();
    long grantsBefore = handle.grants;
    handle.releases++;
    handles.retain(handle);
    CompletionStage<Void> released = handle.lease.release();
    handle.reportedToken = 0; // The grant has ended locally, whatever the store responds.
    exchange.then(
        released,
        (_, failure) -> {
          handles.release(handle, exchange);
          if (failure != null) {
            exchange.refuse(failure);
          } else {
            exchange.answer(new ReleaseAnswer(held || handle.grants > grantsBefore));
          }
        });
  }

  void find(Exchange exchange) {
    Map<String, String> query = exchange.query("owner", "checkpoint");
    String name = checkedName(exchange);
    exchange.caller().requireName("read", name);
    String owner = query.get("owner");
    boolean withCheckpoint = flag(query, "checkpoint");
    if (owner != null && withCheckpoint) {
      throw Refusal.invalid("checkpoint", "an owner's view has no checkpoint; omit owner");
    }
    if (owner != null) {
      findForOwner(exchange, name, checkedOwner(owner));
      return;
    }
    admission.run(
        exchange,
        Work.READ,
        () ->
            exchange.onSuccess(
                withCheckpoint
                    ? LeaseRow.readWithCheckpoint(inspector, name)
                    : LeaseRow.read(inspector, name),
                exchange::answer));
  }

  void revoke(Exchange exchange) {
    String name = checkedName(exchange);
    exchange.caller().requireRevoker(name);
    Revocation request =
        Revocation.of(exchange.query("reason", "token", "unsafe"), exchange.optionalFields());
    if (request.token().isPresent()) {
      revoke(exchange, name, request.token().get(), request.reason(), request.unsafe());
      return;
    }
    exchange.onSuccess(
        inspector.find(name),
        found -> {
          if (found.isEmpty()) {
            exchange.answer(new RevokeAnswer(false, null));
          } else {
            revoke(exchange, name, found.get().fencingToken(), request.reason(), request.unsafe());
          }
        });
  }

  /** Responds without I/O if the owner holds the lease on this node; otherwise reads the store. */
  private void findForOwner(Exchange exchange, String name, String owner) {
    Handle handle = handles.find(name, owner, exchange.caller());
    if (handle != null && handle.lease.checkAlive()) {
      var token = handle.lease.fencingToken();
      long remaining = handle.lease.remaining().toMillis();
      // Until an acquire has responded with the grant, a disconnect can still release it.
      if (token.isPresent()
          && token.getAsLong() == handle.reportedToken
          && handle.lease.checkAlive()) {
        exchange.servesHolder();
        HolderView self = new HolderView(owner, node);
        exchange.answer(new HandleView(name, true, token.getAsLong(), remaining, self, null));
        return;
      }
    }
    admission.run(exchange, Work.READ, () -> findHolder(exchange, name));
  }

  private void findHolder(Exchange exchange, String name) {
    exchange.then(
        inspector
            .find(name)
            .toCompletableFuture()
            .copy()
            .orTimeout(HOLDER_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS),
        (found, failure) -> {
          HolderView holder = found == null ? null : found.map(LeaseRoutes::holderOf).orElse(null);
          String message = failure == null ? null : "the holder is unknown: " + describe(failure);
          exchange.answer(new HandleView(name, false, null, 0, holder, message));
        });
  }

  private void revoke(Exchange exchange, String name, long token, String reason, boolean unsafe) {
    CompletionStage<Boolean> revoked =
        audit
            .forHttpClient(exchange.describeCaller())
            .revocation(
                new Command.Revoke(name, token, reason, unsafe),
                () ->
                    unsafe
                        ? inspector.revokeUnsafely(name, token, reason)
                        : inspector.revoke(name, token, reason));
    exchange.onSuccess(revoked, done -> exchange.answer(new RevokeAnswer(done, token)));
  }

  static HolderView holderOf(LeaseStatus status) {
    return new HolderView(status.owner(), status.node());
  }

  private static String describe(Throwable failure) {
    return failure instanceof TimeoutException
        ? "the store did not respond within " + HOLDER_TIMEOUT_MILLIS + " ms"
        : Refusal.of(failure).view().message();
  }

  private static String checkedName(Exchange exchange) {
    String name = exchange.name();
    reject("name", LeaseLimits.faultInName(name));
    return name;
  }

  static String checkedPrefix(Map<String, String> query) {
    String prefix = query.getOrDefault("prefix", "");
    reject("prefix", LeaseLimits.faultInPrefix(prefix));
    return prefix;
  }

  /** Returns a boolean query parameter, which is false by default. */
  static boolean flag(Map<String, String> query, String name) {
    String text = query.getOrDefault(name, "false");
    if (!text.equals("true") && !text.equals("false")) {
      throw Refusal.invalid(name, name + " must be true or false");
    }
    return text.equals("true");
  }

  private static String checkedOwner(String owner) {
    reject("owner", LeaseLimits.faultInOwner(owner));
    return owner;
  }

  static void reject(String field, Optional<String> fault) {
    fault.ifPresent(message -> {
      throw Refusal.invalid(field, field + " " + message);
    });
  }
}
