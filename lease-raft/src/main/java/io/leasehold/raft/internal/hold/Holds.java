package io.leasehold.raft.internal.hold;

import io.leasehold.InvalidLeaseArgumentException;
import io.leasehold.LeaseException;
import io.leasehold.LeaseIndeterminateException;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.Subscription;
import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.raft.internal.session.ClientSettings;
import io.leasehold.store.core.BatchReply;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.Event;
import io.leasehold.store.core.Reply;
import io.leasehold.store.core.SessionId;
import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.store.protocol.LeaseStore;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Acquires, renews and releases leases for callers outside this process. Each hold is a store
 * session that derives from its secret id, so a member keeps nothing between requests. Thread-safe.
 *
 * <p>Futures complete on the strand, so their dependents must not block. They fail with a {@link
 * LeaseException}.
 */
public final class Holds implements AutoCloseable {

  /**
   * The store's session count at which acquires without an identity are rejected. The rest is left
   * to other clients.
   */
  public static final int SESSIONS_MAX = HoldRequest.SESSIONS_MAX;

  private static final QueuedLogger LOG = QueuedLogger.of(Holds.class);
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);

  private final HoldContext context;
  private final ClientRuntime runtime;
  private final HoldBatches batches;
  private final Random secrets;
  private final SessionWatchers watchers = new SessionWatchers();

  /** The pending acquires. All mutable state is confined to the strand. */
  private final Set<HoldRequest> acquisitions = new LinkedHashSet<>();

  /** The pending renewals and releases. */
  private final Set<CompletableFuture<?>> calls =
      Collections.newSetFromMap(new IdentityHashMap<>());

  private @Nullable Subscription events;
  private @Nullable String stopReason;

  /**
   * @param restoredToken the last token before a restore, or 0
   * @param secrets must be cryptographically strong
   */
  public Holds(
      String cluster,
      LongSupplier restoredToken,
      LeaseStore store,
      ClientRuntime runtime,
      ClientSettings settings,
      Random secrets) {
    this.runtime = runtime;
    this.secrets = secrets;
    this.batches = new HoldBatches(store, runtime);
    this.context =
        new HoldContext(cluster, restoredToken, store, runtime, settings, batches, watchers);
  }

  /**
   * Requests a lease as a new holder. Cancelling the future withdraws the request.
   *
   * @param identity if present, the hold counts towards that identity's limits, which the caller
   *     must check, and a reclaim takes only a lease of that identity
   * @return empty if another holder has the lease after {@code maxWait}
   */
  public CompletableFuture<Optional<Hold>> acquire(
      LeaseSettings lease, Duration maxWait, Optional<String> identity) {
    HoldId id = HoldId.generate(secrets, lease.ttl());
    return admit(
        result -> start(new HoldAcquisition(context, id, lease, maxWait, identity, result)));
  }

  /**
   * Requests a lease, or continues the grant or queue position of an earlier request with the same
   * id, through any member. Either lasts for one TTL from the latest request, or from a hand-over
   * during its wait, even if the future is cancelled.
   *
   * @param maxWait shortened to a third of the TTL, so that the caller can repeat the request in
   *     time. Zero gives up a queue position
   * @return empty if another holder has the lease
   */
  public CompletableFuture<Optional<Hold>> acquire(
      LeaseSettings lease,
      Duration maxWait,
      Optional<String> identity,
      RepeatableRequest repeatable) {
    if (lease.reclaim()) {
      throw new InvalidLeaseArgumentException(
          "reclaim",
          "cannot be combined with requestId, because a late duplicate would take the lease from its next holder; omit one of them");
    }
    Duration wait = Collections.min(List.of(maxWait, lease.ttl().dividedBy(3)));
    return admit(result ->
        start(
            new RepeatableAcquisition(
                context, repeatable, secrets, lease, wait, identity, result)));
  }

  private void start(HoldRequest request) {
    acquisitions.add(request);
    request.start();
    runtime.continueWith(
        request.result,
        (_, _) -> {
          acquisitions.remove(request);
          request.cleanUp();
        });
  }

  /**
   * Renews a hold. Cancelling the future stops the retries.
   *
   * @return empty if the hold is unknown or has ended, which is final
   */
  public CompletableFuture<Optional<Hold>> renew(String name, String holdId) {
    HoldId id = HoldId.parse(holdId).orElse(null);
    if (id == null || context.predatesRestore(id.token())) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    return call(
        "renew",
        name,
        id.session(context.cluster(), name),
        List.of(),
        reply -> id.isHeldIn(reply) ? Optional.of(context.confirmed(id, 0)) : Optional.empty());
  }

  /**
   * Releases a hold, even a revoked one.
   *
   * @return false if the hold is unknown or had already ended
   */
  public CompletableFuture<Boolean> release(String name, String holdId) {
    return release(name, holdId, /* closeMayWait= */ false);
  }

  /**
   * Like {@link #release(String, String)}.
   *
   * @param closeMayWait whether the empty session may count against limits for a moment longer
   */
  public CompletableFuture<Boolean> release(String name, String holdId, boolean closeMayWait) {
    HoldId id = HoldId.parse(holdId).orElse(null);
    if (id == null || context.predatesRestore(id.token())) {
      return CompletableFuture.completedFuture(false);
    }
    SessionId session = id.session(context.cluster(), name);
    // The session closes separately, so that a retry of the release still finds its reply.
    return call(
        "release",
        name,
        session,
        List.of(new Command.Release(name, id.token())),
        reply -> {
          if (reply.status() == BatchReply.Status.APPLIED && reply.heldDigest() == 0) {
            var _ = batches.close(session, context.settings().requestTimeout(), closeMayWait);
          }
          return reply.replies().contains(new Reply.Released(id.token()));
        });
  }

  @SuppressWarnings("CollectionUndefinedEquality") // The set compares by identity.
  private <T> CompletableFuture<T> call(
      String action,
      String name,
      SessionId session,
      List<Command> commands,
      Function<BatchReply, T> outcome) {
    Duration limit = context.settings().requestTimeout();
    return admit(result -> {
      calls.add(result);
      Timer.Cancellable timeout =
          runtime.after(
              limit,
              () ->
                  result.completeExceptionally(
                      new LeaseIndeterminateException(context.unanswered(action, name, limit))));
      runtime.continueWith(
          result,
          (_, _) -> {
            timeout.cancel();
            calls.remove(result);
          });
      new HoldCall(
              batches,
              session,
              commands,
              () -> !result.isDone(),
              reply -> result.complete(outcome.apply(reply)))
          .start();
    });
  }

  private <T> CompletableFuture<T> admit(Consumer<CompletableFuture<T>> start) {
    CompletableFuture<T> result = new CompletableFuture<>();
    runtime.run(() -> {
      if (stopReason != null) {
        result.completeExceptionally(new LeaseUnavailableException(stopReason));
      } else if (calls.size() >= context.settings().callsMax()) {
        result.completeExceptionally(
            new LeaseUnavailableException(
                "This member has %s pending renewals and releases; try another member, or raise calls-max"
                    .formatted(calls.size())));
      } else if (!result.isDone()) {
        // Subscribe on first use, because most members never serve a hold.
        if (events == null) {
          events = context.store().watch(new Events());
        }
        start.accept(result);
      }
    });
    return result;
  }

  /**
   * Fails all pending and later requests. Granted holds are not affected.
   *
   * @return completes once the waiters have left their queues
   */
  public CompletableFuture<Void> stop(String why) {
    String message = "This member has stopped, so send the request to another: " + why;
    CompletableFuture<Void> stopped = new CompletableFuture<>();
    runtime.run(() -> {
      stopReason = message;
      if (events != null) {
        events.close();
      }
      List.copyOf(acquisitions).forEach(each -> each.abort(message));
      List.copyOf(calls)
          .forEach(each -> each.completeExceptionally(new LeaseIndeterminateException(message)));
      runtime.continueWith(batches.flushCloses(), (_, _) -> stopped.complete(null));
    });
    return stopped;
  }

  /** Stops, and blocks for at most a second. Call this before the store closes. */
  @Override
  public void close() {
    try {
      stop(ClientRuntime.CLOSED).get(CLOSE_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException _) {
      LOG.info(
          "No quorum confirmed that this member's waiters have left; they expire after their TTL");
    }
  }

  private final class Events implements LeaseStore.Watcher {

    @Override
    public void applied(long index, List<Event> applied) {
      for (Event event : applied) {
        SessionId session = event.holder().session();
        if (watchers.isWatched(session)) {
          runtime.run(() -> watchers.changed(session, index));
        }
      }
    }

    @Override
    public void replaced(long index) {
      runtime.run(() -> watchers.allChanged(index));
    }

    @Override
    public void stopped(String why) {
      var _ = stop(why);
    }
  }
}
