package io.leasehold.raft.internal.lease;

import io.leasehold.LeaseIndeterminateException;
import io.leasehold.internal.text.DurationText;
import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.raft.internal.session.ClientSettings;
import io.leasehold.raft.internal.session.EmptySessions;
import io.leasehold.raft.internal.session.TimedSession;
import io.leasehold.raft.internal.transport.Transport;
import io.leasehold.store.core.SessionId;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Tracks, limits and times out the pending calls of a client's timed leases. Thread-safe. */
public final class TimedCalls {

  /** Limit on unfinished calls, including those that are still being retried after a timeout. */
  public static final int PENDING_MAX = 1_000;

  private static final int BURST_MIN = 16;

  private final ClientRuntime runtime;
  private final ClientSettings config;
  private final Transport transport;
  private final Supplier<SessionId> newIds;
  private final EmptySessions emptySessions;

  /** Confined to the strand. */
  private final Set<PendingCall> pending = new HashSet<>();

  TimedCalls(
      ClientRuntime runtime,
      ClientSettings config,
      Transport transport,
      Supplier<SessionId> newIds) {
    this.runtime = runtime;
    this.config = config;
    this.transport = transport;
    this.newIds = newIds;
    this.emptySessions = new EmptySessions(runtime, transport.spareSessions());
  }

  /**
   * Creates a session that lasts for the lease's duration or the request timeout, whichever is
   * longer. Sessions count against limits, so they must not last longer than needed.
   */
  TimedSession newSession(Duration duration) {
    List<Duration> limits = List.of(duration, config.requestTimeout());
    var load = new TimedSession.Load(() -> pending.size() >= BURST_MIN, Collections.min(limits));
    return new TimedSession(runtime, transport, newIds.get(), Collections.max(limits), load);
  }

  /** Closes a session that certainly holds no lease, possibly later. Call on the strand. */
  void closeEmpty(TimedSession session) {
    emptySessions.close(session);
  }

  /**
   * Runs an operation on the strand.
   *
   * @return its result, or a failure after the request timeout or when the provider closes
   */
  CompletionStage<Boolean> call(
      String name, Function<PendingCall, CompletionStage<Boolean>> operation) {
    PendingCall call = new PendingCall(name);
    runtime.run(() -> {
      if (runtime.isClosing()) {
        call.fail(ClientRuntime.CLOSED);
      } else if (pending.size() >= PENDING_MAX) {
        call.fail(PENDING_MAX + " requests are already pending; retry later");
      } else {
        start(call, operation);
      }
    });
    return call.result;
  }

  private void start(PendingCall call, Function<PendingCall, CompletionStage<Boolean>> operation) {
    pending.add(call);
    Duration limit = config.requestTimeout();
    Timer.Cancellable timeout =
        runtime.after(
            limit,
            () ->
                call.fail(
                    "no response within "
                        + DurationText.of(limit)
                        + "; "
                        + transport
                            .notReadyReason()
                            .orElse("check that the cluster has a quorum")));
    var _ =
        operation
            .apply(call)
            .whenComplete((value, failure) -> {
              timeout.cancel();
              pending.remove(call);
              call.complete(value, failure);
            });
  }

  /** Fails the pending calls, whose timeouts stop with the node's timer. Releases nothing. */
  void close() {
    runtime.run(() -> List.copyOf(pending).forEach(call -> call.fail(ClientRuntime.CLOSED)));
  }

  /** The caller's side of one operation. Confined to the strand. */
  final class PendingCall {
    private final String name;
    private final CompletableFuture<Boolean> result = new CompletableFuture<>();
    private boolean mayTakeEffect;
    private boolean completed;

    private PendingCall(String name) {
      this.name = name;
    }

    boolean isAwaited() {
      return !completed && !result.isDone();
    }

    /** From now on, a failure is indeterminate. */
    void mayTakeEffect() {
      mayTakeEffect = true;
    }

    /** Fails a call that the store has rejected without effect. */
    void reject(String cause) {
      mayTakeEffect = false;
      fail(cause);
    }

    void fail(String cause) {
      String message = "Request for timed lease '" + name + "' failed";
      complete(
          null,
          mayTakeEffect
              ? new LeaseIndeterminateException(message + ": " + cause)
              : Rejections.of(message, cause));
    }

    private void complete(@Nullable Boolean value, @Nullable Throwable failure) {
      if (!completed) {
        completed = true;
        // Not on the callback executor: a ShedLock task may occupy it while it waits for this
        // result.
        runtime.offload(
            failure == null
                ? () -> result.complete(value)
                : () -> result.completeExceptionally(failure));
      }
    }
  }
}
