package io.leasehold.raft;

import io.leasehold.InvalidLeaseArgumentException;
import io.leasehold.LeaseIndeterminateException;
import io.leasehold.LeaseLimits;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.TimedLease;
import io.leasehold.store.LeaseStore;
import io.leasehold.store.core.SessionId;
import io.leasehold.time.DurationText;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Creates a node's timed leases and tracks their pending calls. Thread-safe. */
final class TimedLeases {

  /** Limit on unfinished calls, including those that are still being retried after a timeout. */
  static final int PENDING_MAX = 1_000;

  private final LeaseNode node;
  private final LeaseStore store;
  private final Supplier<SessionId> newIds;

  /** Confined to the strand. */
  private final Set<PendingCall> pending = new HashSet<>();

  TimedLeases(LeaseNode node, LeaseStore store, Supplier<SessionId> newIds) {
    this.node = node;
    this.store = store;
    this.newIds = newIds;
  }

  TimedLease create(String name, String owner) {
    if (node.isClosing()) {
      throw new IllegalStateException("This provider is closed; start a new one");
    }
    check("name", LeaseLimits.faultInName(name));
    check("owner", LeaseLimits.faultInOwner(owner));
    // The lease moves between sessions by reclaim, which must never match another handle's owner.
    String uniqueOwner = owner + "/" + HexFormat.of().toHexDigits(newIds.get().low());
    check(
        "owner",
        LeaseLimits.faultInOwner(uniqueOwner)
            .map(fault -> fault + ", including the 17 that a timed lease appends"));
    return new RaftTimedLease(this, node, name, uniqueOwner);
  }

  static void check(String field, Optional<String> fault) {
    if (fault.isPresent()) {
      throw new InvalidLeaseArgumentException(field, fault.get());
    }
  }

  TimedSession newSession() {
    return new TimedSession(node, store, newIds.get());
  }

  /**
   * Runs an operation on the strand.
   *
   * @return its result, or a failure after the request timeout or when the provider closes
   */
  CompletionStage<Boolean> call(
      String name, Function<PendingCall, CompletionStage<Boolean>> operation) {
    PendingCall call = new PendingCall(name);
    node.run(
        () -> {
          if (node.isClosing()) {
            call.fail(LeaseNode.CLOSED);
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
    Duration limit = node.requestTimeout();
    Timer.Cancellable timeout =
        node.after(
            limit,
            () ->
                call.fail(
                    "no response within "
                        + DurationText.of(limit)
                        + "; check that the cluster has a quorum"));
    var unused =
        operation
            .apply(call)
            .whenComplete(
                (value, failure) -> {
                  timeout.cancel();
                  pending.remove(call);
                  call.complete(value, failure);
                });
  }

  /** Fails the pending calls, whose timeouts stop with the node's timer. Releases nothing. */
  void close() {
    node.run(() -> List.copyOf(pending).forEach(call -> call.fail(LeaseNode.CLOSED)));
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

    void fail(String cause) {
      String message = "Request for timed lease '" + name + "' failed: " + cause;
      complete(
          null,
          mayTakeEffect
              ? new LeaseIndeterminateException(message)
              : new LeaseUnavailableException(message));
    }

    private void complete(@Nullable Boolean value, @Nullable Throwable failure) {
      if (!completed) {
        completed = true;
        node.complete(result, value, failure);
      }
    }
  }
}
