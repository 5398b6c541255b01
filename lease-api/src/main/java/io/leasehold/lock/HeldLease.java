package io.leasehold.lock;

import io.leasehold.Lease;
import io.leasehold.LeaseLost;
import io.leasehold.Subscription;
import io.leasehold.internal.concurrent.Futures;
import io.leasehold.internal.concurrent.RunningWork;
import io.leasehold.internal.concurrent.ShutdownSafeLogger;
import io.leasehold.internal.provider.Arguments;
import io.leasehold.internal.provider.Lockable;
import io.leasehold.internal.provider.ReleaseAfterWork;
import io.leasehold.internal.singleton.AbortWatch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * The result of one successful acquire: a {@link LeaseScope} or a {@link Permit}. It is renewed
 * automatically until it is released or lost, and cannot be acquired again. Thread-safe.
 *
 * <p>If the provider closes first, the lease is left to expire, because the work that it guards may
 * still be running.
 */
public abstract sealed class HeldLease implements AutoCloseable permits LeaseScope, Permit {

  private static final System.Logger LOGGER = ShutdownSafeLogger.of(HeldLease.class);

  private final List<Grant> grants = new ArrayList<>();
  private final CompletableFuture<LeaseLost> loss = new CompletableFuture<>();
  private final List<Consumer<LeaseLost>> handlers = new CopyOnWriteArrayList<>();
  private final AtomicBoolean released = new AtomicBoolean();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  /** One lease, with the token that it had when it was acquired. */
  record Grant(Lease lease, long token, Subscription losses) {
    String name() {
      return lease.settings().name();
    }

    boolean isAlive() {
      return lease.fencingToken().orElse(-1) == token;
    }
  }

  /**
   * Takes over handles that nothing else uses. The caller must then call {@link #checkAlive()},
   * since a lease may have been lost already.
   */
  HeldLease(List<Lease> leases) {
    for (Lease lease : leases) {
      lease.expireOnClose();
      Lockable.reportHeld(lease);
      grants.add(new Grant(lease, lease.fencingToken().orElse(0), lease.onLost(loss::complete)));
    }
    var _ = loss.thenRun(this::reportLoss);
  }

  /**
   * Returns the fencing token of this grant, or the greatest token of a scope with several names.
   * It does not change after a loss or a release. Kubernetes counts tokens per lease, so there use
   * {@link LeaseScope#fencingToken(String)} for a scope with several names.
   */
  public long fencingToken() {
    return grants.stream().mapToLong(Grant::token).max().orElseThrow();
  }

  /** Returns whether every lease is still held; see {@link Lease#checkAlive()}. */
  public boolean checkAlive() {
    return firstLost().isEmpty();
  }

  /**
   * Returns whether the application is shutting down, so that a loop should end after its current
   * step. That begins with the hook of {@code closeOnJvmShutdown()}, the stop of a Spring context,
   * or the provider's close. The lease is still held meanwhile, so a shutdown hook can finish its
   * work.
   *
   * <p>It is always false on the thread of a singleton's task or of a tick, which must ask its
   * context instead: a tick that returns early without being cancelled counts as done.
   */
  public boolean isStopping() {
    return AbortWatch.start().isEmpty()
        && Lockable.workBehind(grants.getFirst().lease())
            .filter(RunningWork::isClosing)
            .isPresent();
  }

  /** Returns the time until the earliest local deadline; see {@link Lease#remaining()}. */
  public Duration remaining() {
    return grants.stream()
        .map(grant -> grant.lease().remaining())
        .min(Comparator.naturalOrder())
        .orElseThrow();
  }

  /**
   * Registers a handler that is called at most once, for the first loss before the release. It runs
   * on the provider's callback executor, or immediately if the loss has already been reported.
   * Handlers run one after another, and their exceptions are logged.
   *
   * @return a subscription that removes the handler; closing it is optional
   */
  public Subscription onLost(Consumer<LeaseLost> handler) {
    Arguments.checkNotNull("handler", handler);
    // The wrapper gives each subscription its own identity, even for the same handler.
    Consumer<LeaseLost> registered = lost -> handler.accept(lost);
    handlers.add(registered);
    if (loss.isDone()) {
      callOnce(registered);
    }
    return () -> handlers.remove(registered);
  }

  /** Runs an action, which must not block, at the release or the first loss. */
  void whenEnded(Runnable action) {
    var _ = ended.thenRun(action);
  }

  private void reportLoss() {
    ended.complete(null);
    // Unsubscribe now, because the application might never close a lost lease.
    grants.forEach(grant -> grant.losses().close());
    handlers.forEach(this::callOnce);
  }

  private void callOnce(Consumer<LeaseLost> handler) {
    if (handlers.remove(handler)) {
      try {
        handler.accept(loss.join());
      } catch (RuntimeException | Error e) {
        LOGGER.log(System.Logger.Level.WARNING, "A loss handler failed", e);
      }
    }
  }

  /**
   * Like {@link #close()}, but does not block. {@link #checkAlive()} is false when it returns.
   *
   * @return completes when {@code close} would return, or fails with its exception
   */
  public CompletionStage<Void> release() {
    Releases started = releaseAll();
    return CompletableFuture.allOf(
            started.sent().stream()
                .map(ReleaseAfterWork::ended)
                .toArray(CompletableFuture<?>[]::new))
        .whenComplete((_, _) -> started.throwIfLost());
  }

  /**
   * Releases what is still held and waits for the store's response. Further calls have no effect. A
   * release that the store does not confirm is logged, and {@linkplain Lease#release() retried in
   * the background}.
   *
   * @throws LockLostException if a lease had been lost, so another holder may have overlapped with
   *     the block
   */
  @Override
  public void close() {
    Releases started = releaseAll();
    started.throwIfLost();
    try {
      started.sent().forEach(ReleaseAfterWork::await);
    } catch (CompletionException failed) {
      throw Futures.unwrap(failed) instanceof RuntimeException cause ? cause : failed;
    }
  }

  /** The releases of the leases that were still held, and the other leases. */
  private record Releases(List<ReleaseAfterWork> sent, List<Grant> lost) {
    void throwIfLost() {
      if (!lost.isEmpty()) {
        throw new LockLostException(lost.getFirst().name(), lost.getFirst().token());
      }
    }
  }

  private Releases releaseAll() {
    Releases started = new Releases(new ArrayList<>(), new ArrayList<>());
    if (released.compareAndSet(false, true)) {
      ended.complete(null);
      for (Grant grant : grants) {
        grant.losses().close();
        if (grant.isAlive()) {
          started.sent().add(ReleaseAfterWork.start(grant.lease()));
        } else {
          started.lost().add(grant);
        }
      }
    }
    return started;
  }

  List<Grant> grants() {
    return grants;
  }

  Optional<Grant> firstLost() {
    for (Grant grant : grants) {
      if (!grant.isAlive()) {
        return Optional.of(grant);
      }
    }
    return Optional.empty();
  }
}
